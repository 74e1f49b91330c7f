package lint

import (
	"io/fs"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Result holds the findings of a run and the data for its summary.
type Result struct {
	// Entries hold the findings of each document and release, in the order of the documents.
	// The entries of resources that a chart renders follow the entry of that chart's release.
	Entries []*Entry
	// Notes are lines for the summary that do not change the exit code.
	Notes []string
	// GapNotes is the subset of Notes about missing objects that are assumed to come from a part of a cluster
	// that could not be built or rendered.
	GapNotes []string
	// Existing counts the findings that were removed because the base revision has them too.
	Existing int
	// Ignored counts the findings that an ignore rule removed.
	Ignored int
	// Unread lists the charts with values files that no release reads.
	Unread []UnreadValues
	// Paths are the files that differ from the base revision. The field is nil without a base revision.
	Paths *ChangedPaths

	// changeMasker masks the secrets of all compared revisions. It is nil outside a comparison.
	changeMasker *Masker
	// BaseFiles are the files of the base revision. They are nil if the run compares nothing.
	BaseFiles fs.FS
}

// UnreadValues lists the values files in a chart's folder that no known release reads.
type UnreadValues struct {
	// Folder is the path of the chart in the repository.
	Folder string
	// Files maps an environment to the path of its values file, such as "prod" for values-prod.yaml.
	Files map[string]string
	// AppOfApps is true if the chart renders Applications or HelmReleases.
	AppOfApps bool
}

// IsDeterministic reports whether the result depends only on its inputs, and not on the speed of the machine.
func (r *Result) IsDeterministic() bool {
	return !slices.ContainsFunc(r.Entries, mayDependOnTiming)
}

// mayDependOnTiming reports whether a time limit may have affected the findings of an entry.
func mayDependOnTiming(entry *Entry) bool {
	// The search for the cause of an error in one of the operator's releases has a time limit.
	isOperatorRelease := entry.Release != nil && entry.Release.GitOps == nil
	if isOperatorRelease && entry.HasError() {
		return true
	}

	return slices.ContainsFunc(entry.Findings, func(f Finding) bool {
		return f.Code == finding.CheckFailed || f.Unchecked == finding.NotRendered
	})
}
