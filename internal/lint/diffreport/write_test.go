package diffreport_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
)

// hostileText has commands of GitHub Actions, a terminal escape, Markdown, HTML and a mention.
const hostileText = "::error::x\n::error::y \x1b[2J ``` </details><img src=x> [a](b) @all"

func TestTextReportEscapesCommandsAndTerminalCodes(t *testing.T) {
	diff := sampleDiff{text: hostileText, hazards: 1, releases: 1}.build()
	commandOrEscape := regexp.MustCompile(`(?m)^\s*::|\x1b`)

	for _, options := range []diffreport.Options{{}, {Terminal: true}} {
		report := writeReport(t, "text", diff, options)

		if want := "@all"; !strings.Contains(report, want) {
			t.Errorf("report = %q, want it to contain %q", report, want)
		}
		if found := commandOrEscape.FindString(report); found != "" {
			t.Errorf("report with %+v has an unescaped %q:\n%s", options, found, report)
		}
	}
}

func TestMarkdownReportKeepsRepositoryTextInsideCode(t *testing.T) {
	const (
		diffBlock  = "(?s:````diff\n.*?\n````\n)"
		textBlock  = "  ````text\n(  .*\n)*?  ````\n"
		inlineCode = "```` .*? ````"
	)
	diff := sampleDiff{text: hostileText, hazards: 1, releases: 1}.build()

	report := writeReport(t, "markdown", diff, diffreport.Options{})

	if want := "@all"; !strings.Contains(report, want) {
		t.Errorf("report = %q, want it to contain %q", report, want)
	}
	prose := regexp.MustCompile(diffBlock+"|"+textBlock+"|"+inlineCode).ReplaceAllString(report, "")
	if strings.ContainsAny(prose, "@[`") {
		t.Errorf("the report has text of the repository outside code:\n%s", prose)
	}
}

func TestJSONReportDecodesToTheSameDiff(t *testing.T) {
	diff := sampleDiff{text: hostileText, hazards: 1, releases: 1}.build()
	// JSON has the one-line form alone.
	diff.Hazards[0].Field = ""
	diff.Hazards[0].Explanation = finding.Explanation{}

	report := writeReport(t, "json", diff, diffreport.Options{})

	var decoded compare.Diff
	if err := json.Unmarshal([]byte(report), &decoded); err != nil {
		t.Fatalf("decoding the report: %v", err)
	}
	if !reflect.DeepEqual(&decoded, diff) {
		t.Errorf("decoded report = %+v, want %+v", &decoded, diff)
	}
}

func TestReportLaysOutEveryFixButMentionsAStandInOnce(t *testing.T) {
	diff := sampleDiff{text: "a", hazards: 2}.build()
	for i := range diff.Hazards {
		diff.Hazards[i].StandIn = true
		diff.Hazards[i].Explanation.Fixes = []finding.Fix{{Do: "run", Copy: "kubectl get pvc"}}
	}

	laidOut := regexp.MustCompile(`\n +Fix: run:\n +kubectl get pvc\n`)

	for _, format := range []string{"text", "markdown", "html"} {
		t.Run(format, func(t *testing.T) {
			report := writeReport(t, format, diff, diffreport.Options{Terminal: true})

			if got := len(laidOut.FindAllString(report, -1)); got != 2 {
				t.Errorf("fixes with the command on its own line = %d, want 2:\n%s", got, report)
			}
			if got := strings.Count(report, "stand-in"); got != 1 {
				t.Errorf("notes about the stand-in = %d, want 1:\n%s", got, report)
			}
		})
	}
}

func TestColouredReportShowsAddedLinesInGreen(t *testing.T) {
	const green, reset = "\x1b[32m", "\x1b[0m"
	diff := sampleDiff{text: "a", releases: 1}.build()

	report := writeReport(t, "text", diff, diffreport.Options{Colour: true})

	if want := green + "+ a" + reset; !strings.Contains(report, want) {
		t.Errorf("report = %q, want it to contain %q", report, want)
	}
}

func TestMarkdownReportFitsItsBudgetAndCutsHazardsLast(t *testing.T) {
	const (
		hazards            = 20
		releases           = 200
		bytesForAllHazards = 3000
	)
	diff := sampleDiff{text: "größe", hazards: hazards, releases: releases}.build()

	for budget := diffreport.MinBytes; budget < 200_000; budget += budget / 5 {
		report := writeReport(t, "markdown", diff, diffreport.Options{MaxBytes: budget})

		if len(report) > budget {
			t.Errorf("the report has %d bytes, want at most %d", len(report), budget)
		}

		cutsHazards := strings.Count(report, "keep it") < hazards
		showsReleases := strings.Contains(report, "cluster-")
		if cutsHazards && (showsReleases || budget > bytesForAllHazards) {
			t.Errorf("budget %d: hazards are cut, want the releases cut first:\n%s", budget, report)
		}

		omitted := hazards - strings.Count(report, "DataLoss")
		if want := fmt.Sprintf("%d more hazard", omitted); omitted > 0 && !strings.Contains(report, want) {
			t.Errorf("budget %d: want %q in:\n%s", budget, want, report)
		}

		cutsLines := strings.Count(report, "+ größe") < releases*addedLinesPerRelease
		if got := strings.Contains(report, "Shortened"); got != cutsLines {
			t.Errorf("budget %d: says that it is shortened = %t, want %t", budget, got, cutsLines)
		}
	}
}

const addedLinesPerRelease = 20

// sampleDiff describes a diff that has one text in every place that comes from a repository.
type sampleDiff struct {
	text              string
	hazards, releases int
}

func (s sampleDiff) build() *compare.Diff {
	text := s.text
	diff := &compare.Diff{}
	for i := range s.hazards {
		diff.Hazards = append(diff.Hazards, compare.Hazard{
			Severity:    "error",
			Code:        "DataLoss",
			File:        text,
			Line:        i + 1,
			Resource:    text,
			Message:     text,
			Remedy:      text + " keep it",
			Field:       text,
			Explanation: finding.Fault{Message: text, Remedy: text + " keep it"}.Explanation(),
		})
	}
	for i := range s.releases {
		field := compare.Field{
			Path:   text,
			Lines:  slices.Repeat([]string{"  " + text, "+ " + text}, addedLinesPerRelease),
			Causes: []compare.Cause{{File: text, What: text}},
		}
		diff.Releases = append(diff.Releases, compare.Release{
			Name:     text,
			Clusters: []string{fmt.Sprintf("cluster-%d", i)},
			Restarts: []string{text},
			Images:   []compare.Image{{Workload: text, To: text}},
			Objects: []compare.Object{
				{Change: "changed", Kind: "Service", Name: text, Fields: []compare.Field{field}},
			},
		})
	}
	return diff
}

// writeReport returns the report of a diff in a format.
func writeReport(t *testing.T, format string, diff *compare.Diff, options diffreport.Options) string {
	t.Helper()

	var out strings.Builder
	if err := diffreport.Write(&out, format, diff, options); err != nil {
		t.Fatal(err)
	}
	return out.String()
}
