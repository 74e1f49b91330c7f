package workspace

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// configure reads the .portcullis.yaml for the paths, and finds the checkouts of other repositories that it lists.
// Only the first call does anything.
func (w *Workspace) configure(paths []string) error {
	if w.config != nil {
		return nil
	}

	location := w.locate(paths)
	files := w.openRoot(location.Root)

	var err error
	w.config, err = w.readConfig(files, location, paths)
	if err != nil {
		return err
	}

	w.checkouts = w.config.Checkouts()
	for _, url := range slices.Sorted(maps.Keys(w.checkouts)) {
		w.checkouts[url], err = w.resolveCheckout(files, location, w.checkouts[url])
		if err != nil {
			return fmt.Errorf("the configured checkout of %s: %w", url, err)
		}
	}
	return nil
}

// readConfig reads the file of --config, or else the configuration that is nearest to the first path.
func (w *Workspace) readConfig(files fs.FS, location repo.Location, paths []string) (*config.Config, error) {
	if w.ConfigFile == "" {
		return config.Find(files, location, cmp.Or(paths...))
	}

	dir := filepath.Dir(w.ConfigFile)
	name := filepath.Base(w.ConfigFile)

	// The paths in a .portcullis.yaml of the repository start at its folder. In any other file, they start at the root.
	baseDir, inRepository := location.Inside(dir)
	if !inRepository || name != config.FileName {
		baseDir = "."
	}
	return config.Read(w.DirFS(dir), name, w.ConfigFile, files, baseDir)
}

// resolveCheckout returns the directory that the configuration names as the checkout of another repository.
//
// A merge request can edit the repository's configuration, so that must not open any folder of the machine. It may
// name only a folder of the repository, or a Git checkout.
func (w *Workspace) resolveCheckout(files fs.FS, location repo.Location, name string) (string, error) {
	dir := name
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(location.Root, dir)
	}
	if _, err := fs.Stat(w.DirFS(dir), "."); err != nil {
		return "", fmt.Errorf("%q is not a directory; clone the repository there", name)
	}

	isTrustedConfig := w.ConfigFile != ""
	if isTrustedConfig || isPlainFolder(files, name) {
		return dir, nil
	}
	if remote.Describe(dir, nil, w.DirFS).Dir == "" {
		return "", fmt.Errorf("%q is not a Git checkout; "+
			"to read another folder outside the repository, name the configuration with --config", name)
	}
	return dir, nil
}

// isPlainFolder reports whether a name is a folder whose path contains neither a symbolic link nor .git.
func isPlainFolder(files fs.FS, name string) bool {
	info, err := fs.Lstat(files, name)
	if err != nil || !info.IsDir() || strings.EqualFold(path.Base(name), ".git") {
		return false
	}
	return name == "." || isPlainFolder(files, path.Dir(name))
}

// widenToUsers returns the paths to load for the paths that the user has named. A values file or a patch can be checked
// only through the release or overlay that uses it, so the result may be wider. w.focus then keeps the named paths.
func (w *Workspace) widenToUsers(ctx context.Context, paths []string) ([]string, error) {
	if err := w.configure(paths); err != nil {
		return nil, err
	}

	location := w.locate(paths)
	widerPaths, focus := w.config.Inputs(ctx, w.openRoot(location.Root), location, paths)
	w.focus = focus
	return widerPaths, nil
}

// loadWithUsers loads the paths together with the resources that use them. The focus limits the checks to those
// resources, and is nil if only the paths themselves were loaded.
func (w *Workspace) loadWithUsers(ctx context.Context, paths []string) (*repo.Snapshot, *fleet.Focus, error) {
	widerPaths, err := w.widenToUsers(ctx, paths)
	if err != nil {
		return nil, nil, err
	}

	snapshot, err := w.load(ctx, widerPaths)
	if err != nil {
		return nil, nil, err
	}
	if w.focus == nil {
		return snapshot, nil, nil
	}
	if focus := fleet.NewFocus(snapshot, w.focus); focus != nil {
		return snapshot, focus, nil
	}

	// The named paths are self-contained, and the files of other environments would only disturb their check.
	snapshot, err = w.load(ctx, paths)
	return snapshot, nil, err
}

// codesOfChanges lists the finding codes that only a comparison reports. A run without a base cannot tell whether
// their ignores are unused.
func codesOfChanges() []finding.Code {
	return []finding.Code{
		finding.UpdateRefused,
		finding.DataLoss,
		finding.DataFormatChanged,
		finding.ValueDropped,
		finding.DefaultChanged,
		finding.CRDNotUpgraded,
		finding.ChartDowngrade,
		finding.ChartNotDeployed,
		finding.ManifestNotListed,
		finding.SourceLeavesBranch,
		finding.SpecNotApplied,
		finding.NotCompared,
		// GitLab
		finding.VersionDowngrade,
		finding.UpgradePathBroken,
		finding.MajorUpgrade,
		finding.RouteRemoved,
		finding.DataDetached,
		finding.ServerRemoved,
		finding.GitLabRemoved,
		finding.ExternalGitalyNotUpgraded,
		// Harbor
		finding.DeletedByMove,
		finding.DeletedByRename,
		finding.ImmutabilityRemoved,
		finding.PolicyStopped,
		finding.ProjectMadePublic,
		finding.RetentionKeepsLess,
		finding.TokenRevoked,
		finding.TokenSecretRenamed,
		finding.UntaggedDeleted,
	}
}

// applyConfig applies the configured severities and ignores to a result. It reports no ignore as unused.
func (w *Workspace) applyConfig(result *lint.Result, snapshot *repo.Snapshot) {
	w.config.Apply(result, snapshot, config.Scope{NotRun: w.codesNotChecked()})
}

// applyConfigToFullCheck is applyConfig for validate without a base. That run sees every finding of its paths, so it
// also reports unused ignores.
func (w *Workspace) applyConfigToFullCheck(result *lint.Result, snapshot *repo.Snapshot) {
	scope := config.Scope{
		NotRun:     w.codesNotChecked(),
		CountMinor: w.isOverview() && len(w.loaded) == 1 && !w.AllWarnings,
	}

	seesAllFindings := !w.NoRender && w.Shard.Count <= 1
	if seesAllFindings {
		scope.Paths = w.loaded
		if w.focus != nil {
			scope.Paths = w.focus
		}
	}
	w.config.Apply(result, snapshot, scope)
}

func (w *Workspace) codesNotChecked() []finding.Code {
	codes := codesOfChanges()
	if len(w.Policies) == 0 {
		codes = append(codes, finding.PolicyViolated, finding.PolicyUndecided)
	}
	return codes
}

// Discover returns the configuration that the layout of a repository suggests, for the init command.
// An existing configuration is an error, except in a dry run.
func (w *Workspace) Discover(ctx context.Context, dir string, dryRun bool) (repo.Location, *config.Config, error) {
	location := w.locate([]string{dir})
	if !w.isDir(dir) {
		return location, nil, fmt.Errorf("%q is not a directory", dir)
	}

	existing, _ := fs.Glob(w.DirFS(location.Root), ".portcullis.y*ml") // The pattern is valid.
	if len(existing) > 0 && !dryRun {
		file := location.DisplayPath(existing[0])
		return location, nil, fmt.Errorf("%s already exists; --dry-run prints what init would write", file)
	}

	w.config = &config.Config{} // An existing file must not affect the result.
	snapshot, err := w.load(ctx, []string{location.DisplayPath(".")})
	if err != nil {
		return location, nil, err
	}

	options := lint.Options{Checkers: lint.Checkers{w.gitopsChecker(ctx)}, Cluster: w.Target, Cache: w.cache}
	discovered, err := config.Discover(ctx, snapshot, options)
	return location, discovered, err
}
