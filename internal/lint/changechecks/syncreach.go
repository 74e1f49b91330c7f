package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// changeReach says which Applications and clusters a change touches.
type changeReach struct {
	// owners are the resources, of both revisions, with an object that is added, edited, removed or moved.
	owners map[*compare.Node]bool
	// clusters has the names of the clusters with such an object.
	clusters map[string]bool
}

func reachOf(c *compare.Comparison) changeReach {
	reach := changeReach{owners: map[*compare.Node]bool{}, clusters: map[string]bool{}}
	for _, change := range c.Changes {
		reach.add(change.Before)
		reach.add(change.After)
	}

	for _, n := range slices.Concat(c.Base.Nodes, c.Head.Nodes) {
		moved := n.Owner != nil && n.InOtherRevision != nil && n.InOtherRevision.Owner != n.Owner.InOtherRevision
		if moved {
			reach.add(n)
		}
	}

	return reach
}

func (r changeReach) add(changed *compare.Node) {
	if changed == nil {
		return
	}

	r.clusters[changed.Cluster()] = true
	if changed.Owner != nil {
		r.owners[changed.Owner] = true
	}
}

// includesApplication reports whether an Application of either revision, or one of its objects, is changed.
func (r changeReach) includesApplication(application *compare.Node) bool {
	return !application.IsUnchanged() || r.owners[application] || r.owners[application.InOtherRevision]
}

func (r changeReach) includesClusterOf(n *compare.Node) bool {
	return r.clusters[n.Cluster()]
}

// usesRevision reports whether an Application passes each new commit of this repository to one of its builds.
func usesRevision(application *compare.Node) bool {
	specs := values.MapsAt(application.Object, "spec", "sources")
	if single, ok := application.ValueAt("spec", "source").(map[string]any); ok {
		specs = append(specs, single)
	}

	return slices.ContainsFunc(specs, func(spec map[string]any) bool {
		source := argosource.Source{Spec: spec}
		return source.UsesLatestCommit() &&
			!application.Side.Snapshot.IsOtherRepository(values.StringAt(spec, "repoURL"))
	})
}
