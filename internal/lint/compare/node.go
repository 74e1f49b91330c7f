package compare

import (
	"fmt"
	"iter"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxOwners bounds a chain of resources that apply each other.
const maxOwners = 32

// Node is an object that one revision applies.
type Node struct {
	lint.Placed
	Side *Side
	// Entry is that of its document, or of the release that renders it.
	Entry *lint.Entry
	// Release rendered it; nil for a written object.
	Release *ReleaseNode
	// Owner is the resource that applies it; nil if the repository does not say.
	Owner *Node
	// InOtherRevision is the same object in the other revision.
	InOtherRevision *Node
	// Releases are the releases that it declares.
	Releases []*ReleaseNode
	// OwnEntries are the entries that are about it.
	OwnEntries []*lint.Entry
	// Steps are the states that a resource of the base passes on its way to the new revision.
	Steps []*Step
	// Implied marks an owner that is no manifest of the run, such as a generated Application or a chart folder.
	Implied bool
	// inGraph is the resource in lint.Owners, if it applies objects.
	inGraph *lint.Owner
	// unknown marks an object whose state in the other revision is not known.
	unknown bool
	// mayStay marks an Application of the base that was inferred from files which are gone. Its
	// generator may still give it.
	mayStay bool
	// ofDroppedCopy marks an object of the base that stands for one of another cluster, where it is compared.
	ofDroppedCopy bool
	// KeptOnlyInGit marks an object of the base that is deleted, because the edit of its chart that
	// keeps it was never deployed.
	KeptOnlyInGit bool
	// SecondRender is the object from a second render, if that differs.
	SecondRender map[string]any
	// InstallRender is the object as an install renders it, if the node is from an upgrade and differs.
	InstallRender *unstructured.Unstructured
	Stage         Stage
}

// ReleaseNode is a Helm release of one revision.
type ReleaseNode struct {
	*lint.Release
	Entry           *lint.Entry
	Resource        *Node
	Objects         []*Node
	InOtherRevision *ReleaseNode
	signature       signature
	// HasSameInputs says that the other revision has it with the same inputs.
	HasSameInputs bool
	// Edited says that it is new or that its own inputs differ, and not only those that all
	// releases of its cluster share.
	Edited bool
	// Upgrade is nil unless Flux upgrades it.
	Upgrade *HelmUpgrade
}

// String returns "Kind namespace/name".
func (n *Node) String() string { return n.ID.String() }

// SelfAndOwners yields the node and its owners, from the inside out.
func (n *Node) SelfAndOwners() iter.Seq[*Node] {
	return func(yield func(*Node) bool) {
		for at := n; at != nil && yield(at); {
			at = at.Owner
		}
	}
}

// IsKnownInBothRevisions reports whether the other revision certainly has, or certainly lacks, the object.
func (n *Node) IsKnownInBothRevisions() bool {
	for at := range n.SelfAndOwners() {
		if !at.unknown {
			continue
		}
		if at == n || !at.keepsSpec() {
			return false
		}
	}
	return true
}

// IsCompared reports whether the object may differ from the other revision, and both states are known.
func (n *Node) IsCompared() bool {
	sameRelease := n.Release != nil && n.Release.HasSameInputs
	return !n.Implied && n.IsKnownInBothRevisions() && !sameRelease
}

// MayBeApplied is lint.Layout.MayApply for the node. An implied owner is no object of the run.
func (n *Node) MayBeApplied() bool {
	return !n.Implied && !n.isLeftOut() && n.Side.fleet.Layout().MayApply(lint.Object{
		Entry:    n.Entry,
		Rendered: n.Release != nil,
	})
}

// lacksItsOwner reports whether a resource of both revisions applies the object only in the other
// one, and nothing else does in this one.
func (n *Node) lacksItsOwner() bool {
	other := n.InOtherRevision
	if n.Owner != nil || other == nil || other.Owner == nil || other.Owner.InOtherRevision == nil {
		return false
	}
	return n.IsCompared() && other.IsCompared()
}

// isLeftOut reports whether such an object is a loose manifest, such as a file that is taken off a
// kustomization and stays in its folder.
func (n *Node) isLeftOut() bool { return n.lacksItsOwner() && !n.Side.fleet.Layout().Applies(n.Entry) }

// Cluster returns the name that the cluster of the object has in the new revision.
func (n *Node) Cluster() string { return n.Side.cluster(n.Entry) }

// RootCluster is the cluster of the outermost owner. Unlike the cluster of an Argo CD source, it stays
// when the source's folder moves.
func (n *Node) RootCluster() string {
	for n.Owner != nil {
		if n.Owner.Implied && n.Owner.Owner == nil {
			break
		}
		n = n.Owner
	}
	if argocd.IsOwner(n.Kind) && n.Entry.Document.Built == nil && n.Entry.Document.ChartFolder == "" {
		return "" // Such a root gets a cluster only while another one has the same objects.
	}
	return n.Cluster()
}

// APIServer is equal for objects, of either revision, that go to one API server. Its name is empty
// for that of the cluster itself.
type APIServer struct{ cluster, name string }

// APIServer returns where the object is applied.
func (n *Node) APIServer() APIServer { return APIServer{n.RootCluster(), n.sharedName(n.Server)} }

// APIServer returns where the objects of the release are applied.
func (r *ReleaseNode) APIServer() APIServer {
	return (&Node{
		Placed: lint.Placed{Server: r.Entry.ReleaseServer()},
		Entry:  r.Entry,
		Side:   r.Resource.Side,
		Owner:  r.Resource,
	}).APIServer()
}

// SharesAPIServer reports whether two objects, of either revision, go to one API server.
func (n *Node) SharesAPIServer(other *Node) bool { return n.APIServer() == other.APIServer() }

// Destination is the cluster that Argo CD applies the object to, or empty for its own.
func (n *Node) Destination() string {
	for at := range n.Owner.SelfAndOwners() {
		if at.Kind != argocd.KindApplication {
			continue
		}
		if target := at.TargetServer(); target != "" {
			return target
		}
	}
	return ""
}

// TargetServer is the API server that a resource deploys to, or empty for its own.
func (n *Node) TargetServer() string {
	return n.sharedName(tools.APIServerOf(n.Unstructured))
}

// sharedName returns the same name for an API server in both revisions.
func (n *Node) sharedName(name string) string {
	if name == "" {
		return ""
	}
	sides := []*Side{n.Side, n.Side.Other} // The change may register the cluster, so both sides ask both in one order.
	if n.Side.IsBase {
		slices.Reverse(sides)
	}
	for _, side := range sides {
		if side != nil {
			name = side.Snapshot.Cluster(n.Entry.Cluster).APIServer(name)
		}
	}
	return finding.WithoutCredentials(name)
}

// OwnedBy reports whether a resource of a kind applies the object.
func (n *Node) OwnedBy(kind deploy.Kind) bool { return n.Owner != nil && n.Owner.Kind == kind }

// ValueAt returns the value at a path, or nil.
func (n *Node) ValueAt(path ...string) any { return values.At(n.Object, path...) }

// StringAt returns the string at a path.
func (n *Node) StringAt(path ...string) string { return values.StringAt(n.Object, path...) }

// IsTrueAt reports whether the value at a path is true.
func (n *Node) IsTrueAt(path ...string) bool { return n.ValueAt(path...) == true }

// chartFault stands at the field that names the chart.
func (r *ReleaseNode) chartFault() finding.Fault { return finding.Fault{Field: r.Check.Fields.Chart} }

// HasPlaceholder reports whether a value has an unresolved variable or is encrypted.
func (n *Node) HasPlaceholder(value any) bool {
	text := fmt.Sprint(value)
	d := n.Entry.Document
	substituted := d.Built != nil && d.Built.Substituted
	applierUnknown := d.AppliedBy() == nil && deploy.KindIn(d.Object) != helm.KindRelease
	return values.Placeholders{Variables: substituted || applierUnknown, Marks: true}.In(text)
}
