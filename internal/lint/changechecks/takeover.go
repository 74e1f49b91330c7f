package changechecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// storedRelease identifies a release in Helm's storage.
type storedRelease struct {
	cluster, scope string
	flux.Storage
}

func stored(r *compare.ReleaseNode) storedRelease {
	return storedRelease{
		r.Resource.Cluster(),
		r.Entry.Scope(),
		flux.HelmRelease{Resource: r.Resource.Unstructured}.Storage(r.Key.Name),
	}
}

// takeovers returns the data that is deleted when a HelmRelease gets the release of another one:
// Flux upgrades what it finds under that name.
func takeovers(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	running := map[storedRelease]*compare.ReleaseNode{}
	for _, r := range c.Base.Releases {
		if r.Applier == chartcheck.Flux && r.Resource.Entry.Applier() != nil {
			running[stored(r)] = r
		}
	}

	for _, r := range c.Head.Releases {
		if r.Applier != chartcheck.Flux || r.Rendered == nil || !r.Resource.ReconcilesAutomatically() {
			continue
		}
		old := running[stored(r)]
		sharedBefore := r.InOtherRevision != nil && stored(r.InOtherRevision) == stored(r)
		if old == nil || old.Resource.ID == r.Resource.ID || sharedBefore || r.Resource.HasPlaceholder(stored(r)) {
			continue
		}
		out = append(out, takeover(c, old, r)...)
	}

	return out
}

func takeover(c *compare.Comparison, old, r *compare.ReleaseNode) (out []Finding) {
	rendered := map[object.ID]bool{}
	for _, n := range r.Objects {
		if n.Role == deploy.Regular {
			rendered[n.ID] = true
		}
	}

	at := r.Resource.WholeObjectEdit()
	unless := ""
	if r.Resource.StringAt("spec", "releaseName") != "" {
		at = r.FieldEdit("spec.releaseName")
	}
	if len(r.DecisiveSources) > 0 {
		unless = "the values of " + r.DecisiveSources[0] + " prevent it"
	}

	for _, n := range old.Objects {
		if rendered[n.ID] || !n.DeleteRule().Prunes || n.Deletion() != nil {
			continue
		}
		for _, victim := range dataDeletedWith(n) {
			f := dataLossFault(
				victim,
				r.Resource.String()+" has the release name of "+old.Resource.String()+", and replaces that release",
			).
				Advise("correct spec.releaseName so that the two differ")
			out = append(out, objectFinding(victim, at, f, compare.CertainUnless(unless, dataRetainedCondition(victim), unknownInputCondition(c, n, nil))))
		}
	}

	return out
}

// refusedTakeovers finds the objects that get another owner and another immutable field. That works
// if the old owner deletes the object first, and never if its deletion waits for the new owner.
func refusedTakeovers(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range c.Changes {
		if len(ch.Fields) == 0 || ch.After.Role != deploy.Regular {
			continue
		}

		n := ch.After
		d := ch.Before.Deletion()
		apply := ch.After.ApplyRule()
		if d == nil || apply.CreateOnly || apply.RecreatesRefused || !(compare.RefusedObject{Node: n}).BlocksDeletion(d) {
			continue
		}

		refusals := hazard.Refusals(ctx, ch.Before.Unstructured, n.Unstructured, apply.KeepsDefaults())
		if len(refusals) == 0 {
			continue
		}

		r := refusals[0]
		f := updateRefusedFault(n, r).WithoutFixes().
			WithNote(fmt.Sprintf("%s therefore fails, and the running object is never deleted", n.Owner)).
			Advise("keep " + r.Field + " as " + ch.Before.Owner.String() + " has it")
		out = append(
			out,
			objectFinding(n, editCausingPaths(ctx, c, ch, values.PathOf(n.Object, r.Field)), f, compare.CertainUnless(r.Unless, unknownInputCondition(c, n, r.Changed))),
		)
	}

	return out
}
