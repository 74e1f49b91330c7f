package changechecks

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// clusterObject identifies an object among all clusters of a repository.
type clusterObject struct {
	cluster string
	id      object.ID
}

// checkInstallOnlyObjects warns of objects that a chart renders only at install, as under "if .Release.IsInstall".
// An upgrade deletes such an object, although other objects may still need it.
func checkInstallOnlyObjects(comparison *compare.Comparison) []Finding {
	deleted := deletedInstallOnlyObjects(comparison.Base)
	if len(deleted) == 0 {
		return nil
	}

	// An object is not missed if the new revision provides it in another way.
	table := references.NewTable()
	for _, node := range comparison.Head.Nodes {
		for _, provided := range table.Provides(node.Unstructured, "") {
			delete(deleted, clusterObject{cluster: node.Cluster(), id: provided.ID})
		}
	}

	var findings []Finding
	for _, referrer := range comparison.Head.Nodes {
		for _, need := range table.Needs(referrer.Unstructured, "") {
			key := clusterObject{cluster: referrer.Cluster(), id: need.ID}
			target := deleted[key]
			if target == nil || need.Optional || isHookSkippedOnUpdate(referrer) {
				continue
			}

			upgrade := comparison.UpgradeOf(target)
			if upgrade == nil {
				continue
			}

			fault := installOnlyFault(target, referrer, need)
			findings = append(findings, objectFinding(target, upgrade.TriggeringEdit(), fault, compare.Certainty{}))
			delete(deleted, key) // Each object is reported once.
		}
	}

	return findings
}

// deletedInstallOnlyObjects returns the objects that only the install of a release renders, and that the change
// deletes. It leaves out objects with data, which checkDeletions reports.
func deletedInstallOnlyObjects(base *compare.Side) map[clusterObject]*compare.Node {
	deleted := map[clusterObject]*compare.Node{}
	for _, node := range base.Nodes {
		if node.Stage != compare.InstallOnly || node.InOtherRevision != nil {
			continue
		}

		hasData := hazard.DescribeData(node.Unstructured) != ""
		if !hasData && node.Deletion() != nil {
			key := clusterObject{cluster: node.Cluster(), id: references.IDOf(node.Unstructured, "")}
			deleted[key] = node
		}
	}

	return deleted
}

func installOnlyFault(target, referrer *compare.Node, need references.Need) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Message:  "the chart renders " + target.String() + " only at install, so the upgrade deletes it",
		Notes:    []string{referrer.String() + " needs it: " + string(need.Effect)},
		Fixes: []finding.Fix{
			{Do: "render it on upgrades too"},
			fixWithSteps("", manualAnnotationStep(target)),
		},
	}
}
