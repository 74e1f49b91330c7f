package report

import (
	"io"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// sarifRoot stands for the directory that the command runs in. GitHub and other readers take it for the root of the repository.
const sarifRoot = "%SRCROOT%"

type (
	// sarifLog is a log of SARIF 2.1.0, with the properties that are used here.
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool        sarifTool                `json:"tool"`
		ColumnKind  string                   `json:"columnKind"`
		BaseIDs     map[string]sarifLocation `json:"originalUriBaseIds"`
		Invocations []sarifInvocation        `json:"invocations"`
		Results     []sarifResult            `json:"results"`
	}
	sarifTool struct {
		Driver sarifDriver `json:"driver"`
	}
	sarifDriver struct {
		Name    string      `json:"name"`
		Version string      `json:"version,omitempty"`
		Rules   []sarifRule `json:"rules"`
	}
	sarifRule struct {
		ID    string     `json:"id"`
		Short sarifText  `json:"shortDescription"`
		Full  sarifText  `json:"fullDescription"`
		Help  *sarifText `json:"help,omitempty"`
	}
	sarifText struct {
		Text     string `json:"text"`
		Markdown string `json:"markdown,omitempty"`
	}
	sarifInvocation struct {
		Successful    bool                `json:"executionSuccessful"`
		Notifications []sarifNotification `json:"toolExecutionNotifications,omitempty"`
	}
	sarifNotification struct {
		Level   string    `json:"level"`
		Message sarifText `json:"message"`
	}
	sarifResult struct {
		RuleID       string            `json:"ruleId"`
		RuleIndex    int               `json:"ruleIndex"`
		Level        string            `json:"level"`
		Message      sarifText         `json:"message"`
		Locations    []sarifPlace      `json:"locations"`
		Fingerprints map[string]string `json:"partialFingerprints"`
	}
	sarifPlace struct {
		Physical struct {
			Artifact sarifLocation `json:"artifactLocation"`
			Region   struct {
				Line   int `json:"startLine"`
				Column int `json:"startColumn"`
			} `json:"region"`
		} `json:"physicalLocation"`
	}
	sarifLocation struct {
		URI         string     `json:"uri,omitempty"`
		BaseID      string     `json:"uriBaseId,omitempty"`
		Description *sarifText `json:"description,omitempty"`
	}
)

// writeSARIF prints a log of SARIF 2.1.0 with one run. Its rules are those that the results have.
func writeSARIF(r *report, w io.Writer) error {
	results := r.results
	run := sarifRun{
		Tool:       sarifTool{sarifDriver{Name: "portcullis", Version: r.Version, Rules: []sarifRule{}}},
		ColumnKind: "unicodeCodePoints",
		BaseIDs: map[string]sarifLocation{
			sarifRoot: {Description: &sarifText{Text: "The directory that portcullis runs in."}},
		},
		Invocations: []sarifInvocation{{Successful: !r.summary.Incomplete}},
		Results:     make([]sarifResult, len(results)),
	}
	for _, note := range r.summary.Notes {
		run.Invocations[0].Notifications = append(run.Invocations[0].Notifications, sarifNotification{"note", sarifText{Text: sarifMessage(Plain(note))}})
	}
	marks := fingerprints(results)
	for i, f := range results {
		at := slices.IndexFunc(run.Tool.Driver.Rules, func(rule sarifRule) bool { return rule.ID == string(f.Code) })
		if at < 0 {
			at = len(run.Tool.Driver.Rules)
			run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, sarifRuleOf(f.Code))
		}
		var place sarifPlace
		place.Physical.Artifact = sarifFile(f.File)
		place.Physical.Region.Line, place.Physical.Region.Column = f.Line, f.Column
		run.Results[i] = sarifResult{
			RuleID: string(f.Code), RuleIndex: at, Level: f.level("note"), Message: sarifText{Text: sarifMessage(f.text())},
			Locations: []sarifPlace{place}, Fingerprints: map[string]string{"resourceFieldCode/v1": marks[i]},
		}
	}
	return WriteJSON(w, sarifLog{Schema: "https://json.schemastore.org/sarif-2.1.0.json", Version: "2.1.0", Runs: []sarifRun{run}})
}

// sarifRuleOf explains a code in the words of docs/reference/codes.
func sarifRuleOf(code finding.Code) sarifRule {
	text, plain := docs.Code(string(code)), docs.Plain(string(code))

	// GitHub limits a description to 1,024 characters, so only the help has the whole entry.
	firstParagraph, _, _ := strings.Cut(plain, "\n\n")

	return sarifRule{
		ID: string(code), Short: sarifText{Text: docs.Summary(string(code))},
		Full: sarifText{Text: firstParagraph}, Help: &sarifText{Text: plain, Markdown: text},
	}
}

// sarifFile returns where a file is. Only an absolute path has a URI of its own.
func sarifFile(file string) sarifLocation {
	if path.IsAbs(file) {
		return sarifLocation{URI: (&url.URL{Scheme: "file", Path: file}).String()}
	}
	return sarifLocation{URI: (&url.URL{Path: path.Clean(file)}).String(), BaseID: sarifRoot}
}

// sarifMessage escapes the brackets of a message that would otherwise hold a link (SARIF 2.1.0, section 3.11.6).
func sarifMessage(text string) string {
	if !strings.Contains(text, "](") {
		return text
	}
	return strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`).Replace(text)
}
