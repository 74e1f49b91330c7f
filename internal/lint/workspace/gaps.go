package workspace

import (
	"cmp"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// reportGaps names the parts of a change that the clone has no files for.
func reportGaps(result *lint.Result, snapshot *repo.Snapshot, gaps []uncloned.Gap) {
	for _, gap := range gaps {
		if gap.InWorkTree {
			doubtLosses(result, gap.Path)
		}

		problem := repo.Located{
			Position: repo.Position{File: snapshot.DisplayPath(gap.File), Line: 1, Column: 1},
			Fault: finding.Fault{
				Severity:  finding.Warning,
				Code:      finding.NotCompared,
				Unchecked: uncloned.Cause,
				Message:   gap.Path + " is not compared: " + gap.Reason,
				Remedy:    gap.Remedy,
			},
		}
		e := lint.NewEntry(snapshot, &repo.Document{File: problem.File, Problem: &problem}, nil)
		e.AddAt(problem)
		result.Entries = append(result.Entries, e)
	}
}

// doubtLosses turns losses into warnings, because what seems removed may have moved to a file that cannot be read.
func doubtLosses(result *lint.Result, unread string) {
	for _, e := range result.Entries {
		for i, f := range e.Findings {
			if f.Code == finding.DataLoss && f.Severity == finding.Error {
				e.Findings[i].Fault = f.Lower(finding.Unless("it moved to " + unread))
			}
		}
	}
}

// pathScope returns what the verdicts of the changed files need. The base is nil for a directory.
func (w *Workspace) pathScope(head *repo.Snapshot, base Revision, gaps []uncloned.Gap) compare.PathScope {
	scope := compare.PathScope{Asked: w.loaded}
	if name, inside := head.Inside(cmp.Or(w.Charts, w.Variable(envCharts, defaultCharts))); inside {
		scope.Charts = name
	}

	// A pipeline has to keep these in the work tree.
	foreign := append(slices.Collect(maps.Values(w.checkouts)), w.Variable("XDG_CACHE_HOME", ""))
	if base == nil {
		foreign = append(foreign, w.Base)
	}

	for _, gap := range gaps {
		scope.Uncloned = append(scope.Uncloned, gap.Path)
	}

	for _, dir := range foreign {
		if name, inside := head.Inside(dir); dir != "" && inside && name != "." {
			scope.Foreign = append(scope.Foreign, name)
		}
	}

	return scope
}
