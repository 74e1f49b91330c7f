package changechecks

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// outOfSync returns the Applications of the new revision that the change puts out of sync, each with one change that does so.
// Argo CD compares no hooks, and does not sync for what it may not prune.
func outOfSync(changes []*compare.Change) map[*compare.Node]*compare.Change {
	out := map[*compare.Node]*compare.Change{}
	for _, ch := range changes {
		n := cmp.Or(ch.After, ch.Before)
		if !n.SyncedByArgo() || n.Hook().Annotation != "" {
			continue
		}
		app, differs := n.Owner, ch.Before == nil || ch.Random > 0
		if ch.After == nil {
			app = app.Counterpart
			differs = app != nil && app.Enabled("spec", "syncPolicy", "automated", "prune")
		} else if !differs {
			differs = len(slices.DeleteFunc(slices.Clone(ch.Fields), compare.IgnoredDifferences(n))) > 0
		}
		if differs && out[app] == nil {
			out[app] = ch
		}
	}
	return out
}

// syncs returns what a sync deletes or fails on although the object may not have changed.
func syncs(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	causes := outOfSync(c.Changes)
	for _, n := range c.Head.Nodes {
		cause := causes[n.Owner]
		var step *compare.Step
		if cause == nil || !n.Owner.Reconciles() { // The commit may turn off pruning or automated sync, which is too late for itself.
			step = recreatingStep(n.Counterpart)
		}
		if cause == nil && step != nil {
			cause = removalFrom(c, step.Applier)
		}
		if cause == nil || n.Implied || !n.Known() {
			continue
		}
		old := predecessor(n)
		if old == nil {
			continue
		}
		at := func(annotation string) compare.Edit { return syncEdit(ctx, c, n, annotation, cause) }
		apply := syncBy(n.Owner, old, n)
		if how, ok := recreatedBySync(old, n); ok {
			if step != nil {
				how.unless = step.Unless
			}
			out = append(out, how.losses(c, old, n, func() compare.Edit { return at(how.annotation) })...)
			if repo.IsOperatorResource(n.Unstructured) { // No webhook can prevent it.
				f := finding.Fault{Code: finding.RecreatedOnSync, Message: n.String() + " is deleted and created again: " + how.why, Remedy: how.remedy}
				out = append(out, harm(n, at(how.annotation), f, how.unless).covering(n))
			}
		} else if why, refused := hazard.SyncRefusal(n.Unstructured, apply); refused && sent(n, apply) {
			unless := cmp.Or(why.Unless, syncDoubt(old, n), doubt(c, n, nil))
			out = append(out, harm(n, at(argocd.AnnotationSyncOptions), refusal(n, why), unless).covering(n))
		}
	}
	return out
}

// syncBy returns how an Application of either revision sends an object.
func syncBy(application, old, n *compare.Node) deploy.Apply {
	return argocd.Application{Resource: application.Unstructured}.Apply(n.Deployed(), old.Unstructured)
}

// sent reports whether a sync sends an object that exists to the API server.
func sent(n *compare.Node, apply deploy.Apply) bool {
	if h := n.Hook(); h.Annotation != "" {
		return h.OnUpdate
	}
	return !apply.OnlyChanged || n.Counterpart == nil || len(slices.DeleteFunc(diff.Fields(n.Counterpart.Object, n.Object), compare.IgnoredDifferences(n))) > 0
}

func recreatedBySync(old, n *compare.Node) (recreation, bool) {
	h, apply := n.Hook(), syncBy(n.Owner, old, n)
	how := recreation{unless: syncDoubt(old, n)}
	const everySync = " in every sync, and this change starts one"
	switch {
	case n.NamedPerRender():
		rule := old.DeleteBy(n.Owner)
		how.why, how.remedy, how.unless = "its name differs in every render", fixedName, rule.PruneUnless
		return how, h.Annotation == "" && rule.Prunes
	case h.DeletedOnUpdate():
		how.why, how.annotation = "it is a hook that Argo CD deletes"+everySync, h.Annotation
		how.remedy = "remove its annotation " + h.Annotation + "; a sync wave orders it without deleting it"
		return how, true
	}
	how.why, how.annotation = "Force=true with Replace=true deletes it"+everySync, argocd.AnnotationSyncOptions
	how.remedy = forceReplaceRemedy(old, n)
	return how, apply.Recreates && sent(n, apply)
}

// recreatingStep returns the step in which an Application syncs the commit with its old spec, if that deletes an object of the base and
// creates it again. The object may be nil.
func recreatingStep(old *compare.Node) *compare.Step {
	if old == nil {
		return nil
	}
	step := old.Owner.OldSpec()
	before := step.Find(old)
	if before == nil || before.Counterpart == nil || !before.Counterpart.SyncedByArgo() {
		return nil
	}
	if how, recreated := recreatedBySync(before, before.Counterpart); !recreated || how.unless != "" {
		return nil
	}
	noticed := slices.DeleteFunc(slices.Clone(step.Change.Changes), onlyRemovesReplacedFields)
	if outOfSync(noticed)[before.Counterpart.Owner] == nil {
		return nil
	}
	return step
}

// onlyRemovesReplacedFields reports whether a change only removes fields from an object with Replace=true. Argo CD does not
// notice a key that is removed from such an object.
func onlyRemovesReplacedFields(ch *compare.Change) bool {
	if ch.Before == nil || ch.After == nil || ch.Random > 0 || !ch.Before.Apply().Replace {
		return false
	}
	return !slices.ContainsFunc(ch.Fields, func(f diff.Field) bool { return f.After != nil })
}

// removalFrom returns the removal of an object from an Application of the base, or nil.
func removalFrom(c *compare.Comparison, application *compare.Node) *compare.Change {
	for _, ch := range c.Changes {
		if ch.After == nil && ch.Before.Owner == application {
			return ch
		}
	}
	return nil
}

// syncDoubt returns a condition under which a sync does not treat an object as the new revision says.
func syncDoubt(old, n *compare.Node) string {
	app := n.Owner
	if app.Kind != argocd.KindApplication {
		return "another tool than Argo CD applies it"
	}
	if !app.Reconciles() {
		return "it is left out of every manual sync"
	}
	replaces := func(app *compare.Node) bool { return syncBy(app, old, n).Replace }
	if !n.Hook().DeletedOnUpdate() && app.Counterpart != nil && replaces(app) && !replaces(app.Counterpart) {
		return "the Application syncs before it gets Replace=true, which only puts it off until the next sync"
	}
	return ""
}

// syncEdit returns the annotation of a written object. Otherwise it returns the edit that starts the sync.
func syncEdit(ctx context.Context, c *compare.Comparison, n *compare.Node, annotation string, cause *compare.Change) compare.Edit {
	if n.Release == nil && deploy.Annotation(n.Unstructured, annotation) != "" {
		path := values.Path{"metadata", "annotations", annotation}
		out := compare.EditAt(n.Entry.Document.At(path), false)
		out.Origin.Field = path.String()
		return out
	}
	if n.Release == nil {
		return compare.EditAt(n.Entry.Document.Position("metadata.name"), false)
	}
	if len(cause.Fields) > 0 {
		return c.Causes(ctx, cause, &cause.Fields[0])[0]
	}
	return c.Causes(ctx, cause, nil)[0]
}
