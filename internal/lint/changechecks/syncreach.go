package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// changeReach records which Applications and clusters a change touches. It decides how an object that every sync
// deletes is reported: in full if its Application is touched, and usually as a warning if only its cluster is.
type changeReach struct {
	// owners are the resources of both revisions that apply an added, edited, removed or moved object.
	owners map[*compare.Node]bool
	// clusters has the names of the clusters with such an object.
	clusters map[string]bool
}

func newChangeReach(comparison *compare.Comparison) changeReach {
	reach := changeReach{owners: map[*compare.Node]bool{}, clusters: map[string]bool{}}
	for _, change := range comparison.Changes {
		reach.add(change.Before)
		reach.add(change.After)
	}

	// An object that only gets another owner is not among the changes, but it touches both owners.
	for _, node := range slices.Concat(comparison.Base.Nodes, comparison.Head.Nodes) {
		if hasChangedOwner(node) {
			reach.add(node)
		}
	}

	return reach
}

// add records the owner and the cluster of a changed object, which may be nil.
func (r changeReach) add(changed *compare.Node) {
	if changed == nil {
		return
	}

	r.clusters[changed.Cluster()] = true
	if changed.Owner != nil {
		r.owners[changed.Owner] = true
	}
}

// includesApplication reports whether the change touches an Application of either revision, or any of its objects.
func (r changeReach) includesApplication(application *compare.Node) bool {
	return !application.IsUnchanged() || r.owners[application] || r.owners[application.InOtherRevision]
}

// includesClusterOf reports whether the change touches any object in the cluster of a node.
func (r changeReach) includesClusterOf(node *compare.Node) bool {
	return r.clusters[node.Cluster()]
}

// hasChangedOwner reports whether the other revision has an object too, but not under the same owner.
func hasChangedOwner(node *compare.Node) bool {
	if node.Owner == nil || node.InOtherRevision == nil {
		return false
	}

	return node.InOtherRevision.Owner != node.Owner.InOtherRevision
}

// usesRevision reports whether an Application passes the latest commit of this repository to one of its builds, as
// with $ARGOCD_APP_REVISION. Even an unrelated commit can then put it out of sync.
func usesRevision(application *compare.Node) bool {
	specs := values.MapsAt(application.Object, "spec", "sources")
	if single, ok := application.ValueAt("spec", "source").(map[string]any); ok {
		specs = append(specs, single)
	}

	return slices.ContainsFunc(specs, func(spec map[string]any) bool {
		source := argosource.Source{Spec: spec}
		url := values.StringAt(spec, "repoURL")
		return source.UsesLatestCommit() && !application.Side.Snapshot.IsOtherRepository(url)
	})
}
