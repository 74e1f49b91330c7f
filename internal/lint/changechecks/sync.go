package changechecks

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// outOfSync returns the Applications of the new revision that the change puts out of sync, each
// with one change that does so. Argo CD compares no hooks, and does not sync for what it may not
// prune.
func outOfSync(changes []*compare.Change) map[*compare.Node]*compare.Change {
	out := map[*compare.Node]*compare.Change{}
	for _, ch := range changes {
		n := cmp.Or(ch.After, ch.Before)
		if !n.SyncedByArgo() || n.Hook().Annotation != "" {
			continue
		}

		app := n.Owner
		differs := ch.Before == nil || ch.Random > 0
		if ch.After == nil {
			app = app.InOtherRevision
			differs = app != nil && app.IsTrueAt("spec", "syncPolicy", "automated", "prune") &&
				!argocd.IgnoresExtraneous(n.Unstructured)
		} else if !differs {
			differs = len(slices.DeleteFunc(slices.Clone(ch.Fields), compare.IgnoredDifferences(n))) > 0
		}
		if differs && out[app] == nil {
			out[app] = ch
		}
	}

	return out
}

// syncRefusals returns the objects on which a sync fails, although they may not have changed.
func syncRefusals(ctx context.Context, c *compare.Comparison) []Finding {
	causes := outOfSync(c.Changes)

	var out []Finding
	for _, n := range c.Head.Nodes {
		old := liveObjectInBase(n)
		cause := causes[n.Owner]
		if old == nil || cause == nil || n.Implied || !n.IsKnownInBothRevisions() {
			continue
		}

		if _, recreated := recreatedBySync(n.Owner, old, n); recreated {
			continue
		}

		apply := syncBy(n.Owner, old, n)
		why, refused := hazard.SyncRefusal(n.Unstructured, apply)
		if !refused || !isSentOnSync(n, apply) {
			continue
		}

		at := syncEdit(ctx, c, n, argocd.AnnotationSyncOptions, cause)
		unless := cmp.Or(why.Unless, noAutoSyncCondition(n.Owner), lateReplace(old, n), unknownInputCondition(c, n, nil))
		out = append(out, objectFinding(n, at, updateRefusedFault(n, why), compare.CertainUnless(unless)).covering(n))
	}

	return out
}

// syncBy returns how an Application of either revision sends an object.
func syncBy(application, old, n *compare.Node) deploy.Apply {
	return argocd.Application{Resource: application.Unstructured}.Apply(n.DeployObject(), old.Unstructured)
}

// isSentOnSync reports whether a sync sends an object that exists to the API server.
func isSentOnSync(n *compare.Node, apply deploy.Apply) bool {
	if h := n.Hook(); h.Annotation != "" {
		return h.OnUpdate
	}
	return !apply.OnlyChanged || n.InOtherRevision == nil ||
		len(slices.DeleteFunc(diff.Fields(n.InOtherRevision.Object, n.Object), compare.IgnoredDifferences(n))) > 0
}

// noAutoSyncCondition returns a condition for an owner that does not sync by itself. It is empty for an automated Application.
func noAutoSyncCondition(owner *compare.Node) string {
	if owner.Kind != argocd.KindApplication {
		return "another tool than Argo CD applies it"
	}

	if !owner.ReconcilesAutomatically() {
		return "it is left out of every manual sync"
	}

	return ""
}

// lateReplace returns a condition for an object whose Application gets Replace=true from this change.
func lateReplace(old, n *compare.Node) string {
	before := n.Owner.InOtherRevision
	if before != nil && syncBy(n.Owner, old, n).Replace && !syncBy(before, old, n).Replace {
		return "the Application syncs before it gets Replace=true, which only puts it off until the next sync"
	}

	return ""
}

// syncEdit returns the annotation of a written object. Otherwise it returns the edit that starts the sync.
func syncEdit(
	ctx context.Context,
	c *compare.Comparison,
	n *compare.Node,
	annotation string,
	cause *compare.Change,
) compare.Edit {
	if n.Release == nil && deploy.Annotation(n.Unstructured, annotation) != "" {
		path := values.Path{"metadata", "annotations", annotation}
		out := compare.EditAt(n.Entry.Document.PositionAt(path), false)
		out.Origin.Field = path.String()
		return out
	}
	if n.Release == nil {
		return compare.EditAt(n.Entry.Document.Position("metadata.name"), false)
	}
	if len(cause.Fields) > 0 {
		return c.CausingEdits(ctx, cause, &cause.Fields[0])[0]
	}
	return c.CausingEdits(ctx, cause, nil)[0]
}
