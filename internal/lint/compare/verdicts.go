package compare

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// PathScope is what the caller knows about the changed paths. All are names in the repository.
type PathScope struct {
	// Asked are the paths that the run is about, and Foreign those that are no part of the change.
	Asked, Foreign []string
	// Charts is the folder of --charts, or empty.
	Charts string
	// Uncloned have changed, and the clone does not have their files.
	Uncloned []string
}

// ClassifyChangedPaths gives each changed file its verdict in Result.Paths. A file is unread unless something
// shows that it is compared or harmless. Call it once the Result has its final findings.
func (c *Comparison) ClassifyChangedPaths(scope PathScope) {
	change := c.Head.files.below(".")
	names := slices.DeleteFunc(slices.Concat(change.names, scope.Uncloned), func(name string) bool {
		return lint.IsAtOrBelow(name, scope.Foreign...)
	})
	slices.Sort(names)
	uses := c.fileUses(scope)
	reported := map[string]bool{}
	for _, e := range c.Result.Entries {
		for _, f := range e.Findings {
			reported[path.Clean(f.File)] = reported[path.Clean(f.File)] || f.IsBlocking()
		}
	}

	out := &lint.ChangedPaths{Compared: []string{}, Harmless: []string{}, Unread: []string{}}
	for _, name := range slices.Compact(names) {
		shown := c.Head.Snapshot.DisplayPath(name)
		found := uses.of(name)
		for link, target := range change.links {
			if lint.IsAtOrBelow(name, target) {
				found = max(found, uses.of(link+strings.TrimPrefix(name, target)))
			}
		}

		isReported := reported[path.Clean(shown)]
		if isReported && found == useNone &&
			!convention.IsHarmless(name) { // Even an excluded file can fail its source.
			found = useHidden
		}

		switch {
		case found == useVisible:
			out.Compared = append(out.Compared, shown)
		case found == useCompared && c.isHarmless(name, found):
			out.Compared = append(out.Compared, shown)
			out.HarmlessEdits++
		case !slices.Contains(scope.Uncloned, name) && c.isHarmless(name, found):
			out.Harmless = append(out.Harmless, shown)
		case found == useCompared && isReported:
			out.Compared = append(out.Compared, shown)
		case found == useCompared:
			out.Compared = append(out.Compared, shown)
			out.WithoutEffect = append(out.WithoutEffect, shown)
		case isReported:
			out.Unread = append(out.Unread, shown)
		default:
			out.Unread, out.Unreported = append(out.Unread, shown), append(out.Unreported, shown)
			out.Hidden = out.Hidden || found == useHidden || !lint.IsAtOrBelow(name, scope.Asked...)
			if found == useNone && convention.IsSourceCode(name) {
				out.SourceCode++
			}
		}
	}

	c.Result.Paths = out
}

func (c *Comparison) isHarmless(name string, found use) bool {
	isListed := convention.IsHarmless(name) || c.Head.Snapshot.IsExcluded(name)
	isDownloaded := lint.IsAtOrBelow(name, c.Head.Snapshot.IgnoredByGit()...) ||
		lint.IsAtOrBelow(name, c.Base.Snapshot.IgnoredByGit()...)
	if (found == useNone && isListed) || isDownloaded {
		return true
	}
	// A shell creates the file for our own output before the run.
	info, err := fs.Stat(c.Head.Snapshot.Files, name)
	isNewAndEmpty := err == nil && info.Mode().IsRegular() && info.Size() == 0 && !c.Base.HasPath(name)
	return isNewAndEmpty || c.Head.files.differsOnlyInComments(name)
}
