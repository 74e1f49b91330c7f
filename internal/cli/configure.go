package cli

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
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// configured is what the configuration file and the paths of the command line add to a run.
type configured struct {
	configFile string
	config     *config.Config
	// loaded are the names in the repository that are read, and focus those whose users are checked; nil for all.
	loaded, focus []string
	shard         shardFlag
}

// configure reads the configuration of the repository that the paths lie in, once.
func (c *command) configure(paths []string) (err error) {
	if c.config != nil {
		return nil
	}
	at := c.locate(paths)
	files := c.openRoot(at.Root)
	if c.configFile == "" {
		c.config, err = config.Find(files, at, cmp.Or(paths...))
	} else {
		dir, inside := at.Inside(filepath.Dir(c.configFile))
		if !inside || filepath.Base(c.configFile) != config.FileName {
			dir = "."
		}
		c.config, err = config.Read(c.DirFS(filepath.Dir(c.configFile)), filepath.Base(c.configFile), c.configFile, files, dir)
	}
	if err != nil {
		return err
	}
	c.checkouts = c.config.Checkouts()
	for _, url := range slices.Sorted(maps.Keys(c.checkouts)) {
		if c.checkouts[url], err = c.checkout(files, at, c.checkouts[url]); err != nil {
			return fmt.Errorf("the configured checkout of %s: %w", url, err)
		}
	}
	return nil
}

// checkout returns the directory of a mapped repository. The checked repository must not open just any folder of the machine.
func (c *command) checkout(files fs.FS, at repo.Location, name string) (string, error) {
	dir := name
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(at.Root, dir)
	}
	if _, err := fs.Stat(c.DirFS(dir), "."); err != nil {
		return "", fmt.Errorf("%q is not a directory; clone the repository there", name)
	}
	if c.configFile == "" && !isPlainFolder(files, name) && remote.Describe(dir, nil, c.DirFS).Dir == "" {
		return "", fmt.Errorf("%q is not a Git checkout; to read another folder outside the repository, name the configuration with --config", name)
	}
	return dir, nil
}

// isPlainFolder reports whether a name leads to a folder through no link and not through .git.
func isPlainFolder(files fs.FS, name string) bool {
	info, err := fs.Lstat(files, name)
	return err == nil && info.IsDir() && !strings.EqualFold(path.Base(name), ".git") && (name == "." || isPlainFolder(files, path.Dir(name)))
}

// withUsers returns the paths to load so that named files are checked through what uses them.
func (c *command) withUsers(paths []string) ([]string, error) {
	if err := c.configure(paths); err != nil {
		return nil, err
	}
	at := c.locate(paths)
	paths, c.focus = c.config.Inputs(c.openRoot(at.Root), at, paths)
	return paths, nil
}

// loadWithUsers loads the paths and, if they need it, the repository around them with the selection of their users.
func (c *command) loadWithUsers(ctx context.Context, paths []string) (*repo.Snapshot, lint.Selection, error) {
	wider, err := c.withUsers(paths)
	if err != nil {
		return nil, nil, err
	}
	snapshot, err := c.load(ctx, wider)
	if err != nil || c.focus == nil {
		return snapshot, nil, err
	}
	selection := lint.Focus(snapshot, c.focus)
	if selection == nil {
		snapshot, err = c.load(ctx, paths)
	}
	return snapshot, selection, err
}

// applyConfig applies severities and ignores. Only a complete run can tell that an ignore is unused.
func (c *command) applyConfig(result *lint.Result, snapshot *repo.Snapshot, complete bool) {
	scope := config.Scope{NotRun: []finding.Code{
		finding.UpdateRefused, finding.DataLoss, finding.ValueDropped, finding.DefaultChanged, finding.CRDNotUpgraded, finding.ChartDowngrade, finding.NotCompared,
	}}
	if len(c.policies) == 0 {
		scope.NotRun = append(scope.NotRun, finding.PolicyViolated, finding.PolicyUndecided)
	}
	if complete && !c.noRender && c.shard.Count <= 1 {
		if scope.Paths = c.loaded; c.focus != nil {
			scope.Paths = c.focus
		}
	}
	c.config.Apply(result, snapshot, scope)
}

// shardFlag is the value of --shard.
type shardFlag lint.Shard

func (*shardFlag) Type() string   { return "I/N" }
func (*shardFlag) String() string { return "" }

func (s *shardFlag) Set(text string) error {
	const maxShards = 1000
	_, err := fmt.Sscanf(text+"\n", "%d/%d\n", &s.Index, &s.Count)
	if err != nil || s.Index < 1 || s.Index > s.Count || s.Count > maxShards {
		return fmt.Errorf("use I/N with 1 <= I <= N <= %d, such as 2/4", maxShards)
	}
	return nil
}
