package compare

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// reportForcedUpgrades reports the objects on which upgrade.force fails. Without server-side apply, it sends every object with a PUT.
func (c *Comparison) reportForcedUpgrades() {
	for _, r := range c.head.releases {
		if r.upgrade == nil || !r.resource.enabled("spec", "upgrade", "force") {
			continue
		}
		for _, n := range r.objects {
			refusal, refused := hazard.ReplaceRefusal(n.Unstructured, "spec.upgrade.force")
			if !refused || n.role != regular || n.twin == nil || n.upgradedServerSide() || hasFinding(n, finding.UpdateRefused) {
				continue
			}
			if treat(n.owner, n).serverSide {
				refusal.Unless = "Flux upgrades the release server-side, which ignores the setting"
			}
			c.reportHazard(n, r.fieldEdit("spec.upgrade.force"), finding.Fault{
				Code: finding.UpdateRefused, Message: refusal.Message(n.String()), Remedy: "remove spec.upgrade.force", Object: finding.Object{Field: refusal.Field},
			}, cmp.Or(refusal.Unless, c.doubt(n, nil)))
		}
	}
}
