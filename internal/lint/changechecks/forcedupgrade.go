package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkForcedUpgrades reports the objects on which a forced Helm upgrade fails. Without server-side apply, such an
// upgrade sends every object with a PUT. That fails even for an unchanged manifest if it would remove an immutable
// field that the cluster has filled in, such as the volumeName of a claim.
func checkForcedUpgrades(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if release.Upgrade != nil {
			findings = append(findings, checkForcedUpgrade(comparison, release)...)
		}
	}

	return findings
}

// checkForcedUpgrade returns the findings for one release, at the setting that forces its upgrade.
func checkForcedUpgrade(comparison *compare.Comparison, release *compare.ReleaseNode) []Finding {
	setting := "spec.upgrade.force"
	if isUpgradedByHelmCommand(release) {
		setting = "--force-replace"
	}

	var findings []Finding
	for _, node := range release.Objects {
		if node.Role != deploy.Regular || node.InOtherRevision == nil {
			continue // Only regular objects that already exist are replaced.
		}

		refusal, refused := hazard.ReplaceRefusal(node.Unstructured, setting)
		if !refused || !node.ApplyRule().Replace {
			continue
		}
		if node.ApplyRule().ServerSide {
			refusal.Unless = "Flux upgrades the release server-side, which ignores the setting"
		}

		fault := updateRefusedFault(node, refusal).WithoutFixes().Advise("remove " + setting)
		edit := release.FieldEdit(setting)
		certainty := compare.CertainUnless(refusal.Unless, unknownInputCondition(comparison, node, nil))
		findings = append(findings, objectFinding(node, edit, fault, certainty).covering(node))
	}

	return findings
}
