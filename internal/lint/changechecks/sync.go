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
			differs = app != nil && app.Enabled("spec", "syncPolicy", "automated", "prune") && !argocd.IgnoresExtraneous(n.Unstructured)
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
		old, cause := predecessor(n), causes[n.Owner]
		if old == nil || n.Implied || !n.Known() {
			continue
		}
		at := func(annotation string) compare.Edit { return syncEdit(ctx, c, n, annotation, cause) }
		var how recreation
		var recreated bool
		if cause != nil {
			how, recreated = recreatedBySync(old, n)
		}
		if !recreated || how.unless != "" {
			if early, ok := recreatedByOldSpec(old); ok {
				how, recreated = early, true
			}
		}
		if recreated {
			edit := func() compare.Edit {
				if cause == nil && n.Release != nil {
					tooLate, _ := changeOfSpec(ctx, c, old.Owner.OldSpec())
					return tooLate
				}
				return at(how.annotation)
			}
			out = append(out, how.losses(c, old, n, edit)...)
			if repo.IsOperatorResource(n.Unstructured) { // No webhook can prevent it.
				f := finding.Fault{Code: finding.RecreatedOnSync, Message: n.String() + " is deleted and created again: " + how.why, Remedy: how.remedy}
				out = append(out, harm(n, edit(), f, how.unless).covering(n))
			}
		}
		if recreated || cause == nil {
			continue
		}
		apply := syncBy(n.Owner, old, n)
		if why, refused := hazard.SyncRefusal(n.Unstructured, apply); refused && sent(n, apply) {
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

// recreatedByOldSpec is recreatedBySync for the step in which an Application reads the commit with its old spec. A change to that spec,
// such as turning off automated sync, comes too late for the commit that has it.
func recreatedByOldSpec(old *compare.Node) (recreation, bool) {
	step := old.Owner.OldSpec()
	before := step.Find(old)
	if before == nil || len(lostWith(old)) == 0 && !repo.IsOperatorResource(old.Unstructured) {
		return recreation{}, false
	}
	for _, after := range step.Change.Head.Named[before.ID] {
		if !after.OwnedBy(argocd.KindApplication) || predecessor(after) != before {
			continue
		}
		if how, recreated := recreatedBySync(before, after); recreated && how.unless == "" {
			how.unless = step.Unless
			noticed := slices.DeleteFunc(slices.Clone(step.Change.Changes), onlyRemovesReplacedKeys)
			return how, outOfSync(noticed)[after.Owner] != nil
		}
	}
	return recreation{}, false
}

// onlyRemovesReplacedKeys reports whether a change only removes map keys, or list items with a merge key, from an object with Replace=true.
// Argo CD starts no sync for that.
func onlyRemovesReplacedKeys(ch *compare.Change) bool {
	if ch.Before == nil || ch.After == nil || ch.Random > 0 || !ch.Before.Apply().Replace {
		return false
	}
	return !slices.ContainsFunc(ch.Fields, func(f diff.Field) bool { return f.After != nil })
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
