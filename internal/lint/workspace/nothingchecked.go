package workspace

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const causeNothingChecked finding.Cause = "nothing found to check"

// reportIfNothingChecked says so if a run has checked nothing, because "0 failed" would read as a pass.
// A named folder then counts as not checked. Named files only get a note, since a hook passes every changed file.
func (p namedPaths) reportIfNothingChecked(result *lint.Result) {
	if result == nil {
		return
	}

	// A shard may rightly be empty, and an ignored finding shows that something was checked.
	isShard := p.workspace.Shard.Count > 1
	if isShard || result.Ignored > 0 || slices.ContainsFunc(result.Entries, wasChecked) {
		return
	}

	reason := p.explainNothingChecked(result)
	if reason == "" {
		return
	}
	message := "nothing was checked: " + reason

	folder := slices.IndexFunc(p.names, p.workspace.isDir)
	if folder < 0 || p.hasComparedResources(result) {
		result.Notes = append(result.Notes, message)
		return
	}

	problem := repo.Located{
		Position: repo.Position{File: p.names[folder], Line: 1, Column: 1},
		Fault: finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotBuilt,
			Unchecked: causeNothingChecked,
			Message:   message,
			Remedy:    "name a folder with manifests, or with the release that installs the chart",
		}.Advise("pass --allow-unchecked"),
	}
	entry := lint.NewEntry(nil, &repo.Document{File: problem.File, Problem: &problem}, nil)
	entry.AddAt(problem)
	result.Entries = append(result.Entries, entry)
}

// hasComparedResources reports whether a comparison has found resources, even if the change leaves or removes them all.
func (p namedPaths) hasComparedResources(result *lint.Result) bool {
	return p.HasBase() && (slices.ContainsFunc(result.Entries, isResource) || len(result.Paths.Compared) > 0)
}

func isResource(entry *lint.Entry) bool { return entry.Document.GetKind() != "" }

// wasChecked is false for a skipped document, for a document that was only surveyed, as context for other checks, and
// for the warning about an ignore.
func wasChecked(entry *lint.Entry) bool {
	if len(entry.Findings) > 0 {
		return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool {
			return f.Code != finding.IgnoreUnused && f.Code != finding.IgnoreInvalid
		})
	}
	return entry.State != lint.Skipped && !entry.Surveyed
}

// explainNothingChecked returns the likely cause and its fix, or "" if something was compared after all.
func (p namedPaths) explainNothingChecked(result *lint.Result) string {
	isChanged := func(entry *lint.Entry) bool { return !entry.Surveyed }

	if p.HasBase() && slices.ContainsFunc(result.Entries, isResource) {
		if slices.ContainsFunc(result.Entries, isChanged) {
			return "" // A removed resource was compared, and has no entry.
		}
		if p.workspace.export != nil {
			return "no release or resource differs from the exported resources"
		}
		return fmt.Sprintf("no release or resource differs from %s; if that is the current revision, "+
			"name an earlier one, or leave out --base", displayName(p.workspace.Base))
	}

	if file := p.findValuesFile(result); file != "" {
		command := "portcullis helm validate RELEASE CHART -f " + deploy.ShellQuote(argumentOf(file))
		return file + " is no Kubernetes resource, and no release uses it; to check Helm values, run: " + command
	}
	return "the paths hold no release, and no resource of a known kind"
}

// findValuesFile returns a file that looks like Helm values, or "". That is a map without an apiVersion, which the
// user has named, or which has a name such as values-prod.yaml.
func (p namedPaths) findValuesFile(result *lint.Result) string {
	for _, entry := range result.Entries {
		document := entry.Document
		if len(document.Object) == 0 || document.GetAPIVersion() != "" {
			continue
		}

		isThisFile := func(name string) bool { return path.Clean(name) == path.Clean(argumentOf(document.File)) }
		if slices.ContainsFunc(p.names, isThisFile) || strings.Contains(document.File, "values") {
			return document.File
		}
	}
	return ""
}

// argumentOf returns how a file is named on the command line.
func argumentOf(file string) string {
	if file == repo.StandardInput {
		return "-"
	}
	return file
}
