package workspace

import (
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

// Revision gives access to the files of a Git commit. Close returns an error if any file could not be read.
type Revision interface {
	fs.FS
	io.Closer
	// ID returns the full hash of the commit.
	ID() string
	// Branch returns the branch by which the user named the commit. It is empty for a tag or a hash.
	Branch() string
	// Gaps returns the paths that cannot be compared with the work tree, among the paths read so far.
	Gaps() []uncloned.Gap
	// BeforeEdits yields the commit before each edit of a folder, newest first, with one file of that folder as the
	// commit has it.
	BeforeEdits(ctx context.Context, folder, file string) iter.Seq2[string, []byte]
}

// assembler passes the functions of package fleet to package compare, which must not import it.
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

// validateChange returns the findings that are new since --base.
func (w *Workspace) validateChange(ctx context.Context, paths []string) (result *lint.Result, err error) {
	err = w.withComparison(ctx, paths, func(comparison *compare.Comparison) error {
		result = comparison.Result
		return nil
	})
	return result, err
}

// Review compares the paths with --base. It returns the new findings, and the differences in the rendered objects.
func (w *Workspace) Review(ctx context.Context, paths []string) (result *lint.Result, diff *compare.Diff, err error) {
	err = w.withComparison(ctx, paths, func(comparison *compare.Comparison) error {
		result = comparison.Result
		diff, err = comparison.Diff(ctx)
		if w.export != nil {
			forgetRemovedLines(diff)
		}
		return err
	})
	return result, diff, err
}

// WithoutBase returns all findings of the paths, old and new. It follows a comparison, so it repeats no log line.
func (w *Workspace) WithoutBase(ctx context.Context, paths []string) (*lint.Result, error) {
	standalone := *w
	standalone.Base = ""
	standalone.Logf = discardLog
	standalone.change = nil
	return standalone.Validate(ctx, paths)
}

// withComparison compares the work tree (the head) with --base, and passes the comparison to use.
// The base's files are read on demand, so they stay open until use returns.
func (w *Workspace) withComparison(
	ctx context.Context,
	paths []string,
	use func(*compare.Comparison) error,
) (err error) {
	if w.NoRender || slices.Contains(paths, "-") {
		return errors.New("--base cannot be combined with --no-render, or with standard input as a path")
	}
	defer w.cache.Save()
	w.shareRoots()

	baseFiles, err := w.openBase(ctx, paths)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	baseCommit, isCommit := baseFiles.(Revision)
	if isCommit {
		w.baseBranch = baseCommit.Branch()
		defer func() { err = errors.Join(err, baseCommit.Close()) }()
	}

	w.change = &remote.Change{Base: baseFiles, Head: w.openRoot(w.locate(paths).Root)}
	defer func() {
		w.change = nil
		w.copiedRoots = nil
	}()

	// A comparison checks only the changes, so the wider paths need no fleet.Focus to narrow them again.
	paths, err = w.widenToUsers(ctx, paths)
	if err != nil {
		return err
	}
	base, head, err := w.loadRevisionsWithoutCopies(ctx, baseFiles, paths)
	if err != nil {
		return err
	}
	if err := w.keepFormerRoots(ctx, &head, base); err != nil {
		return err
	}
	if w.export != nil {
		if err := w.export.prepare(base.Snapshot, head.Snapshot); err != nil {
			return err
		}
	}

	earlier := history{workspace: w, base: baseCommit, location: head.Snapshot.Location, paths: paths}
	defer func() { err = errors.Join(err, earlier.close()) }()

	comparison, err := compareWithEitherKustomize(ctx, base, head, &earlier)
	if err != nil {
		return err
	}
	w.finishComparison(comparison, head.Snapshot, baseCommit)
	return use(comparison)
}

// finishComparison prepares the findings for the output. baseCommit is nil if the base is a directory.
func (w *Workspace) finishComparison(comparison *compare.Comparison, head *repo.Snapshot, baseCommit Revision) {
	var gaps []uncloned.Gap
	if baseCommit != nil {
		isExcluded := func(gap uncloned.Gap) bool { return comparison.Excludes(gap.Path) }
		gaps = slices.DeleteFunc(slices.Clone(baseCommit.Gaps()), isExcluded)
	}
	reportGaps(comparison.Result, head, gaps)

	const requested = true // The user asks about every file that the change edits.
	lowerInferredErrors(comparison.Result, requested)

	w.applyConfig(comparison.Result, head)
	comparison.ClassifyChangedPaths(w.pathScope(head, baseCommit, gaps))
	comparison.MaskResult()
}

// loadRevisionsWithoutCopies loads both revisions. If the change adds or removes a mere copy of a root Application,
// it loads them again without that copy, so that both revisions have the same clusters.
func (w *Workspace) loadRevisionsWithoutCopies(
	ctx context.Context,
	baseFiles fs.FS,
	paths []string,
) (base, head compare.Revision, err error) {
	base, head, err = w.loadRevisions(ctx, baseFiles, paths)
	if err != nil {
		return base, head, err
	}

	w.copiedRoots = slices.Concat(head.Snapshot.CopiedRoots(base.Snapshot), base.Snapshot.CopiedRoots(head.Snapshot))
	if len(w.copiedRoots) == 0 {
		return base, head, nil
	}

	firstCopy := head.Snapshot.DisplayPath(w.copiedRoots[0])
	w.Logf("skipped %q: it is a copy of a root that both revisions have (%d in all)", firstCopy, len(w.copiedRoots))
	return w.loadRevisions(ctx, baseFiles, paths)
}

func (w *Workspace) loadRevisions(
	ctx context.Context,
	baseFiles fs.FS,
	paths []string,
) (base, head compare.Revision, err error) {
	head.Snapshot, err = w.load(ctx, paths)
	if err != nil {
		return base, head, err
	}
	head.Options, err = w.lintOptions(ctx, head.Snapshot)
	if err != nil {
		return base, head, err
	}

	location := head.Snapshot.Location
	head.CRDs = w.crds
	head.Assembler = assembler{}
	head.Checkout = sync.OnceValue(func() remote.Checkout { return w.newRepositoryResolver(location).Own })

	base, err = w.loadBase(ctx, baseFiles, location, paths)
	if err != nil {
		return base, head, fmt.Errorf("--base: %w", err)
	}
	return base, head, nil
}

// openBase opens --base as a Git revision, a directory or a file. If "production" is both a branch and a path of the
// repository, the branch wins.
func (w *Workspace) openBase(ctx context.Context, paths []string) (fs.FS, error) {
	location := repo.Find(paths, w.WorkingDir, w.DirFS)
	_, inRepository := location.Inside(w.Base)
	isDirectory := w.isDir(w.Base)
	isFile := w.isBaseFile()
	exists := isDirectory || isFile

	mayBeRevision := w.Base != "-" && (inRepository || !exists)
	if mayBeRevision && w.MergeBase != nil && w.isGitCheckout(location.Root) {
		revision, err := w.MergeBase(ctx, location.Root, w.Base, w.openRoot(location.Root))
		if err == nil {
			return revision, nil
		}
		if !exists {
			return nil, err
		}
	}

	switch {
	case isFile:
		return w.openBaseFile(paths)
	case isDirectory:
		return w.openBaseDirectory(location, paths)
	default:
		return nil, fmt.Errorf("%q is not a file or directory, and %q is not in a Git repository", w.Base, paths[0])
	}
}

// openBaseDirectory handles "--base old new", in which each directory is the root of a repository.
func (w *Workspace) openBaseDirectory(location repo.Location, paths []string) (fs.FS, error) {
	if len(paths) != 1 || !w.isDir(paths[0]) {
		return nil, fmt.Errorf("%q is a directory, so name exactly one other: "+
			"the root of the changed repository", w.Base)
	}

	// Hidden folders are not checked, so the base may be one of them.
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

func (w *Workspace) isGitCheckout(dir string) bool {
	_, err := fs.Stat(w.DirFS(dir), ".git")
	return err == nil
}

// loadBase loads the paths from an earlier revision. A path that this revision does not have is left out.
func (w *Workspace) loadBase(
	ctx context.Context,
	files fs.FS,
	location repo.Location,
	paths []string,
) (compare.Revision, error) {
	base := w.forBase(files, location)
	paths = slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		_, exists := findInRevision(files, location, path)
		return !exists
	})

	repoOptions := base.repoOptions(ctx, paths)
	switch files.(type) {
	case Revision: // A commit has no ignored files.
	case *replacedFile:
		repoOptions.Ignored = w.ignoredByGit(location)
	default:
		repoOptions.Ignored = w.ignoredByGit(repo.Location{Root: w.absolute(w.Base)})
	}

	snapshot, err := repo.Load(ctx, files, paths, repoOptions)
	if err != nil {
		return compare.Revision{}, err
	}
	snapshot, err = base.followRendered(ctx, snapshot)
	if err != nil {
		return compare.Revision{}, err
	}
	options, err := base.lintOptions(ctx, snapshot)
	if err != nil {
		return compare.Revision{}, err
	}

	revision := compare.Revision{Snapshot: snapshot, Options: options, Assembler: assembler{}}
	if commit, tracksChanges := files.(interface{ Unchanged(name string) bool }); tracksChanges {
		revision.Unchanged = commit.Unchanged
	}
	if replaced, isFile := files.(*replacedFile); isFile {
		revision.OnlyDiffersIn = replaced.name
	}
	return revision, nil
}

// forBase returns a silent copy of the workspace for an earlier revision. If the directory of charts is part of that
// revision, the copy uses the charts as they were then.
func (w *Workspace) forBase(files fs.FS, location repo.Location) *Workspace {
	base := *w
	base.Logf = discardLog
	base.rootDir = location.Root
	base.config = w.config.At(files, location)

	if name, exists := findInRevision(files, location, w.chartsDir()); exists {
		charts, _ := fs.Sub(files, name) // The name is valid, since it exists.

		chartReader := base
		chartReader.DirFS = func(string) fs.FS { return charts }
		chartReader.Root = nil

		base.Catalogue = sync.OnceValues(chartReader.openCharts)
		base.checkers = nil // The existing checkers use the charts of the work tree.
	}
	return &base
}

// findInRevision converts a path of the command line into a name in the repository, and looks for it in a revision.
func findInRevision(files fs.FS, location repo.Location, path string) (name string, exists bool) {
	name, inside := location.Inside(path)
	_, err := fs.Stat(files, name)
	return name, inside && err == nil
}
