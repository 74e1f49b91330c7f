// Package repo reads a GitOps repository into documents: the resources in its files, and the resources that its
// Kustomize overlays, Flux Kustomizations and Argo CD Applications build. It knows the file and line of each field.
// It does not render charts.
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

// Options are the inputs of Load that do not come from the repository's files.
type Options struct {
	Location
	// Fetch downloads a remote resource of a kustomization. If it is nil, remote resources are left out.
	Fetch func(url string) ([]byte, error)
	// Repositories finds other repositories and revisions. The files given to Load replace its own checkout's files.
	Repositories *remote.Resolver
	// Clusters are the clusters that the user has declared.
	Clusters []build.Cluster
	// ArgoCD holds the settings of Argo CD that the user has declared.
	ArgoCD argoinstall.Settings
	// Exclude selects the paths that are only checked if something else uses them. It may be nil.
	Exclude func(name string) bool
	// Ignored are the files and folders of the work tree that Git ignores.
	Ignored []string
	// Attributes tells which files Git encrypts. If it is nil, the .gitattributes among the snapshot's files do.
	Attributes *remote.Attributes
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Outside opens a directory on disk, to read files named on the command line and folders outside the
	// repository. If it is nil, only the repository is read.
	Outside func(dir string) fs.FS
	// Cache shares builds and parsed documents between snapshots. It may be nil.
	Cache *build.Cache
	// Logf reports skipped files. It may be nil.
	Logf func(format string, args ...any)

	// extra is only set when a snapshot is reloaded.
	extra extraInputs
}

// Snapshot holds the files of one revision of a repository, and the documents that were read or built from the
// loaded paths. It is safe for concurrent reads.
type Snapshot struct {
	Location
	// Files holds the whole repository, without .git.
	Files fs.FS
	// Documents lists the documents of the files that no build has read, followed by the results of the builds.
	Documents []*Document

	options Options
	// loadedDirs are the loaded paths that are folders.
	loadedDirs []string
	// reload creates the snapshot again with other extra inputs.
	reload func(ctx context.Context, extra extraInputs) (*Snapshot, error)
	// renderedDigests identifies the objects that were given to WithRendered.
	renderedDigests map[memo.Digest]bool

	// built is the result of all builds.
	built *build.Result
	// consumed is the set of files that went into a build.
	consumed map[string]bool
	// clusters holds the resources of each cluster, by cluster name.
	clusters map[string]*Cluster
	// generators maps the name of a generated Secret or ConfigMap to its origin, such as an ExternalSecret.
	generators map[string]*Document
	// multiSourceDocuments lists the documents of each Application that has several sources.
	multiSourceDocuments map[applicationKey][]appliedDocument
	// overridden is true for a document that a later source of its Application replaces.
	overridden map[*Document]bool

	// The remaining fields are computed on first use.

	// secrets holds the credentials to mask in the output.
	secrets *secrets
	// helmVersions tells which Helm each cluster's Argo CD renders charts with.
	helmVersions func() helmVersions
	// argoController returns the settings with which Argo CD expands ApplicationSets.
	argoController func(cluster, namespace string) applicationset.Controller
	// terraformObjects returns the objects that Terraform files create.
	terraformObjects func() TerraformObjects
	// fluxSources returns the Flux sources of the whole repository.
	fluxSources func() []*Document
	// fluxKustomizations returns the Flux Kustomizations of the whole repository.
	fluxKustomizations func() []*Document
	// parsedFiles maps each values file or template that a finding points into to its []*Document.
	parsedFiles sync.Map
}

// Load reads and builds some paths of a repository, which are written as on a command line.
// The error for a missing path wraps fs.ErrNotExist.
func Load(ctx context.Context, files fs.FS, paths []string, options Options) (*Snapshot, error) {
	snapshot := newSnapshot(files, options)

	// Standard input can only be read once, so keep a copy for reloads.
	var stdinCopy bytes.Buffer
	snapshot.options.Stdin = io.TeeReader(options.Stdin, &stdinCopy)
	snapshot.reload = func(ctx context.Context, extra extraInputs) (*Snapshot, error) {
		reloadOptions := options
		reloadOptions.Stdin = bytes.NewReader(stdinCopy.Bytes())
		reloadOptions.Logf = nil // The first load has reported the skipped files.
		reloadOptions.extra = extra

		return Load(ctx, files, paths, reloadOptions)
	}

	if err := snapshot.loadDocuments(ctx, paths); err != nil {
		return nil, err
	}

	snapshot.checkTypes()
	snapshot.reportRefusedFiles()
	snapshot.lowerGitCryptProblems()
	snapshot.indexApplications()
	snapshot.indexClusters()
	snapshot.initSecrets(snapshot.built.SecretVariables)

	return snapshot, nil
}

// Read returns the documents at some paths as they are written, without building anything.
// It opens the paths with Options.Outside.
func Read(paths []string, options Options) ([]*Document, error) {
	snapshot := &Snapshot{options: options}
	files, err := snapshot.read(paths)
	if err != nil {
		return nil, err
	}

	var docs []*Document
	for _, file := range files {
		docs = append(docs, snapshot.parseFile(file)...)
	}

	return docs, nil
}

// newSnapshot returns a snapshot that has its files but no documents yet.
func newSnapshot(files fs.FS, options Options) *Snapshot {
	snapshot := &Snapshot{Location: options.Location, options: options}
	snapshot.setFiles(files)
	snapshot.options.Repositories = snapshot.newResolver()
	snapshot.options.Attributes = cmp.Or(options.Attributes, remote.NewAttributes(snapshot.Files))

	snapshot.fluxSources = sync.OnceValue(func() []*Document { return snapshot.findGroup(flux.GroupSource) })
	snapshot.fluxKustomizations = sync.OnceValue(func() []*Document { return snapshot.findGroup(flux.GroupKustomize) })
	snapshot.terraformObjects = sync.OnceValue(snapshot.readTerraform)

	return snapshot
}

// newResolver copies the configured resolver, so that it reads the snapshot's files and no checkout's .git folder.
func (r *Snapshot) newResolver() *remote.Resolver {
	configured := cmp.Or(r.options.Repositories, &remote.Resolver{})
	resolver := &remote.Resolver{
		Own:    configured.Own,
		Others: slices.Clone(configured.Others),
		Git:    configured.Git,
		Uses:   r.findGitUses,
	}

	resolver.Own.Files = r.Files
	for i, checkout := range resolver.Others {
		resolver.Others[i].Files = newVisibleFS(checkout.Files)
	}

	return resolver
}

// loadDocuments runs the builds below the paths, and then parses the files that no build has read.
func (r *Snapshot) loadDocuments(ctx context.Context, paths []string) error {
	built, err := r.buildWithArgoCD(ctx, paths)
	if err != nil {
		return err
	}
	r.built = built
	r.consumed = built.Consumed

	files, err := r.read(paths)
	if err != nil {
		return err
	}

	r.Documents, err = r.parseFiles(ctx, r.dropBuiltAndExcluded(files))
	if err != nil {
		return err
	}
	r.Documents = append(r.Documents, r.builtDocuments()...)

	for _, doc := range r.Documents {
		r.attach(doc)
	}

	return nil
}

// attach links a document to the snapshot. If the document's file is applied without a build, the document also
// gets the owner and the cluster of that file.
func (r *Snapshot) attach(doc *Document) {
	name, _ := r.Inside(doc.File)
	file := r.built.Files[name]

	doc.snapshot = r
	doc.appliedBy = file.AppliedBy
	doc.source = file.Source
	if doc.Built == nil && doc.Problem == nil {
		doc.Cluster = file.Cluster
	}
}

// parseFiles parses files in parallel, and returns their documents in the order of the files.
func (r *Snapshot) parseFiles(ctx context.Context, files []source) ([]*Document, error) {
	docsByFile := make([][]*Document, len(files))
	err := parallel.Each(ctx, len(files), func(_ context.Context, i int) error {
		docsByFile[i] = r.parseFile(files[i])
		return nil
	})

	return slices.Concat(docsByFile...), err
}

// parseFile returns the documents of a manifest, a Chart.yaml, or a file of helmfile or Fleet.
func (r *Snapshot) parseFile(file source) []*Document {
	if releases := findOtherToolReleases(file); releases != nil {
		return releases
	}

	// A template that was found in a folder is only read for helmfile releases.
	if file.found && path.Ext(file.name) == ".gotmpl" {
		return nil
	}

	file.cache = r.Memo()
	if file.chart {
		return r.parseChartFile(file)
	}

	return documents(file)
}

// parseChartFile returns the document of a Chart.yaml, marked with the chart's folder.
// It skips an invalid file, which is reported for the releases that install the chart.
func (r *Snapshot) parseChartFile(file source) []*Document {
	docs := documents(file)
	folder, inside := r.Inside(path.Dir(file.name))
	if !inside || len(docs) != 1 || docs[0].Object == nil {
		return nil
	}

	docs[0].ChartFolder = folder

	return docs
}

func (r *Snapshot) logf(format string, args ...any) {
	if r.options.Logf != nil {
		r.options.Logf(format, args...)
	}
}

// excludes reports whether Options.Exclude selects the path itself. IsExcluded also looks at its parent folders.
func (r *Snapshot) excludes(name string) bool {
	return r.options.Exclude != nil && r.options.Exclude(name)
}
