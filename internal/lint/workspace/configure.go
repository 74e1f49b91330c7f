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

// configure reads the configuration of the repository that the paths lie in, once.
func (w *Workspace) configure(paths []string) (err error) {
	if w.config != nil {
		return nil
	}

	at := w.locate(paths)
	files := w.openRoot(at.Root)
	if w.ConfigFile == "" {
		w.config, err = config.Find(files, at, cmp.Or(paths...))
	} else {
		dir, inside := at.Inside(filepath.Dir(w.ConfigFile))
		if !inside || filepath.Base(w.ConfigFile) != config.FileName {
			dir = "."
		}
		w.config, err = config.Read(
			w.DirFS(filepath.Dir(w.ConfigFile)),
			filepath.Base(w.ConfigFile),
			w.ConfigFile,
			files,
			dir,
		)
	}
	if err != nil {
		return err
	}

	w.checkouts = w.config.Checkouts()
	for _, url := range slices.Sorted(maps.Keys(w.checkouts)) {
		if w.checkouts[url], err = w.checkout(files, at, w.checkouts[url]); err != nil {
			return fmt.Errorf("the configured checkout of %s: %w", url, err)
		}
	}

	return nil
}

// checkout returns the directory of a mapped repository. The checked repository must not open just
// any folder of the machine.
func (w *Workspace) checkout(files fs.FS, at repo.Location, name string) (string, error) {
	dir := name
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(at.Root, dir)
	}
	if _, err := fs.Stat(w.DirFS(dir), "."); err != nil {
		return "", fmt.Errorf("%q is not a directory; clone the repository there", name)
	}
	if w.ConfigFile == "" && !isPlainFolder(files, name) && remote.Describe(dir, nil, w.DirFS).Dir == "" {
		return "", fmt.Errorf(
			"%q is not a Git checkout; to read another folder outside the repository, name the configuration with --config",
			name,
		)
	}
	return dir, nil
}

// isPlainFolder reports whether a name leads to a folder through no link and not through .git.
func isPlainFolder(files fs.FS, name string) bool {
	info, err := fs.Lstat(files, name)
	return err == nil && info.IsDir() && !strings.EqualFold(path.Base(name), ".git") &&
		(name == "." || isPlainFolder(files, path.Dir(name)))
}

// withUsers returns the paths to load so that named files are checked through what uses them.
func (w *Workspace) withUsers(ctx context.Context, paths []string) ([]string, error) {
	if err := w.configure(paths); err != nil {
		return nil, err
	}
	at := w.locate(paths)
	paths, w.focus = w.config.Inputs(ctx, w.openRoot(at.Root), at, paths)
	return paths, nil
}

// loadWithUsers loads the paths and, if they need it, the repository around them with the focus on their users.
func (w *Workspace) loadWithUsers(ctx context.Context, paths []string) (*repo.Snapshot, *fleet.Focus, error) {
	wider, err := w.withUsers(ctx, paths)
	if err != nil {
		return nil, nil, err
	}
	snapshot, err := w.load(ctx, wider)
	if err != nil || w.focus == nil {
		return snapshot, nil, err
	}
	focus := fleet.NewFocus(snapshot, w.focus)
	if focus == nil {
		snapshot, err = w.load(ctx, paths)
	}
	return snapshot, focus, err
}

// codesOfChanges are the codes of findings about a change. A run without a base cannot tell that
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
		finding.ExternalGitalyNotUpgraded,
		// Harbor
		finding.DeletedByMove,
		finding.DeletedByRename,
		finding.ImmutabilityRemoved,
		finding.ProjectMadePublic,
		finding.RetentionKeepsLess,
		finding.TokenRevoked,
		finding.TokenSecretRenamed,
		finding.UntaggedDeleted,
	}
}

// applyConfig applies severities and ignores. Only a complete run can tell that an ignore is unused.
func (w *Workspace) applyConfig(result *lint.Result, snapshot *repo.Snapshot, complete bool) {
	scope := config.Scope{NotRun: codesOfChanges()}
	if len(w.Policies) == 0 {
		scope.NotRun = append(scope.NotRun, finding.PolicyViolated, finding.PolicyUndecided)
	}
	if complete && !w.NoRender && w.Shard.Count <= 1 {
		scope.Paths = w.loaded
		if w.focus != nil {
			scope.Paths = w.focus
		}
	}
	scope.CountMinor = complete && w.isOverview() && len(w.loaded) == 1 && !w.AllWarnings
	w.config.Apply(result, snapshot, scope)
}

// Discover returns the configuration that the layout of a repository suggests. Unless again is set,
// it must not have one yet.
func (w *Workspace) Discover(
	ctx context.Context,
	dir string,
	again bool,
) (at repo.Location, found *config.Config, err error) {
	at = w.locate([]string{dir})
	if !w.isDir(dir) {
		return at, nil, fmt.Errorf("%q is not a directory", dir)
	}
	if files, _ := fs.Glob(w.DirFS(at.Root), ".portcullis.y*ml"); len(files) > 0 && !again {
		return at, nil, fmt.Errorf("%s already exists; --dry-run prints what init would write", at.DisplayPath(files[0]))
	}

	w.config = &config.Config{}
	snapshot, err := w.load(ctx, []string{at.DisplayPath(".")})
	if err == nil {
		found, err = config.Discover(ctx, snapshot, lint.Options{
			Checkers: lint.Checkers{w.gitopsChecker(ctx)},
			Cluster:  w.Target,
			Cache:    w.cache,
		})
	}

	return at, found, err
}
