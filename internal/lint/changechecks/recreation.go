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
		if !r.Applier.RunsHelm() || !r.Resource.Reconciles() {
			continue
		}

		recreated := recreatedByInstall
		at := r.Resource.Whole
		switch reinstall := r.Counterpart.ReinstalledFor(); {
		case r.Counterpart == nil:
		case reinstall != "":
			at = func() compare.Edit { return r.FieldEdit(reinstall) }
		case r.Upgrade != nil || upgradedByEveryCommit(r):
			recreated = recreatedByUpgrade
			at = (&compare.Upgrade{Before: r.Counterpart, After: r}).Trigger
		default:
			continue
		}

		for _, n := range r.Objects {
			old := predecessor(n)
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
	}, h.OnInstall && deleted && !n.NamedPerRender()
}

// upgradedByEveryCommit reports whether the version of a chart in this repository includes the commit.
func upgradedByEveryCommit(r *compare.ReleaseNode) bool {
	_, local := r.Folder()
	return local && r.Entry.VersionHasRevision()
}

func recreatedByUpgrade(old, n *compare.Node) (recreation, bool) {
	h := n.Hook()
	if n.NamedPerRender() {
		how := recreation{why: "its name differs in every upgrade", steps: []finding.Step{{Do: fixedName}}}
		return how, old.DeleteBy(n.Owner).Prunes
	}

	how := recreation{
		why:        "it is a hook that Helm deletes in every upgrade, and this change starts one",
		annotation: h.Annotation,
		steps: []finding.Step{
			{Do: "first remove its annotation " + helm.AnnotationHook + " in a commit of its own"},
		},
	}
	if before := old.Hook(); before.Annotation != "" && !before.OnInstall {
		how.unless = firstUpgrade
	}

	return how, h.DeletedOnUpdate()
}

// predecessor returns the object of the base that has the name of this one in the cluster, as a hook or not.
func predecessor(n *compare.Node) *compare.Node {
	if n.Counterpart != nil && exists(n.Counterpart) {
		return n.Counterpart
	}
	for _, old := range n.Side.Other.Named[n.ID] {
		if exists(old) && old.Beside(n) {
			return old
		}
	}
	return nil
}

// exists reports whether the cluster has an object between two runs of its applier.
func exists(n *compare.Node) bool {
	h := n.Hook()
	stays := h.Annotation == "" || h.Stays()
	return stays && !n.Implied && n.GetName() != ""
}

// losses returns what is lost with an object that is deleted and created again. The edit is found only if needed.
func (how recreation) losses(c *compare.Comparison, old, n *compare.Node, at func() compare.Edit) []Finding {
	if !n.Known() || old.Deletion() != nil {
		return nil
	}

	lost := lostWith(old)
	out := make([]Finding, len(lost))
	for i, victim := range lost {
		subject := n
		why := how.why
		if victim != old {
			subject, why = victim, "it goes with "+n.String()+", which is deleted because "+why
		}
		f := loss(victim, why).WithFix(procedure("", how.steps...))
		out[i] = harm(subject, at(), f, compare.CertainUnless(how.unless, retained(victim), doubt(c, n, nil))).covering(n)
	}

	return out
}
