// Package clone reads pinned revisions of checkouts, and fetches those of other repositories into a cache.
//
// A URL and a ref come from the repository that is being checked. So only HTTPS and SSH are allowed, and nothing is checked out: no
// hook, filter or submodule of the fetched repository runs.
package clone

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Options say where clones are kept and what may be fetched.
type Options struct {
	// Folder is the cache. Without one nothing is fetched.
	Folder string
	// Pull allows downloads; PlainHTTP also those without TLS.
	Pull, PlainHTTP bool
	// Logf reports that a cached revision is used because its server failed. It may be nil.
	Logf func(format string, args ...any)
}

// Cache implements remote.Git with the git program and the user's credentials.
type Cache struct {
	ctx     context.Context //nolint:containedctx // the files are read lazily, until the run that the cache is made for ends
	options Options
	// listed holds the refs of each URL, so that an unreachable repository is tried once.
	listed sync.Map
	// warned holds the warnings that were logged, since both revisions of a comparison ask for the same refs.
	warned sync.Map
}

// New returns a cache whose files can be read until the context ends.
func New(ctx context.Context, options Options) *Cache { return &Cache{ctx: ctx, options: options} }

// Revision reads a ref of the checkout at dir.
func (c *Cache) Revision(dir, ref string) (fs.FS, error) {
	// The controller sees the remote's branch, not a local one of the same name.
	for _, name := range []string{"refs/remotes/origin/" + strings.TrimPrefix(ref, remote.BranchPrefix), ref} {
		if commit, err := gitfs.Resolve(c.ctx, dir, name); err == nil {
			return c.open(dir, commit)
		}
	}

	tags, err := gitfs.Tags(c.ctx, dir)
	if err != nil {
		return nil, err
	}
	if tag := remote.NewestTag(tags, ref); tag != "" {
		return c.open(dir, "refs/tags/"+tag)
	}

	return nil, remote.ErrNotCloned
}

// Clone reads a ref of a repository. Every commit is a bare repository of its own that appears by
// one rename, so concurrent and killed runs leave nothing half written.
func (c *Cache) Clone(url, ref string) (files fs.FS, stale bool, err error) {
	if c.options.Folder == "" {
		return nil, false, errors.New("cannot be fetched: there is no cache directory; set XDG_CACHE_HOME")
	}

	folder := filepath.Join(c.options.Folder, digest(remote.Key(url)))
	pointer := filepath.Join(folder, "ref-"+digest(ref))
	last, _ := os.ReadFile(pointer) // A missing pointer is a cache miss.
	if id := string(last); remote.IsCommit(id) && (!c.options.Pull || id == ref) {
		if files, err := c.open(filepath.Join(folder, id), id); err == nil {
			return files, id != ref, nil
		}
	}
	if !c.options.Pull {
		return nil, false, remote.ErrNotCloned
	}

	id, err := c.resolve(url, ref)
	if errors.Is(err, remote.ErrNoRevision) {
		return nil, false, err
	}
	if cachedID := string(last); err != nil && remote.IsCommit(cachedID) {
		cached, cacheErr := c.open(filepath.Join(folder, cachedID), cachedID)
		if cacheErr == nil {
			c.warnOfCache(url, ref, err)
			return cached, true, nil
		}
	}
	if err == nil {
		files, err = c.fetched(url, id, folder)
	}
	if err == nil {
		err = writeRefFile(pointer, id)
	}
	if err != nil {
		return nil, false, fmt.Errorf("cannot be fetched: %w", err)
	}
	if string(last) != id {
		prune(folder, pointer, string(last))
	}

	return files, false, nil
}

func (c *Cache) warnOfCache(url, ref string, cause error) {
	revision := fmt.Sprintf("%q of %s", cmp.Or(ref, "HEAD"), remote.Key(url))

	_, repeated := c.warned.LoadOrStore(revision, true)
	if !repeated && c.options.Logf != nil {
		c.options.Logf("warning: using cached revision %s: %v", revision, cause)
	}
}

// prune removes the commits of a repository that no ref points to. The previous one and those
// fetched within a day stay, since another run may be reading them.
func prune(folder, pointer, previous string) {
	newest, err := os.Stat(pointer)
	entries, _ := os.ReadDir(folder)
	used := map[string]bool{previous: true}
	for _, entry := range entries {
		id, _ := os.ReadFile(filepath.Join(folder, entry.Name()))
		used[string(id)] = true
	}
	for _, entry := range entries {
		info, gone := entry.Info()
		if err == nil && gone == nil && info.IsDir() && !used[info.Name()] &&
			newest.ModTime().Sub(info.ModTime()) > 24*time.Hour {
			_ = os.RemoveAll(filepath.Join(folder, info.Name()))
		}
	}
}

func (c *Cache) fetched(url, id, folder string) (fs.FS, error) {
	dir := filepath.Join(folder, id)
	if _, err := os.Stat(dir); err == nil {
		if files, err := c.open(dir, id); err == nil {
			return files, nil
		}
		_ = os.RemoveAll(dir) // If a corrupt entry stays, opening it below reports that.
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, fmt.Errorf("create the cache: %w", err)
	}

	temporary, err := os.MkdirTemp(folder, "partial-")
	if err != nil {
		return nil, fmt.Errorf("create the cache: %w", err)
	}

	defer func() { _ = os.RemoveAll(temporary) }()
	if err := c.fetch(url, id, temporary); err != nil {
		return nil, err
	}

	_ = os.Rename(temporary, dir) // It fails if another run was faster.
	return c.open(dir, id)
}

func (c *Cache) open(dir, revision string) (fs.FS, error) {
	files, err := gitfs.Open(c.ctx, dir, revision)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(c.ctx, func() { _ = files.Close() })
	return files, nil
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

// writeRefFile records the commit of a ref. It replaces the file in one step, so that no other run finds it empty.
func writeRefFile(file, commit string) error {
	temporary, err := os.CreateTemp(filepath.Dir(file), "partial-")
	if err != nil {
		return fmt.Errorf("create the ref file: %w", err)
	}
	defer func() { _ = os.Remove(temporary.Name()) }() // After the rename, there is nothing to remove.

	_, writeErr := temporary.WriteString(commit)
	if err := errors.Join(writeErr, temporary.Close()); err != nil {
		return fmt.Errorf("write the ref file: %w", err)
	}
	if err := os.Rename(temporary.Name(), file); err != nil {
		return fmt.Errorf("replace the ref file: %w", err)
	}
	return nil
}
