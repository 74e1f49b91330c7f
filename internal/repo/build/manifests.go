// Package build builds what a GitOps repository applies: Kustomize overlays, Flux Kustomizations and ResourceSets, and the
// Kustomize and directory sources of Argo CD Applications.
//
// The one idea: every overlay is built twice, once as it is and once with a mark in place of every value.
// The first result is what the cluster gets, the second tells at which line of which file each value was written.
// Kustomize reads a copy in memory that holds nothing but files of the repository, so a build reaches no network and
// starts no process.
package build

import (
	"cmp"
	"context"
	"io/fs"
	"slices"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Options are what a build cannot read from the repository itself.
type Options struct {
	// Repositories finds the files behind a Git URL. If it is nil, every URL is taken for this repository.
	Repositories *remote.Resolver
	// Fetch returns what a URL has, for resources that are not in the repository; nil to leave those out.
	Fetch func(url string) ([]byte, error)
	// Clusters are built first. What they do not reach is discovered as usual.
	Clusters []Cluster
	// Exclude names the paths at which no build starts. A build or an owner that uses one still reads it.
	Exclude func(name string) bool
	// Files are named by themselves. Their ResourceSets and Applications are followed.
	Files []string
	// ArgoCD returns what the ApplicationSets of a cluster and namespace are expanded with. If it
	// is nil, nothing is known.
	ArgoCD func(cluster, namespace string) applicationset.Controller
	// Rendered are followed like the resources in files.
	Rendered []Rendered
	// Charts are those of entangled builds. The other objects are built together with them, and
	// Result leaves theirs out.
	Charts []*Chart
	// Kustomize57 says whether the overlay in a folder builds its charts as Kustomize does before
	// 5.8, and whether the cluster may do so: its namespace then replaces that of their objects,
	// and does not reach Helm. It may be nil.
	Kustomize57 func(root string) (chosen, possible bool)
	// Kustomize4 reports whether Argo CD builds with Kustomize 4. It may be nil, and is only asked
	// for a file that needs that version.
	Kustomize4 func() bool
	// FormerRoots read their folders whatever those hold.
	FormerRoots []*Resource
	// Cache may be nil.
	Cache *Cache
}

// Cluster is one that the user declared.
type Cluster struct {
	Name string
	// Paths are the folders and files that are applied first.
	Paths []string
	// Variables stand in for the postBuild variables that only the cluster has.
	Variables map[string]string
}

// Result is what the builds below some folders gave.
type Result struct {
	// Resources are in the order of the builds, and within a build in the order of the files.
	Resources []Resource
	// HasReapplied says that the build of the resource given to Reapply has a form of that
	// resource, which Resources leaves out.
	HasReapplied bool
	// Consumed holds the files that went into a build that succeeded. By themselves they may be incomplete.
	Consumed map[string]bool
	// Ignored holds the files that Flux leaves out of its source. They are among Consumed.
	Ignored map[string]bool
	// Files holds the cluster and the owner of each file that is applied as it is, and so is not
	// among Resources. They have no Object.
	Files map[string]Resource
	// NotIncluded holds the files that directory.include leaves out, with their Application.
	// Another one may apply them.
	NotIncluded map[string]*Resource
	// GeneratorFiles are those that the Git generators of ApplicationSets read.
	GeneratorFiles []string
	// Opaque are those among Consumed whose objects SOPS hides.
	Opaque []string
	// Refused are the files that fail a directory source of Argo CD.
	Refused []RefusedFile
	// Skipped is what was not built, in the order of files and lines.
	Skipped []Skipped
	// Problems are faults that stop Flux, although the build went on here. They are in the order of files and lines.
	Problems []Problem
	// Gaps say for each cluster which builds are incomplete.
	Gaps []Gap
	// Guesses name the Applications that may be in one cluster, and are not taken for that.
	Guesses ClusterGuesses
	// SecretVariables are the values that Flux substitutes from Secrets.
	SecretVariables []string
	// Suspects holds the files that may have stopped a build, by the file and line of its entry in Skipped or Problems.
	Suspects map[Position][]string

	// substitutions are those of the Flux Kustomizations that were built.
	substitutions []substitution
	// templatedPaths are the patterns of the folders that generated Applications may apply.
	templatedPaths map[string]applicationset.Wildcard
	// unreadFolders are the subfolders of the directory sources that do not recurse.
	unreadFolders map[string]unreadFolder
	// run has the files and folders that were read, for Reapply.
	run *run
}

// ClusterGuesses are sorted files and folders with roots of Argo CD.
type ClusterGuesses struct {
	// Repeated are taken for different clusters only because they apply the same objects.
	Repeated []string
	// Loose stand beside an app of apps that does not apply them.
	Loose []string
}

// Gap is a part that a cluster gets and that was not built.
type Gap struct {
	Cluster string
	// Owner is the resource that applies it, nil if none is known.
	Owner *Resource
	// Name is as in Skipped and Problem, or a file or folder.
	Name string
	// Inputs identifies what a skipped part of an overlay is made from in this build, and File
	// lists that part. Both are zero for other gaps.
	Inputs memo.Digest
	File   string
}

// Skipped is something that was not built.
type Skipped struct {
	File string
	Line int
	// Name is what a person calls it: "Kustomization flux-system/apps", a folder, or the URL of a remote base.
	Name string
	// Reason is one sentence without a subject or a final stop.
	Reason string
	// Cause groups it with others in the summary, and Remedy says how to get it checked.
	Cause, Remedy string
}

// Problem is a fault that makes Flux or Kustomize refuse a build.
type Problem struct {
	File string
	Line int
	// Name is the build in which it occurs, as in Resource.BuiltBy.
	Name string
	// Message is one sentence without a final stop.
	Message string
	// Remedy says what to do. It may be empty.
	Remedy string
	// OfEnvFile says that the env file of a generator is not UTF-8. Kustomize does not tell which.
	OfEnvFile bool
	// OfEmptyBase says that the kustomization file of a base is empty.
	OfEmptyBase bool
	// NotServed says that a Git server does not have the revision to build.
	NotServed bool
}

// Resource is an object as it would be applied.
type Resource struct {
	// Object holds JSON types: maps, lists, string, int64, float64, bool and nil. A value that only
	// the cluster knows stays as written. Equal resources share it, so it must not be changed.
	Object map[string]any
	// BuiltBy is what a person calls the build: "Kustomization flux-system/apps" or the folder of an overlay.
	BuiltBy string
	// Cluster is a declared name, or the folder of the root that leads to it, relative to the
	// folder that was asked for.
	Cluster string
	// AppliedBy is the Flux Kustomization, ResourceSet or Application that applies it, nil if none is known.
	AppliedBy *Resource
	// Source is the index of the source of that Application.
	Source int
	// Assumed says that only Argo CD knows whether the resource is generated.
	Assumed bool
	// Substituted says that Flux replaces the variables of its build.
	Substituted bool
	// Settled says that the repository shows how its Flux Kustomization reaches the cluster, so
	// that no unknown patch changes that.
	Settled bool
	// Implied says that no file has it: it is the Kustomization that Terraform or the Flux operator
	// creates for the folder of a cluster.
	Implied bool
	// Encrypted says that Flux gets it with the metadata of SOPS, which Object does not have.
	Encrypted bool
	// Undecryptable is a plain value where that metadata promises an encrypted one, or nil.
	Undecryptable values.Path
	// ValuesPatch is an encrypted patch that the build leaves out and that may set chart values of
	// the resource, or empty.
	ValuesPatch string
	// Undefined are the variables that it uses without a default, and that no source of its Flux Kustomization has.
	Undefined []Variable
	// MistypedLabel is the key of a label that is not a string. Flux then drops all the labels that
	// the resource has itself.
	MistypedLabel string
	// Inflation is set for a kustomization file with charts, unless its build cannot be prepared.
	Inflation *Inflation
	// Inputs are the files that its build read. The resources of a build share the slice.
	Inputs []string

	// inferred is that of argosource.Generated. failsByItself says that such an Application adds
	// nothing to the build of the resource, so that a failure is one of the overlay.
	inferred, failsByItself bool
	// readsDirectory says that an Application has a directory source.
	readsDirectory bool
	// dir is the folder that its build starts from.
	dir     string
	origins *resourceOrigins
}

// Position is where a field was written.
type Position struct {
	File         string
	Line, Column int
}

// Locate returns where a field of a document was written, or its nearest written ancestor, for a
// file that no build has read. The text is that of the whole file, of which some lines stand before
// the document. A path may lead on into a block of text that holds YAML.
func Locate(file string, text []byte, lines int, document *nodes.Node, path values.Path) Position {
	o := &origin{place: place{file: file, source: text, line: lines}, at: document, value: document}
	return o.descend(path).position()
}

// Position returns where the field was written, or its nearest written ancestor. It is false for a
// resource whose file is not known. A path may lead on into a text that holds YAML. The first call
// for a build repeats that build; calls may come from several goroutines.
func (r Resource) Position(path values.Path) (Position, bool) { return r.origins.position(path) }

// Build builds every overlay and every Flux Kustomization that is found below some folders of a
// repository. What cannot be built is named in the result; an error is that of the context or of a
// folder that cannot be read.
func Build(ctx context.Context, repository fs.FS, dirs []string, options Options) (*Result, error) {
	r := newRun(repository, options)
	result, err := r.build(ctx, dirs)
	if err != nil {
		return nil, err
	}
	result.run = r
	return result, nil
}

// sort puts what was not built, and why, into the order of the files.
func (r *Result) sort() {
	slices.SortStableFunc(r.Skipped, func(a, b Skipped) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Name, b.Name))
	})
	slices.SortStableFunc(r.Problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Message, b.Message))
	})
}
