//go:build bridge

package cli_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// TestCodeEntries uses this file to compare the output that an entry of docs/reference/codes shows with the real one.

var (
	// textBlock matches the output of an entry. Its first line may be a command with flags.
	textBlock = regexp.MustCompile("(?ms)^```text\n(?:\\$ portcullis validate ([^\n]*) \\.\n)?(.*?)^```$")
	// sourceExcerpt matches the quoted line of a file, and the marker below it.
	sourceExcerpt = regexp.MustCompile(`(?m)^[ \d]{6} \|.*\n`)
)

// outputBlock returns the flags that an entry is validated with, and the output that it shows.
func outputBlock(entry string) (flags []string, output string) {
	match := textBlock.FindStringSubmatch(entry)
	return strings.Fields(match[1]), strings.TrimSpace(match[2])
}

// splitAtOutput returns the parts of an entry above and below its output.
func splitAtOutput(entry string) (input, fix string) {
	parts := textBlock.Split(entry, 2)
	return parts[0], parts[1]
}

// firstFinding returns the first finding of a code in a terminal's output. It leaves out the position and the source
// line, because they are those of a merged file that the page does not show.
func firstFinding(t *testing.T, got answer, code string) string {
	t.Helper()

	// A finding starts with "FILE:LINE:COLUMN: SEVERITY: RESOURCE [CODE]", and ends at an empty line.
	paragraph := regexp.MustCompile(`(?m)^.*:\d+:\d+: ((?:error|warning): .*\[` + code + `\]\n(?:.+\n)+)`)
	match := paragraph.FindStringSubmatch(got.stdout)
	if match == nil {
		t.Fatalf("no finding has the code %s:\n%s%s", code, got.stdout, got.stderr)
	}

	return strings.TrimSpace(sourceExcerpt.ReplaceAllString(match[1], ""))
}

// headingOf returns the lines of a finding that have its severity, resource, code and field.
func headingOf(output string) string {
	heading, _, _ := strings.Cut(output, "\n  ")
	return heading
}

// expectEntryShows requires that the entry of a code shows an output. With -update, it rewrites the entry.
func expectEntryShows(t *testing.T, code, output string) {
	t.Helper()

	entry := codeEntries(t)[code]
	_, shown := outputBlock(entry)
	switch {
	case output == "":
		t.Errorf("no finding has the code %s", code)
	case *update:
		rewriteOutput(t, entry, output)
	case shown != output:
		t.Errorf("the entry shows\n%s\nand the output is\n%s\nRun the test with -update to rewrite it.", shown, output)
	}
}

// rewriteOutput replaces the output of an entry in its page.
func rewriteOutput(t *testing.T, entry, output string) {
	t.Helper()

	groups := textBlock.FindStringSubmatchIndex(entry)
	outputStart, outputEnd := groups[4], groups[5] // The bounds of the second group.
	beforeOutput := entry[:outputStart]
	afterOutput := entry[outputEnd:]
	rewritten := beforeOutput + output + "\n" + afterOutput

	pages, err := filepath.Glob(docs + "/reference/codes/*.md")
	noError(t, err)
	for _, page := range pages {
		if before, after, found := strings.Cut(testfile.Text(t, page), entry); found {
			noError(t, os.WriteFile(page, []byte(before+rewritten+after), 0o600))
		}
	}
}
