package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Revision holds the files of a Git commit. Close reports whether any could not be read.
type Revision interface {
	fs.FS
	io.Closer
}

// baseOptions say what a change is compared with.
type baseOptions struct {
	base string
	// rootDir replaces the root of the repository when the base is a directory.
	rootDir string
}

func (o *options) addBaseFlag(cmd *cobra.Command) {
	cmd.Flags().Func("base", "`REV|DIR` to compare with: the merge base of a Git revision, or another copy of the repository", func(base string) error {
		if o.base = base; base == "" { // An unset variable must not turn the comparison off.
			return errors.New("name a revision or a directory")
		}
		return nil
	})
}

// lintChange returns the findings that are new since --base.
func (c *command) lintChange(ctx context.Context, paths []string) (result *lint.Result, err error) {
	err = c.withComparison(ctx, paths, func(comparison *compare.Comparison) error {
		result = comparison.Result
		return nil
	})
	return result, err
}

// withComparison compares the paths with --base. The base can be read until the function returns.
func (c *command) withComparison(ctx context.Context, paths []string, use func(*compare.Comparison) error) (err error) {
	if c.noRender || slices.Contains(paths, "-") {
		return errors.New("--base cannot be combined with --no-render or standard input")
	}
	files, err := c.openBase(ctx, paths)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	if revision, ok := files.(Revision); ok {
		defer func() { err = errors.Join(err, revision.Close()) }()
	}
	if paths, err = c.withUsers(paths); err != nil { // Only what changed is checked, so no focus is needed.
		return err
	}
	var head compare.Revision
	if head.Snapshot, err = c.load(ctx, paths); err != nil {
		return err
	}
	if head.Options, err = c.lintOptions(ctx, head.Snapshot); err != nil {
		return err
	}
	head.CRDs = c.crds
	base, err := c.loadBase(ctx, files, head.Snapshot.Location, paths)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	comparison, err := compare.Run(ctx, base, head)
	if err != nil {
		return err
	}
	c.applyConfig(comparison.Result, head.Snapshot, false)
	return use(comparison)
}

// openBase prefers a revision to a folder of the repository with the same name, such as "production".
func (c *command) openBase(ctx context.Context, paths []string) (fs.FS, error) {
	location := repo.Find(paths, c.WorkingDir, c.DirFS)
	_, inside := location.Inside(c.base)
	err := fmt.Errorf("%q is not a directory, and %q is not in a Git repository", c.base, paths[0])
	if _, noGit := fs.Stat(c.DirFS(location.Root), ".git"); noGit == nil && c.MergeBase != nil && (inside || !c.isDir(c.base)) {
		var revision Revision
		if revision, err = c.MergeBase(ctx, location.Root, c.base, c.openRoot(location.Root)); err == nil {
			return revision, nil
		}
	}
	if !c.isDir(c.base) {
		return nil, err
	}
	if len(paths) != 1 || !c.isDir(paths[0]) {
		return nil, fmt.Errorf("%q is a directory, so name exactly one other: the root of the changed repository", c.base)
	}
	if location.Root = filepath.Clean(paths[0]); !filepath.IsAbs(location.Root) {
		location.Root = filepath.Join(c.WorkingDir, location.Root)
	}
	if name, inside := location.Inside(c.base); inside && !strings.HasPrefix(name, ".") {
		return nil, fmt.Errorf("the directory %q would be checked as part of %q; move it out", c.base, paths[0])
	}
	c.rootDir = location.Root
	return c.openRoot(c.base), nil
}

func (c *command) isDir(name string) bool {
	info, err := fs.Stat(c.DirFS(name), ".")
	return err == nil && info.IsDir()
}

// loadBase reads those of the paths that the base has, with its own directory of charts if it has one.
func (c *command) loadBase(ctx context.Context, files fs.FS, location repo.Location, paths []string) (out compare.Revision, err error) {
	inBase := func(p string) (string, bool) {
		name, inside := location.Inside(p)
		_, err := fs.Stat(files, name)
		return name, inside && err == nil
	}
	base := *c
	base.Stderr = io.Discard
	if name, ok := inBase(cmp.Or(c.charts, c.env(envCharts, defaultCharts))); ok {
		charts, _ := fs.Sub(files, name) // The name is valid, since it exists.
		reader := base
		reader.DirFS, reader.Root = func(string) fs.FS { return charts }, nil
		base.catalogue, base.wired = sync.OnceValues(reader.openCharts), nil
	}
	base.rootDir, base.config = location.Root, c.config.At(files, location)
	out.Snapshot, err = base.loadFrom(ctx, files, slices.DeleteFunc(slices.Clone(paths), func(p string) bool {
		_, ok := inBase(p)
		return !ok
	}))
	if err == nil {
		out.Options, err = base.lintOptions(ctx, out.Snapshot)
	}
	return out, err
}
