package cli_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

func TestExplainDescribesListsAndSuggestsCodes(t *testing.T) {
	// A code is found in any letter case.
	repoFiles{}.expectRun(t, "explain schemaviolation", cli.ExitOK,
		matches("^Manual: .*#schemaviolation$"),
		matches("^Fix:$"),
	)
	// Without a code, each is listed with its summary.
	repoFiles{}.expectRun(t, "explain", cli.ExitOK, matches(`^NotBuilt +\S`))
	repoFiles{}.expectRun(t, "explain NotBuild", cli.ExitFailure, matches(`did you mean "NotBuilt"`))
}

// A shell's completion script calls one of two hidden commands of Cobra, with the words typed so far.
func TestAShellCompletesTheOutputFormats(t *testing.T) {
	for _, request := range []string{"__complete", "__completeNoDesc"} {
		var out bytes.Buffer
		exitCode := cli.Run(t.Context(), repoFiles{}.env(&out), []string{request, "validate", "--output", ""})

		expectExitCode(t, exitCode, cli.ExitOK, out.String())
		if !strings.Contains(out.String(), "\nsarif\n") {
			t.Errorf("%s does not offer sarif:\n%s", request, &out)
		}
	}
}
