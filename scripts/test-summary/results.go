package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// maxRows is how many reasons, and how many failed tests, the summary shows.
const maxRows = 6

const module = "github.com/portcullis-operator/portcullis/"

// event is one line of go test -json. Test is empty for the result of a package.
type event struct {
	Action, Package, Test, Output string
}

type results struct {
	passed int
	failed []string
	// skipped has the names of the tests for each reason.
	skipped map[string][]string
}

// logLine matches the first line of what t.Log and t.Skip print.
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)

// add counts the events of one run.
func (r *results) add(events []byte) error {
	lastLog := map[string]string{}
	hasFailedTest := map[string]bool{}
	for decoder := json.NewDecoder(bytes.NewReader(events)); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return fmt.Errorf("decode an event: %w", err)
		}
		name := strings.TrimPrefix(e.Package, module)
		if e.Test == "" {
			if e.Action == "fail" && !hasFailedTest[e.Package] { // It did not compile, or it crashed.
				r.failed = append(r.failed, name)
			}
			continue
		}
		name += " " + e.Test
		switch e.Action {
		case "output":
			if match := logLine.FindStringSubmatch(e.Output); match != nil {
				lastLog[name] = match[1]
			}
		case "pass":
			r.passed++
		case "fail":
			r.failed = append(r.failed, name)
			hasFailedTest[e.Package] = true
		case "skip":
			reason := cmp.Or(lastLog[name], "no reason is given")
			r.skipped[reason] = append(r.skipped[reason], name)
		}
	}
	return nil
}

// reasons returns why tests were skipped, the most frequent reason first.
func (r *results) reasons() []string {
	return slices.SortedFunc(maps.Keys(r.skipped), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(r.skipped[b]), len(r.skipped[a])), cmp.Compare(a, b))
	})
}

func (r *results) countSkipped(reasons []string) int {
	count := 0
	for _, reason := range reasons {
		count += len(r.skipped[reason])
	}
	return count
}

// summary returns the lines that a run ends with. List is the file that names the skipped tests.
func (r *results) summary(list string) string {
	var text strings.Builder
	reasons := r.reasons()
	fmt.Fprintf(
		&text,
		"== %d tests passed, %d failed, %d skipped (named in %s)\n",
		r.passed,
		len(r.failed),
		r.countSkipped(reasons),
		list,
	)
	for _, reason := range reasons[:min(len(reasons), maxRows)] {
		fmt.Fprintf(&text, "%5d skipped: %s\n", len(r.skipped[reason]), reason)
	}
	if len(reasons) > maxRows {
		fmt.Fprintf(&text, "%5d skipped for other reasons\n", r.countSkipped(reasons[maxRows:]))
	}
	for _, name := range r.failed[:min(len(r.failed), maxRows)] {
		fmt.Fprintf(&text, "FAILED: %s\n", name)
	}
	if len(r.failed) > maxRows {
		fmt.Fprintf(&text, "FAILED: %d more, shown above\n", len(r.failed)-maxRows)
	}
	return text.String()
}

func (r *results) skippedTests() string {
	var text strings.Builder
	for _, reason := range r.reasons() {
		fmt.Fprintf(&text, "%s\n  %s\n", reason, strings.Join(r.skipped[reason], "\n  "))
	}
	return text.String()
}
