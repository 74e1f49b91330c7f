//go:build bridge

package cli_test

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

const (
	// fixOutside starts the sentence of an entry whose fix is not an edit.
	fixOutside = "\nThe fix lies outside "
	// nextCommit starts the paragraph between two commits of a fix.
	nextCommit = "\nOnce that is deployed"
)

var validateCommand = regexp.MustCompile(`^portcullis validate (.+) \.\n$`)

// followFix makes each commit of an entry's fix. No commit may fail or get a finding that the example did not have,
// and no finding of the code may be left at the end. The usual findings do not count.
func followFix(t *testing.T, code, entry string, example entryExample, usual findingSet) {
	t.Helper()

	_, fix := splitAtOutput(entry)
	if !fencedBlock.MatchString(fix) {
		return
	}

	fixed := example
	var left findingSet
	for i, commit := range strings.Split(fix, nextCommit) {
		if i > 0 {
			fixed.base = fixed.files
		}
		fixed = fixed.withFix(t, commit)
		left = expectNothingNew(t, example, fixed, usual)
	}

	// A base hides the findings that it has too, so the last run must be of the same kind as the example's run.
	if example.base == nil && fixed.base != nil {
		fixed.base = nil
		left = expectNothingNew(t, example, fixed, usual)
	}

	for key, message := range left {
		if key.Code == code && message != usual[key] {
			t.Errorf("the fix leaves the finding %v: %s", key, message)
		}
	}
}

// expectNothingNew requires that the fixed example passes without a new finding, and returns its findings.
func expectNothingNew(t *testing.T, example, fixed entryExample, usual findingSet) findingSet {
	t.Helper()

	after, exitCode := fixed.findings(t)
	if exitCode != cli.ExitOK {
		t.Errorf("after the fix, the exit code is %d: %v", exitCode, after)
	}

	unusual := maps.Clone(after)
	for key := range usual {
		delete(unusual, key)
	}
	if len(unusual) == 0 {
		return after
	}

	before, _ := example.findings(t)
	for key, message := range unusual {
		if _, existed := before[key]; !existed {
			t.Errorf("the fix causes the finding %v: %s", key, message)
		}
	}
	return after
}

// findingKey identifies a finding across an edit, which can change its line and the values in its message.
type findingKey struct {
	Code     string
	Resource struct{ Kind, Name string }
	Field    string
}

// findingSet holds the message of each finding.
type findingSet map[findingKey]string

// usualFindings returns the warnings that examples/gitlab.yaml gets without any mistake, such as the one about the Role
// of the stand-in chart. A mistake that stops the render hides them, so they appear with its fix.
func usualFindings(t *testing.T, chartsDir string) findingSet {
	t.Helper()

	unchanged := entryExample{files: entryFiles{gitLabPatch: ""}, chartsDir: chartsDir}
	findings, _ := unchanged.findings(t)
	return findings
}

// findings validates the example. It includes minor warnings, because a fix with a made-up key gets one.
func (e entryExample) findings(t *testing.T) (messages findingSet, exitCode int) {
	t.Helper()

	got := e.validate(t, "--all-warnings", "-o", "json")
	var report struct {
		Results []struct {
			findingKey
			Message string
		}
	}
	if err := json.Unmarshal([]byte(got.stdout), &report); err != nil {
		t.Fatalf("%v:\n%s%s", err, got.stdout, got.stderr)
	}

	messages = findingSet{}
	for _, result := range report.Results {
		messages[result.findingKey] = result.Message
	}
	return messages, got.code
}

// withFix returns the example after the blocks in a text. A diff edits a file, and a command replaces the flags.
func (e entryExample) withFix(t *testing.T, text string) entryExample {
	t.Helper()

	e.files = maps.Clone(e.files)
	for _, block := range fencedBlock.FindAllStringSubmatch(text, -1) {
		language, content := block[1], block[2]
		command := validateCommand.FindStringSubmatch(content)
		switch {
		case language == "diff":
			header, diff := cutFileHeader(content)
			e.files[header] = applyDiff(t, e.files.text(t, header), diff)
		case language == "sh" && command != nil:
			e.flags = strings.Fields(command[1])
		default:
			t.Fatalf("a fix must be a diff, or a sh block with \"portcullis validate FLAGS .\":\n%s", block[0])
		}
	}
	return e
}

// text returns the lines that a fix edits: those of the input, or else the file of the example repository.
// A new file and a new merge patch start empty.
func (files entryFiles) text(t *testing.T, header string) string {
	t.Helper()

	text, isInput := files[header]
	name, isPatch := parseFileHeader(t, header)
	if isInput || isPatch || !strings.HasPrefix(name, exampleRepository) {
		return text
	}

	content, err := os.ReadFile("../../" + name)
	if !errors.Is(err, fs.ErrNotExist) {
		noError(t, err)
	}
	return string(content)
}

// applyDiff replaces the old lines of a diff, which must stand in the text exactly once, with its new lines.
func applyDiff(t *testing.T, text, diff string) string {
	t.Helper()

	// The leading line break makes a match start at the beginning of a line.
	text = "\n" + text
	oldLines := "\n" + sideOfDiff(diff, "+")
	newLines := "\n" + sideOfDiff(diff, "-")
	if count := strings.Count(text, oldLines); count != 1 {
		t.Fatalf("the diff\n%sfits in %d places of%s", diff, count, text)
	}
	return strings.Replace(text, oldLines, newLines, 1)[1:]
}
