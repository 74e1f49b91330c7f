package build

import (
	"path"

	nodes "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Resource is a Kubernetes object as it would be applied, with the build and the owner that it comes from.
type Resource struct {
	// Object holds JSON types: maps, lists, string, int64, float64, bool and nil. A value that only
	// the cluster knows stays as written. Equal resources share the map, so it must not be changed.
	Object map[string]any
	// BuiltBy names the build for people: "Kustomization flux-system/apps", or the folder of an overlay.
	BuiltBy string
	// Cluster is the name of a declared cluster. For an inferred cluster, it is the folder that the cluster
	// starts from, relative to the folder that was passed to Build.
	Cluster string
	// AppliedBy is the owner: the Flux Kustomization, ResourceSet or Application that applies the resource.
	// It is nil if no owner is known.
	AppliedBy *Resource
	// Source is the index of the source that the resource comes from, if the owner is an Application.
	Source int

	// Assumed is true if only Argo CD knows whether an ApplicationSet really generates the resource.
	Assumed bool
	// Substituted is true if Flux substitutes variables in the build of the resource.
	Substituted bool
	// Settled is true if the repository shows how the owning Flux Kustomization gets into the cluster,
	// so that no unknown patch can change that Kustomization.
	Settled bool
	// Implied is true for a Kustomization that is in no file, because Terraform or the Flux Operator
	// creates it for the folder of a cluster.
	Implied bool

	// Encrypted is true if Flux gets the resource with SOPS metadata. Object does not have that metadata.
	Encrypted bool
	// Undecryptable is the path of a plain value where the SOPS metadata promises an encrypted one, or nil.
	Undecryptable values.Path
	// ValuesPatch names an encrypted patch that was left out and may set chart values of the resource, if any.
	ValuesPatch string
	// Undefined are the variables that the resource uses without a default, and that its Kustomization does not set.
	Undefined []Variable
	// MistypedLabel is the key of a label whose value is not a string. Flux then drops all labels of the manifest.
	MistypedLabel string

	// Inflation is set for a kustomization file with charts, unless its build cannot be prepared.
	Inflation *Inflation
	// ChartArtifact is set for a HelmRelease whose chart an ArtifactGenerator assembles.
	ChartArtifact ArtifactInputs
	// Stalls are set for an ArtifactGenerator that stops updating its artifacts.
	Stalls []Stall
	// Inputs are the files that the build read. The resources of a build share the slice.
	Inputs []string

	// inferred is true for a generated Application whose parameters were guessed from file names.
	inferred bool
	// failsByItself is true if the owner is inferred and adds no options to the build,
	// so that a failure is caused by the overlay and not by a wrong guess.
	failsByItself bool
	// readsDirectory is true for an Application with a directory source.
	readsDirectory bool
	// dir is the folder that the build starts from.
	dir string
	// origins finds the place where each field was written.
	origins *resourceOrigins
}

// Position is the place where a field was written.
type Position struct {
	File         string
	Line, Column int
}

// Position returns where a field was written, or else its nearest written ancestor. The path may continue into
// a string that holds YAML. The second result is false if the file of the resource is not known.
//
// The first call for a build may repeat that build. Position is safe for concurrent use.
func (r Resource) Position(path values.Path) (Position, bool) {
	return r.origins.position(path)
}

// positionAt is like Position, but returns the zero value if the file is not known.
func (r Resource) positionAt(field ...string) Position {
	position, _ := r.Position(field)
	return position
}

// Locate is like Resource.Position for a document that no build has read.
// The text is the content of the whole file, and linesBefore is the number of lines before the document.
func Locate(file string, text []byte, linesBefore int, document *nodes.Node, path values.Path) Position {
	root := documentOrigin(place{file: file, source: text, line: linesBefore}, document)
	return root.descend(path).position()
}

// documentOrigin returns the origin of a whole document, from which its fields can be located.
func documentOrigin(writtenAt place, document *nodes.Node) *origin {
	return &origin{place: writtenAt, at: document, value: document}
}

// Unstructured wraps the object of the resource without copying it. It returns nil for nil.
func (r *Resource) Unstructured() *unstructured.Unstructured {
	if r == nil {
		return nil
	}
	return &unstructured.Unstructured{Object: r.Object}
}

// Folder returns the folder that the build of the resource starts from, or "" if there is none.
func (r *Resource) Folder() string {
	return r.dir
}

// name identifies the resource in messages, as in "Kustomization flux-system/apps".
func (r Resource) name() string {
	kind := values.StringAt(r.Object, "kind")
	namespace := values.StringAt(r.Object, "metadata", "namespace")
	name := values.StringAt(r.Object, "metadata", "name")
	return kind + " " + path.Join(namespace, name)
}
