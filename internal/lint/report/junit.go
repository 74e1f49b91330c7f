package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

type (
	// junitCounts are the counts of a report and of each suite.
	junitCounts struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
		Skipped  int `xml:"skipped,attr"`
	}
	junitReport struct {
		XMLName xml.Name `xml:"testsuites"`
		Name    string   `xml:"name,attr"`
		junitCounts
		Suites []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name string `xml:"name,attr"`
		junitCounts
		Cases []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		File    string        `xml:"file,attr"`
		Line    int           `xml:"line,attr"`
		Skipped *struct{}     `xml:"skipped"`
		Error   *junitProblem `xml:"error"`
		Failure *junitProblem `xml:"failure"`
		Output  string        `xml:"system-out,omitempty"`
	}
	junitProblem struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",chardata"`
	}
)

// writeJUnit prints a report with a suite for each file and a test case for each resource. The warnings of one that passed are the
// output of its test case.
func writeJUnit(r *report, w io.Writer) error {
	out := junitReport{Name: "portcullis"}
	for _, v := range r.verdicts() {
		test := v.junit()
		if n := len(out.Suites); n == 0 || out.Suites[n-1].Name != test.File {
			out.Suites = append(out.Suites, junitSuite{Name: test.File})
		}
		suite := &out.Suites[len(out.Suites)-1]
		suite.Cases = append(suite.Cases, test)
		suite.count(test)
		out.count(test)
	}
	if hidden := r.summary.GapNotes; len(hidden) > 0 {
		test := junitCase{Name: "what gaps may hide", Class: out.Name, File: ".", Line: 1, Skipped: &struct{}{}, Output: strings.Join(hidden, "\n")}
		suite := junitSuite{Name: "not checked", Cases: []junitCase{test}}
		suite.count(test)
		out.count(test)
		out.Suites = append(out.Suites, suite)
	}
	text, err := xml.MarshalIndent(out, "", "  ")
	if err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	printf(w, "%s%s\n", xml.Header, escape(string(text), "&#x%x;"))
	return nil
}

func (v verdict) junit() junitCase {
	at := v.at()
	test := junitCase{Name: cmp.Or(v.fullName, "(not readable)"), Class: at.File, File: at.File, Line: at.Line}
	var lines strings.Builder
	WriteLines(&lines, v.results, false)
	switch {
	case v.failure != "":
		test.Error = &junitProblem{v.failure, string(finding.CheckFailed), lines.String()}
	case v.failed:
		first := v.causes()[0]
		first.Resource = nil // The test case names it.
		test.Failure = &junitProblem{first.text(), string(first.Code), lines.String()}
	case v.state != lint.Checked:
		test.Skipped = &struct{}{}
	case v.unchecked:
		test.Skipped, test.Output = &struct{}{}, lines.String()
	default:
		test.Output = lines.String()
	}
	return test
}

func (n *junitCounts) count(test junitCase) {
	n.Tests++
	switch {
	case test.Error != nil:
		n.Errors++
	case test.Failure != nil:
		n.Failures++
	case test.Skipped != nil:
		n.Skipped++
	}
}
