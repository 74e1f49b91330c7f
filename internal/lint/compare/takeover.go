package compare

import (
	"cmp"
	"context"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// storedRelease identifies a release in Helm's storage.
type storedRelease struct {
	cluster, scope string
	gitops.Storage
}

func (r *release) stored() storedRelease {
	return storedRelease{r.resource.cluster(), r.entry.Scope(), gitops.StorageOf(r.resource.Unstructured, r.Key)}
}

// reportTakeovers reports the data that is deleted when a HelmRelease gets the release of another one: Flux upgrades what it finds
// under that name.
func (c *Comparison) reportTakeovers(context.Context) {
	running := map[storedRelease]*release{}
	for _, r := range c.base.releases {
		if r.Applier == chartcheck.Flux && r.Rendered != nil && r.resource.entry.Applier() != nil {
			running[r.stored()] = r
		}
	}
	for _, r := range c.head.releases {
		if r.same || r.Applier != chartcheck.Flux || r.Rendered == nil || r.resource.enabled("spec", "suspend") {
			continue
		}
		old := running[r.stored()]
		if old == nil || old.resource.id == r.resource.id || r.twin != nil && r.twin.stored() == r.stored() || r.resource.placeholder(r.stored()) {
			continue
		}
		c.reportTakeover(old, r)
	}
}

func (c *Comparison) reportTakeover(old, r *release) {
	rendered := map[identity]bool{}
	for _, n := range r.objects {
		rendered[n.id] = rendered[n.id] || n.role == regular
	}
	at, unless := r.resource.whole(), ""
	if r.resource.text("spec", "releaseName") != "" {
		at = r.fieldEdit("spec.releaseName")
	}
	if len(r.Missing) > 0 {
		unless = "the values of " + r.Missing[0] + " prevent it"
	}
	for _, n := range old.objects {
		t := treat(n.owner, n)
		if n.role != regular || rendered[n.id] || !t.prunes || deletionOf(n) != nil {
			continue
		}
		for _, victim := range lostWith(n) {
			c.reportHazard(victim, at, finding.Fault{
				Code: finding.DataLoss, Remedy: "give it another spec.releaseName, or first deploy " + t.keep,
				Message: victim.String() + " is deleted with " + hazard.Data(victim.Unstructured) + ": " + r.resource.String() +
					" has the release name of " + old.resource.String() + ", and replaces that release",
			}, cmp.Or(unless, retained(victim), c.doubt(n, nil)))
		}
	}
}
