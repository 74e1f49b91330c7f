package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// syncs returns the Applications of the new revision that the change puts out of sync, each with one change that does so.
// Argo CD compares no hooks, and does not sync for what it may not prune.
func (c *Comparison) syncs() map[*node]*change {
	out := map[*node]*change{}
	for _, ch := range c.changes {
		n := cmp.Or(ch.after, ch.before)
		if !n.syncedByArgo() || n.hook().Annotation != "" {
			continue
		}
		app, differs := n.owner, ch.before == nil || ch.random > 0
		if ch.after == nil {
			app = app.twin
			differs = app != nil && app.enabled("spec", "syncPolicy", "automated", "prune")
		} else if !differs {
			differs = len(slices.DeleteFunc(slices.Clone(ch.fields), ignoredDifferences(n))) > 0
		}
		if differs && out[app] == nil {
			out[app] = ch
		}
	}
	return out
}

// syncedByArgo includes the charts of a kustomization file, whose applier the files do not tell, and which Flux does not build.
func (n *node) syncedByArgo() bool {
	return n.ownedBy(kindApplication) || n.release != nil && n.release.Applier == chartcheck.Kustomize
}

// reportSyncs reports what a sync deletes or fails on although the object may not have changed.
func (c *Comparison) reportSyncs(ctx context.Context) {
	syncs := c.syncs()
	for _, n := range c.head.nodes {
		cause := syncs[n.owner]
		if cause == nil || n.implied {
			continue
		}
		old := n.predecessor()
		if old == nil {
			continue
		}
		at := func(annotation string) edit { return c.syncEdit(ctx, n, annotation, cause) }
		if how, ok := recreatedBySync(old, n); ok {
			c.reportRecreation(old, n, how, func() edit { return at(how.annotation) })
			c.reportRecreatedResource(n, how, at)
			continue
		}
		s := hazard.SyncOf(n.owner.Unstructured, n.Unstructured, old.Unstructured)
		refusal, refused := s.Refusal(n.Unstructured)
		if !refused || !n.sent(s) || !n.known() {
			continue
		}
		dropWarning(n, finding.UpdateRefused)
		if !hasFinding(n, finding.UpdateRefused) {
			c.reportHazard(n, at(argocd.AnnotationSyncOptions), finding.Fault{
				Code: finding.UpdateRefused, Message: refusal.Message(n.String()), Remedy: refusal.Remedy, Object: finding.Object{Field: refusal.Field},
			}, cmp.Or(refusal.Unless, syncDoubt(old, n), c.doubt(n, nil)))
		}
	}
}

// sent reports whether a sync sends an object that exists to the API server.
func (n *node) sent(s hazard.Sync) bool {
	if h := n.hook(); h.Annotation != "" {
		return h.OnUpdate
	}
	return !s.OnlyChanged || n.twin == nil || len(slices.DeleteFunc(diff.Fields(n.twin.Object, n.Object), ignoredDifferences(n))) > 0
}

func recreatedBySync(old, n *node) (recreation, bool) {
	h, s := n.hook(), hazard.SyncOf(n.owner.Unstructured, n.Unstructured, old.Unstructured)
	how := recreation{unless: syncDoubt(old, n)}
	const everySync = " in every sync, and this change starts one"
	switch {
	case n.namedPerRender():
		t := treat(n.owner, old)
		how.why, how.remedy, how.unless = "its name differs in every render", "give it a fixed name, and first deploy "+t.keep, t.unless
		return how, h.Annotation == "" && t.prunes
	case h.DeletedOnUpdate():
		how.why, how.annotation = "it is a hook that Argo CD deletes"+everySync, h.Annotation
		how.remedy = "remove its annotation " + h.Annotation + "; a sync wave orders it without deleting it"
		return how, true
	}
	how.why, how.annotation = "Force=true with Replace=true deletes it"+everySync, argocd.AnnotationSyncOptions
	how.remedy = "remove Force=true from the manifest and, before that syncs, from the annotation of the live object, where Argo CD reads it too"
	return how, s.Recreates(n.Unstructured) && n.sent(s)
}

// syncDoubt returns a condition under which a sync does not treat an object as the new revision says.
func syncDoubt(old, n *node) string {
	app := n.owner
	if app.id.kind != kindApplication {
		return "another tool than Argo CD applies it"
	}
	if !app.reconciles() {
		return "it is left out of every manual sync"
	}
	replaces := func(app *node) bool { return hazard.SyncOf(app.Unstructured, n.Unstructured, old.Unstructured).Replace }
	if !n.hook().DeletedOnUpdate() && app.twin != nil && replaces(app) && !replaces(app.twin) {
		return "the Application syncs before it gets Replace=true, which only puts it off until the next sync"
	}
	return ""
}

// reportRecreatedResource reports one of our own resources that a sync deletes, which no webhook can prevent.
func (c *Comparison) reportRecreatedResource(n *node, how recreation, at func(annotation string) edit) {
	if !repo.IsOperatorGroup(n.GroupVersionKind().Group) || !n.known() {
		return
	}
	if dropWarning(n, finding.RecreatedOnSync); !hasFinding(n, finding.RecreatedOnSync) {
		c.reportHazard(n, at(how.annotation), finding.Fault{
			Code: finding.RecreatedOnSync, Message: n.String() + " is deleted and created again: " + how.why, Remedy: how.remedy,
		}, how.unless)
	}
}

func hasFinding(n *node, code finding.Code) bool {
	return slices.ContainsFunc(n.entry.Findings, func(f lint.Finding) bool { return f.Code == code && n.isSubjectOf(f) })
}

// syncEdit returns the annotation of a written object. Otherwise it returns the edit that starts the sync.
func (c *Comparison) syncEdit(ctx context.Context, n *node, annotation string, cause *change) edit {
	if n.release == nil && n.annotation(annotation) != "" {
		path := values.Path{"metadata", "annotations", annotation}
		out := editAt(n.entry.Document.At(path), false)
		out.origin.Field = path.String()
		return out
	}
	if n.release == nil {
		return editAt(n.entry.Document.Position("metadata.name"), false)
	}
	if len(cause.fields) > 0 {
		return c.causes(ctx, cause, &cause.fields[0])[0]
	}
	return c.causes(ctx, cause, nil)[0]
}
