package compare

import (
	"cmp"
	"iter"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	kindHelmRelease    = "HelmRelease.helm.toolkit.fluxcd.io"
	kindKustomization  = "Kustomization.kustomize.toolkit.fluxcd.io"
	kindResourceSet    = "ResourceSet.fluxcd.controlplane.io"
	kindApplication    = "Application.argoproj.io"
	kindApplicationSet = "ApplicationSet.argoproj.io"
	kindCRD            = "CustomResourceDefinition.apiextensions.k8s.io"
)

// maxOwners bounds a chain of resources that apply each other.
const maxOwners = 32

// identity names an object in any API version. Its kind includes the group.
type identity struct{ kind, namespace, name string }

func identify(content map[string]any) identity {
	u := unstructured.Unstructured{Object: content}
	return identity{u.GroupVersionKind().GroupKind().String(), u.GetNamespace(), cmp.Or(u.GetName(), u.GetGenerateName())}
}

// role says how an object is applied. One that changes its role counts as removed and added.
type role int

const (
	regular role = iota
	// hook is created again each time it runs.
	hook
	// crdsFolder is a CRD that Helm installs once and never deletes.
	crdsFolder
)

// node is an object that one revision applies.
type node struct {
	*unstructured.Unstructured
	id   identity
	role role
	side *side
	// entry is that of its document, or of the release that renders it.
	entry *lint.Entry
	// release rendered it; nil for a written object.
	release *release
	// owner is the resource that applies it; nil if the repository does not say.
	owner *node
	// twin is the same object in the other revision.
	twin *node
	// installs are the releases that it declares.
	installs []*release
	// checks are the entries that are about it.
	checks []*lint.Entry
	// steps are the states that a resource of the base passes on its way to the new revision.
	steps []*step
	// implied marks an owner that is no manifest of the run, such as a generated Application or a chart folder.
	implied bool
	// unknown marks an object whose state in the other revision is not known.
	unknown bool
	// again is the object from a second render, if that differs.
	again map[string]any
	// installed is the object as an install renders it, if the node is from an upgrade and differs.
	installed *unstructured.Unstructured
	stage     stage
}

// release is a Helm release of one revision.
type release struct {
	*lint.Release
	entry     *lint.Entry
	resource  *node
	objects   []*node
	twin      *release
	signature string
	// same says that the other revision has it with the same inputs.
	same bool
	// upgrade is nil unless Flux upgrades it.
	upgrade *helmUpgrade
}

// String returns "Kind namespace/name".
func (n *node) String() string {
	return object.Ref{GVK: n.GroupVersionKind(), Namespace: n.id.namespace, Name: n.id.name}.String()
}

// chain yields the node and its owners, from the inside out.
func (n *node) chain() iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for at := n; at != nil && yield(at); {
			at = at.owner
		}
	}
}

// known reports whether the other revision certainly has, or certainly lacks, the object.
func (n *node) known() bool {
	for at := range n.chain() {
		if at.unknown {
			return false
		}
	}
	return true
}

func (n *node) compared() bool {
	return !n.implied && n.known() && (n.release == nil || !n.release.same)
}

func (n *node) cluster() string { return n.side.cluster(n.entry) }

// scope is the cluster of the outermost owner. Unlike the cluster of an Argo CD source, it stays when the source's folder moves.
func (n *node) scope() string {
	for n.owner != nil && (!n.owner.implied || n.owner.owner != nil) {
		n = n.owner
	}
	return n.cluster()
}

// destination is the cluster that Argo CD applies the object to, or empty for its own.
func (n *node) destination() string {
	for at := range n.owner.chain() {
		if name := at.target(); name != "" {
			return name
		}
	}
	return ""
}

// target is the cluster that an Application deploys to, or empty for its own.
func (n *node) target() string {
	name := cmp.Or(n.text("spec", "destination", "name"), n.text("spec", "destination", "server"))
	if name == "in-cluster" || strings.HasPrefix(name, "https://kubernetes.default.svc") {
		return ""
	}
	return finding.WithoutCredentials(name)
}

func (n *node) ownedBy(kind string) bool { return n.owner != nil && n.owner.id.kind == kind }

func (n *node) value(path ...string) any { return values.At(n.Object, path...) }

func (n *node) text(path ...string) string { return values.StringAt(n.Object, path...) }

func (n *node) enabled(path ...string) bool {
	set, _ := n.value(path...).(bool)
	return set
}

func (n *node) annotation(key string) string { return n.text("metadata", "annotations", key) }

// marked reports whether a label or an annotation has a value, as Flux matches them.
func (n *node) marked(key, value string) bool {
	return strings.EqualFold(n.annotation(key), value) || strings.EqualFold(n.text("metadata", "labels", key), value)
}

// chartFault stands at the field that names the chart.
func (r *release) chartFault() finding.Fault { return finding.Fault{Field: r.Check.Fields.Chart} }
