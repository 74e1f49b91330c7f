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

// noteIfNothingChecked says in words that a run checked nothing, because its counts and its exit code read as a pass.
func (p namedPaths) noteIfNothingChecked(result *lint.Result) {
	wasChecked := func(e *lint.Entry) bool { return len(e.Findings) > 0 || (e.State != lint.Skipped && !e.Surveyed) }
	if result == nil || result.Ignored > 0 || p.w.Shard.Count > 1 || slices.ContainsFunc(result.Entries, wasChecked) {
		return
	}

	unchanged := !slices.ContainsFunc(result.Entries, func(e *lint.Entry) bool { return !e.Surveyed })
	hasResources := slices.ContainsFunc(result.Entries, func(e *lint.Entry) bool { return e.Document.GetKind() != "" })
	note := "nothing was checked: the paths hold no release, and no resource of a known kind"
	switch file := p.valuesFile(result); {
	case p.HasBase() && unchanged && hasResources:
		note = fmt.Sprintf(
			"nothing was checked: no release or resource differs from %s; if that is the current revision, "+
				"name an earlier one, or leave out --base",
			p.w.Base,
		)
	case p.HasBase() && hasResources:
		return // A removed resource was compared, and has no entry.
	case file != "":
		note = fmt.Sprintf(
			"nothing was checked: %s is no Kubernetes resource, and no release uses it; to check Helm values, run: "+
				"portcullis helm validate RELEASE CHART -f %s",
			file,
			deploy.ShellQuote(argumentOf(file)),
		)
	}

	result.Notes = append(result.Notes, note)
}

// valuesFile returns a file that looks like Helm values: a map without a kind, which the user has
// named or which is called so.
func (p namedPaths) valuesFile(result *lint.Result) string {
	for _, e := range result.Entries {
		d := e.Document
		isNamed := slices.ContainsFunc(p.names, func(name string) bool {
			return path.Clean(name) == path.Clean(argumentOf(d.File))
		})
		if len(d.Object) > 0 && d.GetAPIVersion() == "" && (isNamed || strings.Contains(d.File, "values")) {
			return d.File
		}
	}
	return ""
}

func argumentOf(file string) string {
	if file == repo.StandardInput {
		return "-"
	}
	return file
}
