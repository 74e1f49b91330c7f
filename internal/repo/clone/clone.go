// Package clone reads pinned revisions of local checkouts, and fetches revisions of other repositories into a cache.
//
// URLs and refs come from the repository that is being checked, and are not trusted. By default only HTTPS and SSH
// are allowed. Nothing is checked out, so no hook, filter or submodule of a fetched repository runs.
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

const (
	// pruneGracePeriod is how long a fetched commit is kept without a ref, because another run may be reading it.
	pruneGracePeriod = 24 * time.Hour
	// temporaryPrefix starts the name of a file or folder that is still being written.
	temporaryPrefix = "partial-"
	// hashedNameBytes is how much of a SHA-256 hash is used as a file name.
	hashedNameBytes = 16
)

// Options configure where clones are kept and whether they may be downloaded.
type Options struct {
	// Folder is the cache directory. If it is empty, nothing is fetched.
	Folder string
	// Pull allows downloads.
	Pull bool
	// PlainHTTP allows those downloads to use HTTP without TLS.
	PlainHTTP bool
	// Logf reports that a cached revision is used because its server failed. It may be nil.
	Logf func(format string, args ...any)
}

// Cache implements remote.Git with the git program and the user's credentials. Its directory has this layout:
//
//	<hash of repository>/<commit>/          a bare repository with that commit
//	<hash of repository>/ref-<hash of ref>  a ref file, with the commit that the ref last pointed to
//
// Each entry appears through a single rename, so concurrent or killed runs leave no entry half written.
type Cache struct {
	ctx     context.Context //nolint:containedctx // The files are read lazily, until the run ends.
	options Options
	// refListings caches the result of "git ls-remote" by URL, so that an unreachable server is tried only once.
	refListings sync.Map
	// warned is the set of revisions with a logged warning. Both sides of a comparison ask for the same revisions.
	warned sync.Map
}

// New returns a cache whose files can be read until the context ends.
func New(ctx context.Context, options Options) *Cache {
	return &Cache{ctx: ctx, options: options}
}

// Revision reads a branch, tag, commit or version range from the history of the checkout at dir.
func (c *Cache) Revision(dir, ref string) (fs.FS, error) {
	// The controller sees the branch on the server, so prefer that to a local branch of the same name.
	remoteBranch := "refs/remotes/origin/" + strings.TrimPrefix(ref, remote.BranchPrefix)
	for _, name := range []string{remoteBranch, ref} {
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

// Clone reads a ref of a remote repository. It falls back to the cache if downloads are off or the server cannot
// list its refs. The files are stale if the ref may have moved since they were cached.
func (c *Cache) Clone(url, ref string) (files fs.FS, stale bool, err error) {
	if c.options.Folder == "" {
		return nil, false, errors.New("cannot be fetched: there is no cache directory; set XDG_CACHE_HOME")
	}

	cached := c.readCachedRef(url, ref)

	// A commit hash cannot move, so there is no need to ask the server about it.
	isPinned := cached.commit == ref
	if isPinned || !c.options.Pull {
		if files, found := c.openCached(cached); found {
			return files, !isPinned, nil
		}
	}
	if !c.options.Pull {
		return nil, false, remote.ErrNotCloned
	}

	commit, err := c.resolveRef(url, ref)
	if errors.Is(err, remote.ErrNoRevision) {
		return nil, false, err
	}
	if err != nil {
		if files, found := c.openCached(cached); found {
			c.warnAboutStaleRevision(url, ref, err)
			return files, true, nil
		}

		return nil, false, fmt.Errorf("cannot be fetched: %w", err)
	}

	files, err = c.updateRef(url, commit, cached)
	if err != nil {
		return nil, false, fmt.Errorf("cannot be fetched: %w", err)
	}

	return files, false, nil
}

// cachedRef is the state of one ref in the cache before a pull.
type cachedRef struct {
	// repoDir holds the commits and ref files of the repository.
	repoDir string
	// file is the path of the ref file.
	file string
	// commit is the content of the ref file, or "" if the ref was never fetched.
	commit string
}

func (c *Cache) readCachedRef(url, ref string) cachedRef {
	repoDir := filepath.Join(c.options.Folder, hashedName(remote.Key(url)))
	file := filepath.Join(repoDir, "ref-"+hashedName(ref))
	commit, _ := os.ReadFile(file) // An unreadable ref file is a cache miss.

	return cachedRef{repoDir: repoDir, file: file, commit: string(commit)}
}

// openCached opens the commit that a ref last pointed to. It returns false if that commit is missing or corrupt.
func (c *Cache) openCached(ref cachedRef) (fs.FS, bool) {
	if !remote.IsCommit(ref.commit) {
		return nil, false
	}

	files, err := c.open(filepath.Join(ref.repoDir, ref.commit), ref.commit)

	return files, err == nil
}

// updateRef points a cached ref at a commit, and returns the files of that commit.
func (c *Cache) updateRef(url, commit string, ref cachedRef) (fs.FS, error) {
	files, err := c.openOrFetch(url, commit, ref.repoDir)
	if err != nil {
		return nil, err
	}
	if err := writeRefFile(ref.file, commit); err != nil {
		return nil, err
	}

	if commit != ref.commit {
		pruneCommits(ref)
	}

	return files, nil
}

// openOrFetch opens a commit in the cache, after fetching it if it is missing or corrupt.
func (c *Cache) openOrFetch(url, commit, repoDir string) (fs.FS, error) {
	commitDir := filepath.Join(repoDir, commit)
	if _, err := os.Stat(commitDir); err == nil {
		if files, err := c.open(commitDir, commit); err == nil {
			return files, nil
		}
		_ = os.RemoveAll(commitDir) // If the corrupt entry stays, opening it again below reports the error.
	}

	if err := os.MkdirAll(repoDir, 0o700); err != nil {
		return nil, fmt.Errorf("create the cache: %w", err)
	}

	temporary, err := os.MkdirTemp(repoDir, temporaryPrefix)
	if err != nil {
		return nil, fmt.Errorf("create the cache: %w", err)
	}
	defer func() { _ = os.RemoveAll(temporary) }()

	if err := c.fetchCommit(url, commit, temporary); err != nil {
		return nil, err
	}
	_ = os.Rename(temporary, commitDir) // This fails if another run has fetched the same commit first.

	return c.open(commitDir, commit)
}

// open opens a revision of the repository at dir, and closes it when the cache's context ends.
func (c *Cache) open(dir, revision string) (fs.FS, error) {
	files, err := gitfs.Open(c.ctx, dir, revision)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(c.ctx, func() { _ = files.Close() })

	return files, nil
}

func (c *Cache) warnAboutStaleRevision(url, ref string, cause error) {
	revision := fmt.Sprintf("%q of %s", cmp.Or(ref, "HEAD"), remote.Key(url))

	_, alreadyWarned := c.warned.LoadOrStore(revision, true)
	if !alreadyWarned && c.options.Logf != nil {
		c.options.Logf("warning: using cached revision %s: %v", revision, cause)
	}
}

// writeRefFile records the commit of a ref. It replaces the file in one step, so that no other run finds it empty.
func writeRefFile(file, commit string) error {
	temporary, err := os.CreateTemp(filepath.Dir(file), temporaryPrefix)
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

// pruneCommits removes the old commits of a repository that no ref file points to, after a ref has moved.
// It only frees disk space, so it ignores errors.
func pruneCommits(moved cachedRef) {
	// The ref file was just written, so it has the current time of the file system.
	refInfo, err := os.Stat(moved.file)
	if err != nil {
		return
	}
	cutoff := refInfo.ModTime().Add(-pruneGracePeriod)

	// Another run may still be reading the previous commit of the ref.
	inUse := map[string]bool{moved.commit: true}
	entries, _ := os.ReadDir(moved.repoDir)
	for _, entry := range entries {
		if commit, err := os.ReadFile(filepath.Join(moved.repoDir, entry.Name())); err == nil {
			inUse[string(commit)] = true
		}
	}

	for _, entry := range entries {
		if !entry.IsDir() || inUse[entry.Name()] {
			continue
		}
		if info, err := entry.Info(); err == nil && info.ModTime().Before(cutoff) {
			_ = os.RemoveAll(filepath.Join(moved.repoDir, entry.Name()))
		}
	}
}

// hashedName turns an untrusted text into a safe file name.
func hashedName(text string) string {
	sum := sha256.Sum256([]byte(text))

	return hex.EncodeToString(sum[:hashedNameBytes])
}
