package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// installOnlyObjects warns of the objects that a chart renders only at install, and that an upgrade
// deletes while others still need them.
func installOnlyObjects(c *compare.Comparison) []Finding {
	gone := map[clusterObject]*compare.Node{}
	for _, n := range c.Base.Nodes {
		if n.Stage == compare.InstallOnly && n.InOtherRevision == nil && hazard.DescribeData(n.Unstructured) == "" &&
			n.Deletion() != nil {
			gone[clusterObject{n.Cluster(), references.IDOf(n.Unstructured, "")}] = n
		}
	}

	if len(gone) == 0 {
		return nil
	}

	var out []Finding
	table := references.NewTable()
	for _, n := range c.Head.Nodes {
		for _, provided := range table.Provides(n.Unstructured, "") {
			delete(gone, clusterObject{n.Cluster(), provided.ID})
		}
	}

	for _, user := range c.Head.Nodes {
		for _, need := range slices.DeleteFunc(table.Needs(user.Unstructured, ""), func(need references.Need) bool {
			return need.Optional
		}) {
			key := clusterObject{user.Cluster(), need.ID}
			n := gone[key]
			idle := user.Role == deploy.Hook && !user.Hook().OnUpdate
			if n == nil || c.UpgradeOf(n) == nil || idle {
				continue
			}

			delete(gone, key)
			out = append(out, objectFinding(n, c.UpgradeOf(n).TriggeringEdit(), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ReferenceMissing,
				Message:  "the chart renders " + n.String() + " only at install, so the upgrade deletes it",
				Notes:    []string{user.String() + " needs it: " + string(need.Effect)},
				Fixes:    []finding.Fix{{Do: "render it on upgrades too"}, fixWithSteps("", manualAnnotationStep(n))},
			}, compare.Certainty{}))
		}
	}

	return out
}

type clusterObject struct {
	cluster string
	object.ID
}
