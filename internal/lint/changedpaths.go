package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// ChangedPaths has each file that differs between two revisions in exactly one of the sorted lists
// Compared, Harmless and Unread.
type ChangedPaths struct {
	// Compared files feed a build or a render that both revisions show.
	Compared []string `json:"compared"`
	// Harmless files are known to reach no cluster, are excluded and not applied, or are not
	// Compared and differ only in comments.
	Harmless []string `json:"harmless"`
	// Unread are all others.
	Unread []string `json:"unread"`
	// WithoutEffect are the Compared files whose builds and renders show no difference, and that
	// have no blocking finding.
	WithoutEffect []string `json:"withoutVisibleEffect,omitempty"`

	// Unreported are those of Unread at which no finding says so. Hidden says that one of them may
	// feed something that was not compared.
	Unreported []string `json:"-"`
	Hidden     bool     `json:"-"`
	// SourceCode counts the Unread files that are source code or scripts, and that nothing is known to read.
	SourceCode int `json:"-"`
	// HarmlessEdits counts the Compared files whose edit cannot matter, such as a new comment.
	HarmlessEdits int `json:"-"`
}

// AllHarmless reports whether no changed file can matter. The receiver may be nil.
func (p *ChangedPaths) AllHarmless() bool { return p == nil || p.countRelevant() == 0 }

func (p *ChangedPaths) countRelevant() int { return len(p.Compared) - p.HarmlessEdits + len(p.Unread) }

// OnlySourceCode reports whether source code has changed, and every other file is harmless. The receiver may be nil.
func (p *ChangedPaths) OnlySourceCode() bool {
	return !p.AllHarmless() && p.countRelevant() == p.SourceCode
}

// PathLine names changed files that neither the diff nor a finding accounts for.
type PathLine struct {
	Label string
	Files []string
}

// Lines returns a line for the files without a visible effect and a line for the Unreported files, if there are any.
// The receiver may be nil.
func (p *ChangedPaths) Lines() []PathLine {
	if p == nil {
		return nil
	}
	unread := PathLine{"Changed, but not read by any release or overlay: ", p.Unreported}
	if p.Hidden {
		unread.Label = "Changed, but not compared: "
	}
	lines := []PathLine{{"Changed without a visible effect: ", p.WithoutEffect}, unread}
	return slices.DeleteFunc(lines, func(line PathLine) bool { return len(line.Files) == 0 })
}

// Names lists the files, grouped by folder if they are many.
func (l PathLine) Names() string {
	const listed = 3
	depth := 0
	for _, name := range l.Files {
		depth = max(depth, strings.Count(name, "/"))
	}
	groups := l.Files
	for ; len(groups) > listed && depth > 0; depth-- {
		groups = byFolder(l.Files, depth)
	}
	return finding.List(groups, listed)
}

// String returns the label and the names.
func (l PathLine) String() string { return l.Label + l.Names() }

// byFolder counts the sorted files that share a folder at some depth, and keeps the names of the others.
func byFolder(names []string, depth int) []string {
	var out []string
	for len(names) > 0 {
		parts := strings.Split(names[0], "/")
		count := 1
		folder := strings.Join(parts[:min(depth, len(parts))], "/") + "/"
		for count < len(names) && strings.HasPrefix(names[count], folder) {
			count++
		}
		if count == 1 {
			out = append(out, names[0])
		} else {
			out = append(out, fmt.Sprintf("%s (%d files)", folder, count))
		}
		names = names[count:]
	}

	return out
}
