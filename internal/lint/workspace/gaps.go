package workspace

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// reportGaps adds a NotCompared warning for each path whose content the clone does not have, such as a submodule that
// is not checked out.
func reportGaps(result *lint.Result, snapshot *repo.Snapshot, gaps []uncloned.Gap) {
	for _, gap := range gaps {
		if gap.InWorkTree {
			qualifyDataLosses(result, gap.Path)
		}

		problem := repo.Located{
			Position:  repo.Position{File: snapshot.DisplayPath(gap.File), Line: 1, Column: 1},
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Unchecked: uncloned.Cause,
			Message:   gap.Path + " is not compared: " + gap.Reason,
			Remedy:    gap.Remedy,
		}

		entry := lint.NewEntry(snapshot, &repo.Document{File: problem.File, Problem: &problem}, nil)
		entry.AddAt(problem)
		result.Entries = append(result.Entries, entry)
	}
}

// qualifyDataLosses says in each DataLoss error that an object may only have moved to an unreadable path.
func qualifyDataLosses(result *lint.Result, unreadablePath string) {
	for _, entry := range result.Entries {
		for i, reported := range entry.Findings {
			if reported.Code == finding.DataLoss && reported.Severity == finding.Error {
				entry.Findings[i].Fault = reported.WithDoubt(finding.Unless("it moved to " + unreadablePath))
			}
		}
	}
}

// pathScope tells the comparison which paths have a special role, so that it can account for every changed file.
// baseCommit is nil if the base is a directory.
func (w *Workspace) pathScope(head *repo.Snapshot, baseCommit Revision, gaps []uncloned.Gap) compare.PathScope {
	scope := compare.PathScope{Asked: w.loaded}
	if name, inside := head.Inside(w.chartsDir()); inside {
		scope.Charts = name
	}
	for _, gap := range gaps {
		scope.Uncloned = append(scope.Uncloned, gap.Path)
	}

	// A pipeline often has to keep these directories inside the work tree, but they are not part of the change.
	foreignDirs := slices.Collect(maps.Values(w.checkouts))
	foreignDirs = append(foreignDirs, w.Variable("XDG_CACHE_HOME", ""))
	if baseCommit == nil {
		foreignDirs = append(foreignDirs, w.Base)
	}

	for _, dir := range foreignDirs {
		if dir == "" {
			continue
		}
		if name, inside := head.Inside(dir); inside && name != "." {
			scope.Foreign = append(scope.Foreign, name)
		}
	}
	return scope
}
