// Package repo reads a repository into documents: its files, and what its Kustomize overlays and
// Flux Kustomizations build. It knows files and positions, not charts.
package repo

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Options are what Load cannot read from the files.
type Options struct {
	Location
	// Fetch downloads a remote resource of a kustomization; nil leaves those out.
	Fetch func(url string) ([]byte, error)
	// Repositories finds other repositories and revisions. The files of its own checkout are
	// replaced by those given to Load.
	Repositories *remote.Resolver
	// Clusters are those that the user declared.
	Clusters []build.Cluster
	// ArgoCD is what the user declared about it.
	ArgoCD argoinstall.Settings
	// Exclude names the paths of the repository that are not checked by themselves; nil excludes none.
	Exclude func(name string) bool
	// Ignored are the files and folders of the work tree that are not part of the repository.
	Ignored []string
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Outside opens a directory of the machine, for named files and for folders outside the
	// repository. If it is nil, only the repository is read.
	Outside func(dir string) fs.FS
	// Cache may be nil.
	Cache *build.Cache
	// Logf reports skipped files; nil discards that.
	Logf func(format string, args ...any)

	rendered []build.Rendered
	// formerRoots are those that the base revision has and this one no longer shows.
	formerRoots []*build.Resource
	charts      []*build.Chart
	// kustomize57 are the overlays that are built with that version, although the files do not say so.
	kustomize57 []string
}

// Snapshot is what some paths of a repository hold. It is safe for concurrent reads.
type Snapshot struct {
	Location
	// Files are those of the whole repository, without .git.
	Files fs.FS
	// Documents are those of the files that no build consumed, followed by what was built.
	Documents []*Document

	options Options
	// dirs are the loaded paths that are folders.
	dirs []string
	// reload makes the snapshot again with the unexported options of another one.
	reload   func(ctx context.Context, next Options) (*Snapshot, error)
	secrets  *secrets
	followed map[memo.Digest]bool
	built    *build.Result
	clusters map[string]*Cluster
	// helms is what Argo CD renders with, and controller what builds and checks expand ApplicationSets with.
	helms      func() argoHelms
	controller func(scope, namespace string) applicationset.Controller
	// manifests are the documents that each Application applies.
	manifests map[applicationKey][]sourced
	// overridden are those that a later source of each of their Applications replaces.
	overridden map[*Document]bool
	// consumed are the files that builds have read.
	consumed map[string]bool
	// generators are the resources that a controller makes a Secret or ConfigMap from, by the name of that.
	generators map[string]*Document
	// located holds the documents of each file that a finding points into.
	located sync.Map
	// terraformed is read on first use.
	terraformed func() TerraformObjects
	// sources are the chart sources of all files, and appliers their Flux Kustomizations.
	sources, appliers func() []*Document
}

// Load reads and builds the paths, which are written as on a command line. The error for a missing
// path wraps fs.ErrNotExist.
func Load(ctx context.Context, files fs.FS, paths []string, options Options) (*Snapshot, error) {
	r := &Snapshot{Location: options.Location, options: options}
	r.hideIgnored(files)
	var input bytes.Buffer
	r.options.Stdin = io.TeeReader(options.Stdin, &input)
	r.reload = func(ctx context.Context, next Options) (*Snapshot, error) {
		again := options
		again.Stdin = bytes.NewReader(input.Bytes())
		again.Logf = nil
		again.rendered = next.rendered
		again.formerRoots = next.formerRoots
		again.charts = next.charts
		again.kustomize57 = next.kustomize57
		return Load(ctx, files, paths, again)
	}
	r.sources = sync.OnceValue(func() []*Document { return r.findGroup(flux.GroupSource) })
	r.appliers = sync.OnceValue(func() []*Document { return r.findGroup(flux.GroupKustomize) })
	r.terraformed = sync.OnceValue(r.readTerraform)
	r.options.Repositories = r.resolver()
	built, err := r.buildWithArgoCD(ctx, paths)
	if err != nil {
		return nil, err
	}

	r.built, r.consumed = built, built.Consumed
	sources, err := r.read(paths)
	if err != nil {
		return nil, err
	}
	if r.Documents, err = r.parse(ctx, r.withoutBuilt(sources, built)); err != nil {
		return nil, err
	}

	r.Documents = append(r.Documents, r.builtDocuments(built)...)
	for _, d := range r.Documents {
		d.snapshot = r
	}

	r.inspect(built)
	r.addRefused(built)
	r.skipLocked()
	r.indexApplications()
	r.index()
	r.keepSecrets(built.SecretVariables)
	return r, nil
}

// WithRendered returns the snapshot as it is if some Applications and ApplicationSets that charts
// render are followed too.
func (r *Snapshot) WithRendered(ctx context.Context, rendered []build.Rendered) (*Snapshot, error) {
	out, err := r.reload(ctx, Options{rendered: rendered, formerRoots: r.options.formerRoots})
	if err != nil {
		return nil, err
	}
	out.followed = map[memo.Digest]bool{}
	for _, one := range rendered {
		out.followed[memo.Sum(one.Object)] = true
	}
	return out, nil
}

// WithCharts returns the snapshot as it is if the objects of some charts are built together with those around them.
func (r *Snapshot) WithCharts(ctx context.Context, charts []*build.Chart) (*Snapshot, error) {
	out, err := r.reload(ctx, Options{
		rendered:    r.options.rendered,
		formerRoots: r.options.formerRoots,
		charts:      charts,
		kustomize57: r.options.kustomize57,
	})
	if err != nil {
		return nil, err
	}
	out.followed = r.followed
	return out, nil
}

// WithRootsOf returns the snapshot as it is if the roots of an earlier one still read their
// folders, which the files alone may not tell. It is nil if that changes nothing.
func (r *Snapshot) WithRootsOf(ctx context.Context, base *Snapshot) (*Snapshot, error) {
	lost := r.built.FormerRoots(base.built)
	if len(lost) == 0 {
		return nil, nil
	}
	return r.reload(ctx, Options{formerRoots: lost})
}

// FollowsRendered reports whether a rendered object was given to WithRendered.
func (r *Snapshot) FollowsRendered(object map[string]any) bool {
	return len(r.followed) > 0 && r.followed[memo.Sum(object)]
}

// Read returns the documents of paths as they are written, without building anything. It reads through Options.Outside.
func Read(paths []string, options Options) ([]*Document, error) {
	r := &Snapshot{options: options}
	sources, err := r.read(paths)
	var out []*Document //nolint:prealloc // a source has any number of documents
	for _, s := range sources {
		out = append(out, r.documentsIn(s)...)
	}
	return out, err
}

func (r *Snapshot) parse(ctx context.Context, sources []source) ([]*Document, error) {
	parsed := make([][]*Document, len(sources))
	err := parallel.Each(ctx, len(sources), func(_ context.Context, i int) error {
		parsed[i] = r.documentsIn(sources[i])
		return nil
	})
	return slices.Concat(parsed...), err
}

func (r *Snapshot) documentsIn(s source) []*Document {
	s.cache = r.Memo()
	isTemplate := s.found && path.Ext(s.name) == ".gotmpl"
	if releases := otherToolReleases(s); releases != nil || isTemplate {
		return releases
	}
	if s.chart {
		return r.chartFolder(s.name, documents(s))
	}
	return documents(s)
}

// chartFolder marks the document of a Chart.yaml. One that cannot be read is reported by the
// releases that install the chart.
func (r *Snapshot) chartFolder(file string, found []*Document) []*Document {
	folder, ok := r.Inside(path.Dir(file))
	if len(found) != 1 || found[0].Object == nil || !ok {
		return nil
	}
	found[0].ChartFolder = folder
	return found
}

func (r *Snapshot) logf(format string, args ...any) {
	if r.options.Logf != nil {
		r.options.Logf(format, args...)
	}
}

// resolver returns one that reads the files of the snapshot, and the .git folder of no checkout.
func (r *Snapshot) resolver() *remote.Resolver {
	given := cmp.Or(r.options.Repositories, &remote.Resolver{})
	out := &remote.Resolver{Own: given.Own, Others: slices.Clone(given.Others), Git: given.Git, Uses: r.uses}
	out.Own.Files = r.Files
	for i, other := range out.Others {
		out.Others[i].Files = hideGit(other.Files)
	}
	return out
}

func (r *Snapshot) excludes(name string) bool {
	return r.options.Exclude != nil && r.options.Exclude(name)
}
