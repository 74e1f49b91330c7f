package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// Revision holds the files of a Git commit. Close reports whether any could not be read.
type Revision interface {
	fs.FS
	io.Closer
	// ID is the full name of the commit.
	ID() string
	// Branch is the one that it was named by, empty for a tag or a commit.
	Branch() string
	// Gaps returns what cannot be compared with the work tree, as far as it was read.
	Gaps() []uncloned.Gap
	// BeforeEdits yields the commit before each edit of a folder, the newest first, with its text
	// of a file in that folder.
	BeforeEdits(ctx context.Context, folder, file string) iter.Seq2[string, []byte]
}

// assembler gives a comparison the functions of package fleet.
type assembler struct{}

func (assembler) FollowRendered(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
) (*repo.Snapshot, error) {
	return fleet.FollowRendered(ctx, snapshot, options)
}

func (assembler) Open(snapshot *repo.Snapshot, options lint.Options) compare.Fleet {
	return fleet.New(snapshot, options)
}

// lintChange returns the findings that are new since --base.
func (w *Workspace) lintChange(ctx context.Context, paths []string) (result *lint.Result, err error) {
	err = w.withComparison(ctx, paths, func(comparison *compare.Comparison) error {
		result = comparison.Result
		return nil
	})
	return result, err
}

// Review returns the new findings and what has changed in the rendered objects since the Base, from one comparison.
func (w *Workspace) Review(ctx context.Context, paths []string) (result *lint.Result, found *compare.Diff, err error) {
	err = w.withComparison(ctx, paths, func(comparison *compare.Comparison) error {
		result = comparison.Result
		found, err = comparison.Diff(ctx)
		return err
	})
	return result, found, err
}

// WithoutBase returns the findings of the paths, old and new. Nothing is logged, since the comparison did that.
func (w *Workspace) WithoutBase(ctx context.Context, paths []string) (*lint.Result, error) {
	whole := *w
	whole.Base = ""
	whole.Logf = func(string, ...any) {}
	whole.change = nil
	return whole.Validate(ctx, paths)
}

// withComparison compares the paths with --base. The base can be read until the function returns.
func (w *Workspace) withComparison(
	ctx context.Context,
	paths []string,
	use func(*compare.Comparison) error,
) (err error) {
	if w.NoRender || slices.Contains(paths, "-") {
		return errors.New("--base cannot be combined with --no-render or standard input")
	}

	defer w.cache.Save()
	w.shareRoots()
	files, err := w.openBase(ctx, paths)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}

	revision, inGit := files.(Revision)
	if inGit {
		w.baseBranch = revision.Branch()
		defer func() { err = errors.Join(err, revision.Close()) }()
	}

	w.change = &remote.Change{Base: files, Head: w.openRoot(w.locate(paths).Root)}
	defer func() { w.change = nil }()
	if paths, err = w.withUsers(ctx, paths); err != nil { // Only what changed is checked, so no focus is needed.
		return err
	}

	base, head, err := w.loadRevisions(ctx, files, paths)
	if err != nil {
		return err
	}

	w.copiedRoots = slices.Concat(head.Snapshot.CopiedRoots(base.Snapshot), base.Snapshot.CopiedRoots(head.Snapshot))
	if len(w.copiedRoots) > 0 {
		defer func() { w.copiedRoots = nil }()
		w.Logf(
			"skipped %q: it is a copy of a root that both revisions have (%d in all)",
			head.Snapshot.DisplayPath(w.copiedRoots[0]),
			len(w.copiedRoots),
		)
		if base, head, err = w.loadRevisions(ctx, files, paths); err != nil {
			return err
		}
	}
	if err := w.keepFormerRoots(ctx, &head, base); err != nil {
		return err
	}

	earlier := history{w: w, base: revision, location: head.Snapshot.Location, paths: paths}
	defer func() { err = errors.Join(err, earlier.close()) }()
	comparison, err := compareWithEitherKustomize(ctx, base, head, &earlier)
	if err != nil {
		return err
	}

	var gaps []uncloned.Gap
	if inGit {
		gaps = slices.DeleteFunc(slices.Clone(revision.Gaps()), func(gap uncloned.Gap) bool {
			return comparison.Excludes(gap.Path)
		})
	}

	reportGaps(comparison.Result, head.Snapshot, gaps)
	doubtInferred(comparison.Result, true)
	w.applyConfig(comparison.Result, head.Snapshot, false)
	comparison.ClassifyChangedPaths(w.pathScope(head.Snapshot, revision, gaps))
	comparison.MaskResult()
	return use(comparison)
}

func (w *Workspace) loadRevisions(
	ctx context.Context,
	files fs.FS,
	paths []string,
) (base, head compare.Revision, err error) {
	if head.Snapshot, err = w.load(ctx, paths); err != nil {
		return base, head, err
	}
	if head.Options, err = w.lintOptions(ctx, head.Snapshot); err != nil {
		return base, head, err
	}

	head.CRDs = w.crds
	head.Assembler = assembler{}
	location := head.Snapshot.Location
	head.Checkout = sync.OnceValue(func() remote.Checkout { return w.repositories(location).Own })
	if base, err = w.loadBase(ctx, files, head.Snapshot.Location, paths); err != nil {
		return base, head, fmt.Errorf("--base: %w", err)
	}

	return base, head, nil
}

// openBase prefers a revision to a folder of the repository with the same name, such as "production".
func (w *Workspace) openBase(ctx context.Context, paths []string) (fs.FS, error) {
	location := repo.Find(paths, w.WorkingDir, w.DirFS)
	_, inside := location.Inside(w.Base)
	err := fmt.Errorf("%q is not a directory, and %q is not in a Git repository", w.Base, paths[0])
	_, noGit := fs.Stat(w.DirFS(location.Root), ".git")
	mayBeRevision := inside || !w.isDir(w.Base)
	if noGit == nil && w.MergeBase != nil && mayBeRevision {
		var revision Revision
		if revision, err = w.MergeBase(ctx, location.Root, w.Base, w.openRoot(location.Root)); err == nil {
			return revision, nil
		}
	}
	if !w.isDir(w.Base) {
		return nil, err
	}
	if len(paths) != 1 || !w.isDir(paths[0]) {
		return nil, fmt.Errorf(
			"%q is a directory, so name exactly one other: the root of the changed repository",
			w.Base,
		)
	}

	location.Root = w.absolute(paths[0])
	if name, inside := location.Inside(w.Base); inside && !strings.HasPrefix(name, ".") {
		return nil, fmt.Errorf("the directory %q would be checked as part of %q; move it out", w.Base, paths[0])
	}

	w.rootDir = location.Root
	return w.openRoot(w.Base), nil
}

func (w *Workspace) absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(w.WorkingDir, name)
}

func (w *Workspace) isDir(name string) bool {
	info, err := fs.Stat(w.DirFS(name), ".")
	return err == nil && info.IsDir()
}

// loadBase reads those of the paths that the base has, with its own directory of charts if it has one.
func (w *Workspace) loadBase(
	ctx context.Context,
	files fs.FS,
	location repo.Location,
	paths []string,
) (out compare.Revision, err error) {
	inBase := func(p string) (string, bool) {
		name, inside := location.Inside(p)
		_, err := fs.Stat(files, name)
		return name, inside && err == nil
	}
	out.Assembler = assembler{}
	if commit, ok := files.(interface{ Unchanged(name string) bool }); ok {
		out.Unchanged = commit.Unchanged
	}

	base := *w
	base.Logf = func(string, ...any) {}
	if name, ok := inBase(cmp.Or(w.Charts, w.Variable(envCharts, defaultCharts))); ok {
		charts, _ := fs.Sub(files, name) // The name is valid, since it exists.
		reader := base
		reader.DirFS = func(string) fs.FS { return charts }
		reader.Root = nil
		base.Catalogue = sync.OnceValues(reader.openCharts)
		base.wired = nil
	}

	base.rootDir, base.config = location.Root, w.config.At(files, location)
	paths = slices.DeleteFunc(slices.Clone(paths), func(p string) bool {
		_, ok := inBase(p)
		return !ok
	})
	options := base.repoOptions(ctx, paths)
	if _, inGit := files.(Revision); !inGit {
		options.Ignored = w.ignoredByGit(repo.Location{Root: w.absolute(w.Base)})
	}
	if out.Snapshot, err = repo.Load(ctx, files, paths, options); err == nil {
		out.Snapshot, err = base.followRendered(ctx, out.Snapshot)
	}
	if err == nil {
		out.Options, err = base.lintOptions(ctx, out.Snapshot)
	}

	return out, err
}
