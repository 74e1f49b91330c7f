package workspace

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxHistory is how many commits before the base are tried.
const maxHistory = 20

// shortCommit is how many digits of a commit a message shows.
const shortCommit = 8

// history reads the first parents of the base.
type history struct {
	w *Workspace
	// base is nil for a directory.
	base     Revision
	location repo.Location
	paths    []string
	opened   []Revision
}

// revisions ends at the first commit that cannot be read whole, as in a shallow clone.
func (h *history) revisions(ctx context.Context) iter.Seq2[string, compare.Revision] {
	return func(yield func(string, compare.Revision) bool) {
		if h.base == nil || len(h.base.Gaps()) > 0 || usesFilter(h.base) {
			return
		}
		for back := 1; back <= maxHistory; back++ {
			name, revision, ok := h.load(ctx, fmt.Sprintf("%s~%d", h.base.ID(), back))
			if !ok || !yield(name, revision) {
				return
			}
		}
	}
}

// load returns a commit with its short name, or false if it cannot be read whole.
func (h *history) load(ctx context.Context, commit string) (string, compare.Revision, bool) {
	files, err := h.w.MergeBase(ctx, h.location.Root, commit, h.w.openRoot(h.location.Root))
	if err != nil {
		return "", compare.Revision{}, false
	}
	h.opened = append(h.opened, files)
	revision, err := h.w.loadBase(ctx, files, h.location, h.paths)
	return files.ID()[:shortCommit], revision, err == nil && len(files.Gaps()) == 0
}

// charts asks Git only about the folders that it is called with, and loads a commit only on request.
func (h *history) charts(ctx context.Context) compare.ChartHistory {
	var found memo.Map[string, []compare.Commit]
	return func(folder string) []compare.Commit {
		return found.Get(folder, func() []compare.Commit { return h.unbumpedEdits(ctx, folder) })
	}
}

func (h *history) unbumpedEdits(ctx context.Context, folder string) []compare.Commit {
	if h.base == nil {
		return nil
	}

	const chartFile = "Chart.yaml"
	current, _ := fs.ReadFile(h.base, path.Join(folder, chartFile)) // The base has loaded the chart.
	var out []compare.Commit
	for commit, text := range h.base.BeforeEdits(ctx, folder, chartFile) {
		if len(out) == maxHistory || chartVersion(text) != chartVersion(current) {
			break
		}
		out = append(out, compare.Commit{
			Name: commit[:shortCommit],
			Load: sync.OnceValues(func() (compare.Revision, bool) {
				_, revision, ok := h.load(ctx, commit)
				return revision, ok
			}),
		})
	}

	return out
}

// chartVersion is empty for a Chart.yaml that cannot be read.
func chartVersion(text []byte) string {
	metadata, _ := values.Decode(text)
	if metadata["version"] == nil {
		return ""
	}
	return fmt.Sprint(metadata["version"]) // 1.0 is a number.
}

func (h *history) close() (err error) {
	for _, files := range h.opened {
		err = errors.Join(err, files.Close())
	}
	return err
}

var filterAttribute = regexp.MustCompile(`\sfilter=\S`)

// usesFilter reports whether a Git filter such as git-crypt is set up. A commit may then fail here,
// and still have been deployed.
func usesFilter(files fs.FS) (found bool) {
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		if path.Base(name) == ".gitattributes" {
			text, _ := fs.ReadFile(files, name) // Close reports a file that cannot be read.
			found = found || filterAttribute.MatchString(strings.ReplaceAll(string(text), "filter=lfs", ""))
		}
		return nil
	})
	return found
}
