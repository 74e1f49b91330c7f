package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// recreation says why an object is deleted whenever its applier runs, whether or not the object itself has changed.
type recreation struct {
	why, unless string
	// steps end the recreation.
	steps []finding.Step
	// annotation is the one that asks for it, if any.
	annotation string
}

// upgradeRecreations returns the data that Helm deletes in every upgrade, or when an install finds a hook that exists.
func upgradeRecreations(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if !r.Applier.RunsHelm() || !r.Resource.ReconcilesAutomatically() {
			continue
		}

		recreated := recreatedByInstall
		at := r.Resource.WholeObjectEdit
		switch reinstall := r.InOtherRevision.ReinstallField(); {
		case r.InOtherRevision == nil:
		case reinstall != "":
			at = func() compare.Edit { return r.FieldEdit(reinstall) }
		case r.Upgrade != nil || upgradedByEveryCommit(r):
			recreated = recreatedByUpgrade
			at = (&compare.Upgrade{Before: r.InOtherRevision, After: r}).TriggeringEdit
		default:
			continue
		}

		for _, n := range r.Objects {
			old := liveObjectInBase(n)
			if old == nil {
				continue
			}
			if how, ok := recreated(old, n); ok {
				out = append(out, how.losses(c, old, n, at)...)
			}
		}
	}

	return out
}

func recreatedByInstall(_, n *compare.Node) (recreation, bool) {
	h := n.Hook()
	deleted := h.DeletedBefore || h.DeletedAfter
	return recreation{
		why:   "it is a hook that Helm deletes in an install, and this change starts one",
		steps: []finding.Step{{Do: "remove its annotation " + helm.AnnotationHook}},
	}, h.OnInstall && deleted && !n.HasVolatileName()
}

// upgradedByEveryCommit reports whether the version of a chart in this repository includes the commit.
func upgradedByEveryCommit(r *compare.ReleaseNode) bool {
	_, local := r.ChartFolder()
	return local && r.Entry.VersionHasRevision()
}

func recreatedByUpgrade(old, n *compare.Node) (recreation, bool) {
	h := n.Hook()
	if n.HasVolatileName() {
		how := recreation{why: "its name differs in every upgrade", steps: []finding.Step{{Do: fixedName}}}
		return how, old.DeleteRuleOf(n.Owner).Prunes
	}

	how := recreation{
		why:        "it is a hook that Helm deletes in every upgrade, and this change starts one",
		annotation: h.Annotation,
		steps: []finding.Step{
			{Do: "first remove its annotation " + helm.AnnotationHook + " in a commit of its own"},
		},
	}
	if before := old.Hook(); before.Annotation != "" && !before.OnInstall {
		how.unless = firstUpgradeCondition
	}

	return how, h.DeletedOnUpdate()
}

// liveObjectInBase returns the object of the base that has the name of this one in the cluster, as a hook or not.
func liveObjectInBase(n *compare.Node) *compare.Node {
	if n.InOtherRevision != nil && persistsInCluster(n.InOtherRevision) {
		return n.InOtherRevision
	}
	for _, old := range n.Side.Other.NodesByID[n.ID] {
		if persistsInCluster(old) && old.SharesAPIServer(n) {
			return old
		}
	}
	return nil
}

// persistsInCluster reports whether the cluster has an object between two runs of its applier.
func persistsInCluster(n *compare.Node) bool {
	h := n.Hook()
	stays := h.Annotation == "" || h.PersistsBetweenRuns()
	return stays && !n.Implied && n.GetName() != ""
}

// losses returns what is lost with an object that is deleted and created again. The edit is found only if needed.
func (how recreation) losses(c *compare.Comparison, old, n *compare.Node, at func() compare.Edit) []Finding {
	if !n.IsKnownInBothRevisions() || old.Deletion() != nil {
		return nil
	}

	lost := dataDeletedWith(old)
	out := make([]Finding, len(lost))
	for i, victim := range lost {
		subject := n
		why := how.why
		if victim != old {
			subject, why = victim, "it goes with "+n.String()+", which is deleted because "+why
		}
		f := dataLossFault(victim, why).WithFix(fixWithSteps("", how.steps...))
		out[i] = objectFinding(subject, at(), f, compare.CertainUnless(how.unless, dataRetainedCondition(victim), unknownInputCondition(c, n, nil))).covering(n)
	}

	return out
}
