package config

import (
	"io/fs"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// spentComments recognizes the ignore comments that the base revision has too.
//
// A comment accepts a loss only in the change that adds the comment. It stays in the file after the merge, where it
// would otherwise accept the next loss at that line.
type spentComments struct {
	head     *repo.Snapshot
	comments *ignoreComments
	// base is nil if the run compares nothing.
	base fs.FS
	// inRemovedFiles returns the comments of the files that the change deletes or moves.
	inRemovedFiles func() []writtenComment
}

func newSpentComments(head *repo.Snapshot, comments *ignoreComments, base fs.FS) *spentComments {
	spent := &spentComments{head: head, comments: comments, base: base}
	spent.inRemovedFiles = sync.OnceValue(spent.readRemovedFiles)

	return spent
}

// rulesFor returns the comments that may accept a finding. hasSpent is true if it has left one out.
func (s *spentComments) rulesFor(f lint.Finding) (rules []*ignoreRule, hasSpent bool) {
	onLine := s.comments.byLine.forLine(f.Position)
	isAboutChange := f.Transition || f.Severity == finding.Error
	if s.base == nil || !isAboutChange || !f.IsLoss() {
		return onLine, false
	}

	rules = slices.DeleteFunc(slices.Clone(onLine), func(rule *ignoreRule) bool {
		return rule.matchesCode(f) && s.isSpent(rule)
	})

	return rules, len(rules) < len(onLine)
}

// explainIn tells the reader of each finding why the comment on its line has not accepted it.
func (s *spentComments) explainIn(entry *lint.Entry) {
	const note = "the ignore comment on this line is from an earlier change, so this loss needs a new reason"

	for i, f := range entry.Findings {
		if _, hasSpent := s.rulesFor(f); hasSpent {
			entry.Findings[i].Fault = f.WithNote(note)
		}
	}
}

// isSpent reports whether the base has a comment with the same code and reason, either for the same line or for a line
// that the change edits. Comments with the same text on other, unchanged lines do not count.
func (s *spentComments) isSpent(rule *ignoreRule) bool {
	file := rule.position.File
	name, _ := s.head.Inside(file) // A file outside the repository is in no revision.

	inBase := s.readBaseFile(name)
	if _, err := fs.Stat(s.base, name); err != nil {
		inBase = s.inRemovedFiles()
	}

	return slices.ContainsFunc(inBase, func(old writtenComment) bool {
		isEdited := !slices.Contains(s.comments.byFile[file], old)
		return old == rule.comment || (isEdited && old.arguments == rule.comment.arguments)
	})
}

func (s *spentComments) readBaseFile(name string) []writtenComment {
	comments := newIgnoreComments()
	comments.scanFile(name, readText(s.base, name))

	return comments.byFile[name]
}

func (s *spentComments) readRemovedFiles() []writtenComment {
	var comments []writtenComment
	walkYAMLFiles(s.base, ".", func(string) bool { return false }, func(name string) {
		if _, err := fs.Stat(s.head.Files, name); err != nil {
			comments = append(comments, s.readBaseFile(name)...)
		}
	})

	return comments
}
