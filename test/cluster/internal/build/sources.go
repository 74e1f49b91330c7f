package build

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/pins"
)

// Set is the programs of one version of Kubernetes, with the folder that holds them.
type Set struct {
	Versions pins.Versions
	Cache    folders.Cache
	Targets  []Target
}

// kubernetes returns the targets that need not be built. The others, etcd and kwok, always are.
func (s Set) kubernetes() []Target {
	return slices.DeleteFunc(slices.Clone(s.Targets), func(t Target) bool { return !t.Kubernetes })
}

// Choices are the sets of programs that the caller can use.
type Choices struct {
	// Named has the programs in NamedFolder, which the user provides. It is nil if there are none.
	Named       *Set
	NamedFolder string
	// Pinned can be downloaded or built.
	Pinned Set
	// Conda can be installed from conda-forge. It is nil if only the pinned version will do.
	Conda *Set
	// SkipDownloads and SkipConda leave out a source. Programs that the cache has from it are still used.
	SkipDownloads bool
	SkipConda     bool
}

// Cached returns the first set whose Kubernetes is in the cache. Otherwise it returns the pinned set and false.
func (c Choices) Cached() (Set, bool) {
	if Has(c.Pinned.Cache, c.Pinned.kubernetes()) {
		return c.Pinned, true
	}
	if c.Conda != nil && Has(c.Conda.Cache, c.Conda.kubernetes()) {
		return *c.Conda, true
	}
	return c.Pinned, false
}

// Obtain returns a set whose programs are all in its cache. Kubernetes comes from the first source that has it: the
// user's folder, the cache, the official downloads, conda-forge, a build. Progress goes to out.
func (c Choices) Obtain(ctx context.Context, out io.Writer) (Set, error) {
	set, _, err := c.Fetch(ctx, out)
	if err != nil {
		return set, err
	}
	if !Has(set.Cache, set.kubernetes()) {
		_, _ = fmt.Fprintf(
			out,
			"building Kubernetes %s from its Go modules, which takes about ten minutes on two cores\n",
			set.Versions.Kubernetes,
		)
	}
	return set, Ensure(ctx, out, set.Cache, set.Targets)
}

// Fetch is the part of Obtain that compiles nothing. It returns the set to use, and where its Kubernetes comes from.
func (c Choices) Fetch(ctx context.Context, out io.Writer) (Set, string, error) {
	if c.Named != nil {
		return *c.Named, c.NamedFolder, linkNamed(c.NamedFolder, c.Named.Cache, c.Named.Targets)
	}
	if set, cached := c.Cached(); cached {
		return set, "the cache", nil
	}
	const downloads, conda = "the official downloads", "conda-forge"
	if !c.SkipDownloads && c.Pinned.fetchFrom(ctx, out, downloads, download) {
		return c.Pinned, downloads, nil
	}
	if !c.SkipConda && c.Conda != nil && c.Conda.fetchFrom(ctx, out, conda, installFromConda) {
		return *c.Conda, conda, nil
	}
	return c.Pinned, "a build, which takes about ten more minutes on two cores", nil
}

// DownloadModules downloads the Go modules of the programs that have to be built.
func (s Set) DownloadModules(ctx context.Context) error {
	for _, t := range missing(s.Cache, s.Targets) {
		// Unlike "go mod download", this leaves out the modules that only the other programs of the same go.mod need.
		cmd := exec.CommandContext(ctx, "go", "list", "-mod=readonly", "-deps", t.Package)
		cmd.Dir = t.Module
		cmd.Env = environment(os.Environ())
		var problems strings.Builder
		cmd.Stderr = &problems
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("download the Go modules of %s: %w\n%s", t.Name, err, &problems)
		}
	}
	return nil
}

// source puts targets into a cache.
type source func(context.Context, folders.Cache, []Target) error

// fetchFrom reports whether the source gave the programs of Kubernetes. A failure is only printed, because another
// source follows.
func (s Set) fetchFrom(ctx context.Context, out io.Writer, name string, get source) bool {
	_, _ = fmt.Fprintf(
		out,
		"getting Kubernetes %s from %s, which usually takes under a minute ...\n",
		s.Versions.Kubernetes,
		name,
	)
	start := time.Now()
	lock, err := lockCache(ctx, out, s.Cache)
	if err == nil {
		defer lock.Release()
		// Another process may have fetched them while this one waited for the lock.
		if absent := missing(s.Cache, s.kubernetes()); len(absent) > 0 {
			err = get(ctx, s.Cache, absent)
		}
	}
	if err != nil {
		_, _ = fmt.Fprintf(out, "  not available: %v\n", err)
		return false
	}
	_, _ = fmt.Fprintf(out, "  done in %s\n", time.Since(start).Round(time.Second))
	return true
}
