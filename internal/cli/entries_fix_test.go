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

// TestCodeEntries uses this file to prove that the fix in each entry of docs/reference/codes works. The fix is the
// diff and sh blocks below the output of the entry.

const (
	// fixIsNoEditMarker starts the sentence of an entry whose fix is not an edit.
	fixIsNoEditMarker = "\nThe fix lies outside "
	// nextCommitMarker starts the paragraph between two commits of a fix.
	nextCommitMarker = "\nOnce that is deployed"
)

// validateCommand captures the flags of a command in a fix.
var validateCommand = regexp.MustCompile(`^portcullis validate (.+) \.\n$`)

// followFix makes each commit of an entry's fix. No commit may fail or get a finding that the example did not have,
// and no finding of the code may be left at the end. The baseline findings do not count.
func followFix(t *testing.T, code, entry string, example entryExample, baseline findingSet) {
	t.Helper()

	_, fix := splitAtOutput(entry)
	if !fencedBlock.MatchString(fix) {
		return
	}

	fixed := example
	var remaining findingSet
	for i, commit := range strings.Split(fix, nextCommitMarker) {
		if i > 0 {
			fixed.base = fixed.files // The previous commit is deployed by now.
		}
		fixed = fixed.withFix(t, commit)
		remaining = expectNothingNew(t, example, fixed, baseline)
	}

	// A base hides the findings that it has too, so the last run must be of the same kind as the example's run.
	if example.base == nil && fixed.base != nil {
		fixed.base = nil
		remaining = expectNothingNew(t, example, fixed, baseline)
	}

	for key, message := range remaining {
		if key.Code == code && message != baseline[key] {
			t.Errorf("the fix leaves the finding %v: %s", key, message)
		}
	}
}

// expectNothingNew requires that the fixed example passes without a new finding, and returns its findings.
func expectNothingNew(t *testing.T, example, fixed entryExample, baseline findingSet) findingSet {
	t.Helper()

	after, exitCode := fixed.findings(t)
	if exitCode != cli.ExitOK {
		t.Errorf("after the fix, the exit code is %d: %v", exitCode, after)
	}

	beyondBaseline := maps.Clone(after)
	for key := range baseline {
		delete(beyondBaseline, key)
	}
	if len(beyondBaseline) == 0 {
		return after
	}

	before, _ := example.findings(t)
	for key, message := range beyondBaseline {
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

// baselineFindings returns the warnings that examples/gitlab.yaml gets without any mistake, such as that about the
// Role of the stand-in chart. A mistake that stops the render hides them, so they appear with its fix.
func baselineFindings(t *testing.T, chartsDir string) findingSet {
	t.Helper()

	unchanged := entryExample{files: entryFiles{gitLabPatchHeader: ""}, chartsDir: chartsDir}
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
	oldLines := "\n" + oldSideOf(diff)
	newLines := "\n" + newSideOf(diff)
	if count := strings.Count(text, oldLines); count != 1 {
		t.Fatalf("the diff\n%sfits in %d places of%s", diff, count, text)
	}
	return strings.Replace(text, oldLines, newLines, 1)[1:]
}
