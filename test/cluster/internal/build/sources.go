package build

import (
	"context"
	"fmt"
	"io"
	"slices"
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
	// Pinned can be downloaded or built.
	Pinned Set
	// Conda can be installed from conda-forge. It is nil if only the pinned version will do.
	Conda *Set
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

// Obtain returns a set whose programs are all in its cache. Kubernetes comes from the first source that has it: the cache,
// the official downloads, conda-forge, a build. Progress goes to out.
func (c Choices) Obtain(ctx context.Context, out io.Writer) (Set, error) {
	set, cached := c.Cached()
	if !cached {
		set = c.fetch(ctx, out)
	}
	return set, Ensure(ctx, out, set.Cache, set.Targets)
}

// fetch returns the set whose Kubernetes could be had without a build, or else the pinned one.
func (c Choices) fetch(ctx context.Context, out io.Writer) Set {
	if c.Pinned.fetchFrom(ctx, out, "the official downloads", download) {
		return c.Pinned
	}
	if c.Conda != nil && c.Conda.fetchFrom(ctx, out, "conda-forge", installFromConda) {
		return *c.Conda
	}
	_, _ = fmt.Fprintf(out, "Kubernetes %s is built from its Go modules, which takes about ten minutes on two cores\n", c.Pinned.Versions.Kubernetes)
	return c.Pinned
}

// source puts targets into a cache.
type source func(context.Context, folders.Cache, []Target) error

// fetchFrom reports whether the source gave the programs of Kubernetes. A failure is only printed, because another source follows.
func (s Set) fetchFrom(ctx context.Context, out io.Writer, name string, get source) bool {
	_, _ = fmt.Fprintf(out, "getting Kubernetes %s from %s, which usually takes under a minute ...\n", s.Versions.Kubernetes, name)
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
