package workspace

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// noteIfNothingChecked adds a note if a run has checked nothing. "0 failed" and exit code 0 would read as a pass.
func (p namedPaths) noteIfNothingChecked(result *lint.Result) {
	if result == nil {
		return
	}

	// A shard may rightly be empty, and an ignored finding shows that something was checked.
	isShard := p.workspace.Shard.Count > 1
	if isShard || result.Ignored > 0 || slices.ContainsFunc(result.Entries, wasChecked) {
		return
	}

	if reason := p.explainNothingChecked(result); reason != "" {
		result.Notes = append(result.Notes, "nothing was checked: "+reason)
	}
}

// wasChecked is false for a skipped document, and for a document that was only surveyed, as context for other checks.
func wasChecked(entry *lint.Entry) bool {
	if len(entry.Findings) > 0 {
		return true
	}
	return entry.State != lint.Skipped && !entry.Surveyed
}

// explainNothingChecked returns the likely cause and its fix, or "" if something was compared after all.
func (p namedPaths) explainNothingChecked(result *lint.Result) string {
	isResource := func(entry *lint.Entry) bool { return entry.Document.GetKind() != "" }
	isChanged := func(entry *lint.Entry) bool { return !entry.Surveyed }

	if p.HasBase() && slices.ContainsFunc(result.Entries, isResource) {
		if slices.ContainsFunc(result.Entries, isChanged) {
			return "" // A removed resource was compared, and has no entry.
		}
		return fmt.Sprintf("no release or resource differs from %s; if that is the current revision, "+
			"name an earlier one, or leave out --base", p.workspace.Base)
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
