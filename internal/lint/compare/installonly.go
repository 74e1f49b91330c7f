package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// reportInstallOnly warns of the objects that a chart renders only at install, and that an upgrade deletes while others still need them.
func (c *Comparison) reportInstallOnly() {
	gone := map[clusterObject]*node{}
	for _, n := range c.base.nodes {
		if n.stage == installOnly && n.twin == nil && hazard.Data(n.Unstructured) == "" && deletionOf(n) != nil {
			gone[clusterObject{n.cluster(), references.IDOf(n.Unstructured, "")}] = n
		}
	}
	if len(gone) == 0 {
		return
	}
	table := references.NewTable()
	for _, n := range c.head.nodes {
		for _, provided := range table.Provides(n.Unstructured, "") {
			delete(gone, clusterObject{n.cluster(), provided.ID})
		}
	}
	for _, user := range c.head.nodes {
		for _, need := range slices.DeleteFunc(table.Needs(user.Unstructured, ""), func(need references.Need) bool { return need.Optional }) {
			key := clusterObject{user.cluster(), need.ID}
			n := gone[key]
			if n == nil || c.upgradeOf(n) == nil || user.role == hook && !user.hook().OnUpdate {
				continue
			}
			delete(gone, key)
			c.reportHazard(n, c.upgradeOf(n).trigger(), finding.Fault{
				Severity: finding.Warning, Code: finding.ReferenceMissing, Remedy: "render it on upgrades too, or first deploy " + helmKeep(n),
				Message: "the chart renders " + n.String() + " only at install, so the upgrade deletes it; " + user.String() + " needs it: " + string(need.Effect),
			}, "")
		}
	}
}

type clusterObject struct {
	cluster string
	references.ID
}
