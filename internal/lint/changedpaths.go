package lint

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// ChangedPaths has each file that differs between two revisions in exactly one of three sorted lists.
type ChangedPaths struct {
	// Compared files feed a build or a render that both revisions show.
	Compared []string `json:"compared"`
	// Harmless files are known to reach no cluster, are excluded, or differ only in comments.
	Harmless []string `json:"harmless"`
	// Unread are all others.
	Unread []string `json:"unread"`

	// Unreported are those of Unread at which no finding says so. Hidden says that one of them may feed something that was not compared.
	Unreported []string `json:"-"`
	Hidden     bool     `json:"-"`
}

// UnreadLine returns the line that names the Unreported files. Names is empty without such files. The receiver may be nil.
func (p *ChangedPaths) UnreadLine() (label, names string) {
	const listed = 3
	if p == nil || len(p.Unreported) == 0 {
		return "", ""
	}
	depth := 0
	for _, name := range p.Unreported {
		depth = max(depth, strings.Count(name, "/"))
	}
	groups := p.Unreported
	for ; len(groups) > listed && depth > 0; depth-- {
		groups = byFolder(p.Unreported, depth)
	}
	if p.Hidden {
		return "Changed, but not compared: ", finding.List(groups, listed)
	}
	return "Changed, but not read by any release or overlay: ", finding.List(groups, listed)
}

// byFolder counts the sorted files that share a folder at some depth, and keeps the names of the others.
func byFolder(names []string, depth int) []string {
	var out []string
	for len(names) > 0 {
		parts, count := strings.Split(names[0], "/"), 1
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
