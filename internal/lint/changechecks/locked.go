package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const adviceUnlockedBase = "copy the unlocked checkout, switch the copy to the base revision, and pass it to --base"

// addLockedEdits reports each changed file that git-crypt locks, unless a finding already says that it is not checked.
func addLockedEdits(comparison *compare.Comparison) {
	head := comparison.Head.Snapshot

	for _, name := range comparison.LockedEdits() {
		file := head.DisplayPath(name)
		if isReportedAsUnchecked(comparison.Result, file) {
			continue
		}

		fault := finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Unchecked: repo.CauseGitCrypt,
			Message:   "the change is not compared, because git-crypt has encrypted " + name,
			Remedy:    adviceUnlockedBase,
		}
		problem := repo.Located{
			Position: repo.Position{File: file, Line: 1, Column: 1},
			Fault:    fault.WithFix(reviewAndIgnoreFix("file", name)),
		}

		entry := lint.NewEntry(head, &repo.Document{File: file, Problem: &problem}, nil)
		entry.AddAt(problem)
		comparison.Result.Entries = append(comparison.Result.Entries, entry)
	}
}

func isReportedAsUnchecked(result *lint.Result, file string) bool {
	isAboutFile := func(f lint.Finding) bool { return f.Unchecked != "" && f.File == file }

	return slices.ContainsFunc(result.Entries, func(entry *lint.Entry) bool {
		return slices.ContainsFunc(entry.Findings, isAboutFile)
	})
}
