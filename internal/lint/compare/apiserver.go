package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// APIServer identifies the Kubernetes API server that gets an object. It is comparable across both revisions.
//
// The name of a cluster is not enough, because Flux and Argo CD can apply objects to remote clusters. Two objects with
// the same kind, namespace and name are the same live object only if their APIServer is equal too.
type APIServer struct {
	// cluster is the RootCluster of the object.
	cluster string
	// name is the remote API server. It is empty for the cluster's own API server.
	name string
}

// APIServer returns the API server to which the object is applied.
func (n *Node) APIServer() APIServer {
	return APIServer{cluster: n.RootCluster(), name: n.canonicalServerName(n.Server)}
}

// APIServer returns the API server to which the objects of the release are applied.
func (r *ReleaseNode) APIServer() APIServer {
	// The release may have no rendered objects, so ask for an empty object in their place.
	standIn := &Node{
		Server: r.Entry.ReleaseServer(),
		Entry:  r.Entry,
		Side:   r.Resource.Side,
		Owner:  r.Resource,
	}

	return standIn.APIServer()
}

// SharesAPIServer reports whether two objects, of either revision, are applied to the same API server.
func (n *Node) SharesAPIServer(other *Node) bool { return n.APIServer() == other.APIServer() }

// Cluster returns the name of the object's cluster. If the change renames the cluster, it returns the new name.
func (n *Node) Cluster() string { return n.Side.clusterOf(n.Entry) }

// RootCluster returns the cluster of the object's outermost owner. Unlike the cluster of an Argo CD source, it stays
// the same when the source's folder moves.
func (n *Node) RootCluster() string {
	root := n
	for root.Owner != nil {
		isImpliedRoot := root.Owner.Implied && root.Owner.Owner == nil
		if isImpliedRoot {
			break
		}
		root = root.Owner
	}

	// An Argo CD root in a plain file gets a named cluster only while another root has the same objects. That name may
	// exist in only one revision, so it cannot identify the cluster.
	document := root.Entry.Document
	if argocd.IsOwner(root.Kind) && document.Built == nil && document.ChartFolder == "" {
		return ""
	}

	return root.Cluster()
}

// Destination returns the remote cluster to which Argo CD applies the object, or "" for Argo CD's own cluster.
func (n *Node) Destination() string {
	for owner := range n.Owner.SelfAndOwners() {
		if owner.Kind != argocd.KindApplication {
			continue
		}

		if target := owner.TargetServer(); target != "" {
			return target
		}
	}

	return ""
}

// TargetServer returns the remote API server to which a resource such as an Application deploys its objects.
// It returns "" if the resource deploys to its own cluster.
func (n *Node) TargetServer() string {
	return n.canonicalServerName(tools.APIServerOf(n.Unstructured))
}

// canonicalServerName returns the same name for an API server in both revisions. The change may be the one that
// registers the cluster, so the name is always resolved in the head first and then in the base.
func (n *Node) canonicalServerName(name string) string {
	if name == "" {
		return ""
	}

	sides := []*Side{n.Side, n.Side.Other}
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
