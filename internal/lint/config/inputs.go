package config

import (
	"context"
	"io/fs"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Inputs returns the paths to load for those of a command line. If one of them cannot be judged
// without what uses it, the whole repository is among them, and focus has the names whose users are
// to be checked.
func (c *Config) Inputs(ctx context.Context, files fs.FS, at repo.Location, paths []string) (load, focus []string) {
	_, noGit := fs.Stat(files, ".git")
	excluded := c.Excluded()
	widen := false
	all := false
	checkout := noGit == nil || c.file != ""
	var folders []string
	for _, p := range paths {
		name, inside := at.Inside(p)
		info, err := fs.Stat(files, name)
		switch {
		case p == "-":
			name, _ = at.Inside("stdin")
		case !inside || err != nil:
		case at.DisplayPath(name) == c.file: // It affects everything.
			widen = true
			all = true
			continue
		case info.IsDir():
			all = all || lint.IsAtOrBelow(c.path("."), name)
			if !lint.IsAtOrBelow(c.path("."), name) {
				folders = append(folders, name)
			}
		case excluded(name) || fleet.OfChart(files, name):
			widen, focus = true, append(focus, name)
			continue
		default:
			widen = widen || fleet.MayBeUsed(files, name, checkout)
		}

		load, focus = append(load, p), append(focus, name)
	}

	if len(folders) > 0 && !widen {
		widen = len(c.Clusters) > 0 || (checkout && build.MayApply(ctx, files, c.path("."), folders, excluded))
	}
	if !widen {
		return paths, nil
	}
	if all {
		focus = nil
	}

	// A folder by itself would be built as an entry point, apart from its cluster.
	load = slices.DeleteFunc(load, func(p string) bool {
		name, _ := at.Inside(p)
		info, err := fs.Stat(files, name)
		return err == nil && info.IsDir() && lint.IsAtOrBelow(name, c.path(".")) &&
			(name == "." || !strings.Contains("/"+name, "/."))
	})
	return append(load, at.DisplayPath(c.path("."))), focus
}
