package cli_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// expectRun runs a command line, and checks its exit code and its combined output, which it returns.
func (files repoFiles) expectRun(t *testing.T, args string, wantExitCode int, checks ...outputCheck) string {
	t.Helper()

	var out bytes.Buffer
	exitCode := cli.Run(t.Context(), files.env(&out), strings.Fields(args))

	if exitCode != wantExitCode {
		t.Errorf("%s: exit code = %d, want %d:\n%s", args, exitCode, wantExitCode, &out)
	}

	for _, check := range checks {
		found := regexp.MustCompile("(?m)" + check.pattern).Match(out.Bytes())
		if check.wantMatch && !found {
			t.Errorf("%s: the output does not match /%s/:\n%s", args, check.pattern, &out)
		}
		if !check.wantMatch && found {
			t.Errorf("%s: the output matches /%s/, want no match:\n%s", args, check.pattern, &out)
		}
	}

	return out.String()
}

// outputCheck is a claim about an output. In its regular expression, ^ and $ match at each line.
type outputCheck struct {
	pattern   string
	wantMatch bool
}

// matches claims that the output matches a regular expression.
func matches(pattern string) outputCheck { return outputCheck{pattern: pattern, wantMatch: true} }

// doesNotMatch claims that the output does not match a regular expression.
func doesNotMatch(pattern string) outputCheck { return outputCheck{pattern: pattern} }

// expectExitCode compares an exit code, and shows the output if it differs.
func expectExitCode(t *testing.T, got, want int, output string) {
	t.Helper()

	if got != want {
		t.Errorf("exit code = %d, want %d:\n%s", got, want, output)
	}
}

// expectContains requires each text in an output.
func expectContains(t *testing.T, output string, texts ...string) {
	t.Helper()

	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("the output does not contain %q:\n%s", text, output)
		}
	}
}

// expectOmits requires that an output has none of the texts.
func expectOmits(t *testing.T, output string, texts ...string) {
	t.Helper()

	for _, text := range texts {
		if strings.Contains(output, text) {
			t.Errorf("the output must not contain %q:\n%s", text, output)
		}
	}
}

// noError stops the test on an error.
func noError(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
