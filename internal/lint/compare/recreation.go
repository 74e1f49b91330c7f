package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// recreation says why an object is deleted whenever its applier runs, whether or not the object itself has changed.
type recreation struct {
	why, remedy, unless string
	// annotation is the one that asks for it, if any.
	annotation string
}

// reportUpgradeRecreations reports the data that Helm deletes in every upgrade, or when an install finds a hook that exists.
func (c *Comparison) reportUpgradeRecreations(context.Context) {
	for _, r := range c.head.releases {
		if r.Applier != chartcheck.Flux || !r.resource.reconciles() {
			continue
		}
		switch reinstall := reinstalledFor(r.twin); {
		case r.twin == nil:
			c.reportRecreations(r, recreatedByInstall, r.resource.whole)
		case reinstall != "":
			c.reportRecreations(r, recreatedByInstall, func() edit { return r.fieldEdit(reinstall) })
		case r.upgrade != nil || r.upgradedByEveryCommit():
			c.reportRecreations(r, recreatedByUpgrade, (&upgrade{before: r.twin, after: r}).trigger)
		}
	}
}

func (c *Comparison) reportRecreations(r *release, recreated func(old, n *node) (recreation, bool), at func() edit) {
	for _, n := range r.objects {
		if old := n.predecessor(); old != nil {
			if how, ok := recreated(old, n); ok {
				c.reportRecreation(old, n, how, at)
			}
		}
	}
}

func recreatedByInstall(_, n *node) (recreation, bool) {
	h := n.hook()
	return recreation{
		why:    "it is a hook that Helm deletes when it installs the release, which this change makes it do",
		remedy: "give it the annotation helm.sh/hook-delete-policy: hook-failed, or another name",
	}, h.OnInstall && (h.DeletedBefore || h.DeletedAfter) && !n.namedPerRender()
}

// upgradedByEveryCommit reports whether the version of a chart in this repository includes the commit.
func (r *release) upgradedByEveryCommit() bool {
	_, local := r.folder()
	return local && r.resource.text("spec", "chart", "spec", "reconcileStrategy") == "Revision"
}

func recreatedByUpgrade(old, n *node) (recreation, bool) {
	h := n.hook()
	if h.Annotation == "" && n.namedPerRender() {
		t := treat(n.owner, old)
		return recreation{why: "its name differs in every upgrade", remedy: "give it a fixed name, and first deploy " + t.keep}, t.prunes
	}
	how := recreation{
		why: "it is a hook that Helm deletes in every upgrade, and this change starts one", annotation: h.Annotation,
		remedy: "remove pre-upgrade and post-upgrade from its annotation " + helm.AnnotationHook,
	}
	if before := old.hook(); before.Annotation != "" && !before.OnInstall {
		how.unless = firstUpgrade
	}
	return how, h.DeletedOnUpdate() && !n.namedPerRender()
}

// hook reads the hook annotations as the applier of the object does.
func (n *node) hook() deploy.HookRun {
	switch {
	case n.syncedByArgo():
		return argocd.HookOf(n.Unstructured)
	case n.release != nil && n.release.Applier == chartcheck.Flux:
		return helm.HookOf(n.Unstructured, n.release.Check.SkippedHooks)
	}
	return deploy.HookRun{}
}

// predecessor returns the object of the base that has the name of this one in the cluster, as a hook or not.
func (n *node) predecessor() *node {
	if n.twin != nil && n.twin.exists() {
		return n.twin
	}
	for _, old := range n.side.other.named[n.id] {
		if old.exists() && old.scope() == n.scope() && old.destination() == n.destination() {
			return old
		}
	}
	return nil
}

// exists reports whether the cluster has an object between two runs of its applier.
func (n *node) exists() bool {
	h := n.hook()
	return !n.implied && n.GetName() != "" && (h.Annotation == "" || h.Stays())
}

// reportRecreation reports what is lost with an object that is deleted and created again. The edit is found only if needed.
func (c *Comparison) reportRecreation(old, n *node, how recreation, at func() edit) {
	lost := lostWith(old)
	if len(lost) == 0 || !n.known() || deletionOf(old) != nil {
		return
	}
	dropWarning(n, finding.RecreatedOnSync)
	for _, victim := range lost {
		f := finding.Fault{Code: finding.DataLoss, Message: victim.String() + " is deleted with " + hazard.Data(victim.Unstructured) + ": ", Remedy: how.remedy}
		subject := n
		if victim != old {
			f.Message, subject = f.Message+n.String()+" takes it along, because ", victim
		}
		f.Message += how.why
		c.reportHazard(subject, at(), f, cmp.Or(how.unless, retained(victim), c.doubt(n, nil)))
	}
}

// lostWith returns the objects of the base that hold data and go when one is deleted: itself, and those that it applies and takes along.
func lostWith(deleted *node) []*node {
	if hazard.Data(deleted.Unstructured) != "" {
		return []*node{deleted}
	}
	if !slices.Contains([]string{kindHelmRelease, kindKustomization, kindResourceSet, kindApplication, kindApplicationSet}, deleted.id.kind) {
		return nil
	}
	var out []*node
	for _, n := range deleted.side.nodes {
		if hazard.Data(n.Unstructured) == "" {
			continue
		}
		for at := n; at.role == regular && at.owner != nil && treat(at.owner, at).cascades; at = at.owner {
			if at.owner == deleted {
				out = append(out, n)
			}
		}
	}
	return out
}

// dropWarning removes what the check of one revision foresaw for an object, now that the change makes it happen.
func dropWarning(n *node, code finding.Code) {
	n.entry.Findings = slices.DeleteFunc(n.entry.Findings, func(f lint.Finding) bool {
		return f.Code == code && f.Severity == finding.Warning && !f.Transition && n.isSubjectOf(f)
	})
}

// isSubjectOf reports whether a finding of the object's entry is about the object.
func (n *node) isSubjectOf(f lint.Finding) bool {
	if f.Object.Kind == "" {
		return n.release == nil
	}
	return f.Object.Kind == n.GetKind() && f.Object.Name == n.GetName()
}
