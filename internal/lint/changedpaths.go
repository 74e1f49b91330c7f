package lint

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// ChangedPaths classifies the files that differ between two revisions, so that a report can name the changes that
// were not checked. Each file is in exactly one of the sorted lists Compared, Harmless and Unread.
type ChangedPaths struct {
	// Compared files are inputs of a build or a render whose output is known in both revisions.
	Compared []string `json:"compared"`
	// Harmless files cannot affect a cluster. They are known to reach none, are excluded and not applied,
	// or differ only in comments without being Compared.
	Harmless []string `json:"harmless"`
	// Unread are all other changed files.
	Unread []string `json:"unread"`
	// WithoutEffect are the Compared files whose builds and renders show no difference, and that
	// have no blocking finding.
	WithoutEffect []string `json:"withoutVisibleEffect,omitempty"`

	// Unreported are the Unread files that no finding reports as unread.
	Unreported []string `json:"-"`
	// Hidden is true if an Unreported file may be an input of a build or render that was not compared.
	Hidden bool `json:"-"`
	// SourceCode counts the Unread files that are source code or scripts, and that nothing is known to read.
	SourceCode int `json:"-"`
	// HarmlessEdits counts the Compared files whose edit cannot matter, such as a new comment.
	HarmlessEdits int `json:"-"`
}

// AllHarmless reports whether no changed file can affect a cluster. The receiver may be nil.
func (p *ChangedPaths) AllHarmless() bool {
	return p == nil || p.countRelevant() == 0
}

// OnlySourceCode reports whether source code has changed, and every other file is harmless. The receiver may be nil.
func (p *ChangedPaths) OnlySourceCode() bool {
	return !p.AllHarmless() && p.countRelevant() == p.SourceCode
}

// countRelevant counts the changed files that may affect a cluster.
func (p *ChangedPaths) countRelevant() int {
	return len(p.Compared) - p.HarmlessEdits + len(p.Unread)
}

// Lines returns the summary lines for the files in WithoutEffect and Unreported. The receiver may be nil.
func (p *ChangedPaths) Lines() []PathLine {
	if p == nil {
		return nil
	}

	lines := []PathLine{}
	if len(p.WithoutEffect) > 0 {
		lines = append(lines, PathLine{Label: "Changed without a visible effect: ", Files: p.WithoutEffect})
	}

	if len(p.Unreported) > 0 {
		label := "Changed, but not read by any release or overlay: "
		if p.Hidden {
			label = "Changed, but not compared: "
		}
		lines = append(lines, PathLine{Label: label, Files: p.Unreported})
	}

	return lines
}

// PathLine is a summary line that names changed files which appear neither in the diff nor in a finding.
type PathLine struct {
	Label string
	Files []string
}

// String returns the label followed by the names.
func (l PathLine) String() string { return l.Label + l.Names() }

// Names lists the files. If there are too many, it groups them by folder, starting with the deepest folders.
func (l PathLine) Names() string {
	const maxListed = 3

	maxDepth := 0
	for _, file := range l.Files {
		maxDepth = max(maxDepth, strings.Count(file, "/"))
	}

	groups := l.Files
	for depth := maxDepth; depth > 0 && len(groups) > maxListed; depth-- {
		groups = groupByFolder(l.Files, depth)
	}

	return finding.List(groups, maxListed)
}

// groupByFolder replaces the files that share a folder at the given depth with a count. The files must be sorted.
// At depth 1, apps/a.yaml and apps/web/b.yaml become "apps/ (2 files)". A file that is alone keeps its name.
func groupByFolder(files []string, depth int) []string {
	var groups []string
	for len(files) > 0 {
		segments := strings.Split(files[0], "/")
		folder := strings.Join(segments[:min(depth, len(segments))], "/") + "/"

		count := 1
		for count < len(files) && strings.HasPrefix(files[count], folder) {
			count++
		}

		if count == 1 {
			groups = append(groups, files[0])
		} else {
			groups = append(groups, fmt.Sprintf("%s (%d files)", folder, count))
		}
		files = files[count:]
	}

	return groups
}
