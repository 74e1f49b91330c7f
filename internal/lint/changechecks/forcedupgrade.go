package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// forcedUpgrades returns the objects on which upgrade.force fails. Without server-side apply, it
// sends every object with a PUT.
func forcedUpgrades(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if r.Upgrade == nil {
			continue
		}

		setting := "spec.upgrade.force"
		if isUpgradedByHelmCommand(r) {
			setting = "--force-replace"
		}

		for _, n := range r.Objects {
			why, refused := hazard.ReplaceRefusal(n.Unstructured, setting)
			if !refused || n.Role != deploy.Regular || n.InOtherRevision == nil || !n.ApplyRule().Replace {
				continue
			}
			if n.ApplyRule().ServerSide {
				why.Unless = "Flux upgrades the release server-side, which ignores the setting"
			}
			f := updateRefusedFault(n, why).WithoutFixes().Advise("remove " + setting)
			out = append(out, objectFinding(n, r.FieldEdit(setting), f, compare.CertainUnless(why.Unless, unknownInputCondition(c, n, nil))).covering(n))
		}
	}

	return out
}
