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

// Inputs decides which paths to load for the paths on a command line.
//
// Some paths cannot be checked alone: a values file, for example, needs the release that reads it. In that case,
// load includes the whole repository, and focus lists the repository paths whose users are to be checked.
// A nil focus means that everything in load is checked.
func (c *Config) Inputs(
	ctx context.Context, files fs.FS, location repo.Location, paths []string,
) (load, focus []string) {
	_, gitErr := fs.Stat(files, ".git")
	selection := inputSelection{
		config:     c,
		files:      files,
		location:   location,
		root:       c.repoPath("."),
		isCheckout: gitErr == nil || c.file != "",
		isExcluded: c.Excluded(),
	}
	for _, argument := range paths {
		selection.add(argument)
	}

	if !selection.needsRepository && !selection.foldersMayBeApplied(ctx) {
		return paths, nil
	}

	// A folder that stayed in the list would be built as an entry point, separately from its cluster.
	load = slices.DeleteFunc(selection.load, selection.isFolderLoadedWithRoot)
	load = append(load, location.DisplayPath(selection.root))
	if selection.checksEverything {
		return load, nil
	}

	return load, selection.focus
}

// inputSelection classifies the paths of a command line for Inputs.
type inputSelection struct {
	config   *Config
	files    fs.FS
	location repo.Location
	// root is the folder that the configuration applies to.
	root string
	// isCheckout is true if .git or a configuration file shows that the files form a repository.
	isCheckout bool
	isExcluded func(name string) bool

	// load holds the arguments that can be loaded as manifests, as the user wrote them.
	load []string
	// focus holds the selected paths, relative to the repository.
	focus []string
	// folders holds the selected folders that do not contain root.
	folders []string
	// needsRepository is true if a selected file cannot be checked alone.
	needsRepository bool
	// checksEverything is true if the selection includes root or the configuration file.
	checksEverything bool
}

// add classifies one command-line argument.
func (s *inputSelection) add(argument string) {
	name, inRepository := s.location.Inside(argument)
	info, err := fs.Stat(s.files, name)

	switch {
	case argument == "-":
		name, _ = s.location.Inside("stdin")
	case !inRepository || err != nil:
		// External and unreadable paths are left to the loader.
	case s.location.DisplayPath(name) == s.config.file:
		// The configuration file affects every resource.
		s.needsRepository = true
		s.checksEverything = true
		return
	case info.IsDir() && lint.IsAtOrBelow(s.root, name):
		s.checksEverything = true
	case info.IsDir():
		s.folders = append(s.folders, name)
	case s.isExcluded(name) || fleet.IsChartFile(s.files, name):
		// Excluded files and chart files are checked only through the resources that use them.
		s.needsRepository = true
		s.focus = append(s.focus, name)
		return
	default:
		s.needsRepository = s.needsRepository || fleet.MayBeUsed(s.files, name, s.isCheckout)
	}

	s.load = append(s.load, argument)
	s.focus = append(s.focus, name)
}

// foldersMayBeApplied reports whether a configured cluster or a resource elsewhere may apply a selected folder.
func (s *inputSelection) foldersMayBeApplied(ctx context.Context) bool {
	if len(s.folders) == 0 {
		return false
	}
	if len(s.config.Clusters) > 0 {
		return true
	}

	return s.isCheckout && build.MayApply(ctx, s.files, s.root, s.folders, s.isExcluded)
}

// isFolderLoadedWithRoot reports whether an argument is a folder at or below root that is not hidden.
func (s *inputSelection) isFolderLoadedWithRoot(argument string) bool {
	name, _ := s.location.Inside(argument)
	info, err := fs.Stat(s.files, name)
	if err != nil || !info.IsDir() {
		return false
	}

	isHidden := name != "." && strings.Contains("/"+name, "/.")
	return !isHidden && lint.IsAtOrBelow(name, s.root)
}
