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

// checkSyncRefusals reports the objects on which Argo CD's next sync fails, such as a Job with Replace=true.
// By default, a sync sends every object of an Application, so the object itself need not have changed.
func checkSyncRefusals(ctx context.Context, comparison *compare.Comparison) []Finding {
	triggers := findSyncTriggers(comparison.Changes)

	var findings []Finding
	for _, desired := range comparison.Head.Nodes {
		trigger := triggers[desired.Owner]
		if trigger != nil && !desired.Implied && desired.IsKnownInBothRevisions() {
			findings = append(findings, checkSyncedObject(ctx, comparison, desired, trigger)...)
		}
	}

	return findings
}

// checkSyncedObject reports an existing object whose update the API server refuses.
// The trigger is the change that puts its Application out of sync.
func checkSyncedObject(
	ctx context.Context,
	comparison *compare.Comparison,
	desired *compare.Node,
	trigger *compare.Change,
) []Finding {
	live := liveObjectInBase(desired)
	if live == nil {
		return nil
	}

	application := desired.Owner
	if _, isRecreated := recreationBySync(application, live, desired); isRecreated {
		return nil // The object is deleted first, so there is no update to refuse.
	}

	apply := syncApplyRule(application, live, desired)
	refusal, refused := hazard.SyncRefusal(desired.Unstructured, apply)
	if !refused || !isSentOnSync(desired, apply) {
		return nil
	}

	edit := syncEdit(ctx, comparison, desired, argocd.AnnotationSyncOptions, trigger)
	// Any of these conditions lowers the error to a warning.
	certainty := compare.CertainUnless(
		refusal.Unless,
		noAutoSyncCondition(application),
		lateReplaceCondition(live, desired),
		unknownInputCondition(comparison, desired, nil),
	)
	return []Finding{objectFinding(desired, edit, updateRefusedFault(desired, refusal), certainty).covering(desired)}
}

// findSyncTriggers maps each Application of the new revision that goes out of sync to the first change that causes it.
func findSyncTriggers(changes []*compare.Change) map[*compare.Node]*compare.Change {
	triggers := map[*compare.Node]*compare.Change{}
	for _, change := range changes {
		application, isOutOfSync := putsOutOfSync(change)
		if isOutOfSync && triggers[application] == nil {
			triggers[application] = change
		}
	}

	return triggers
}

// putsOutOfSync reports whether the change of an object is a reason to sync, and returns the Application that syncs.
func putsOutOfSync(change *compare.Change) (*compare.Node, bool) {
	node := cmp.Or(change.After, change.Before)
	if !node.SyncedByArgo() {
		return nil, false
	}
	if node.Hook().Annotation != "" {
		return nil, false // Argo CD does not compare hooks.
	}

	if change.After == nil {
		// Argo CD does not sync for a removed object that it may not prune.
		application := node.Owner.InOtherRevision
		prunes := application != nil && application.IsTrueAt("spec", "syncPolicy", "automated", "prune")
		return application, prunes && !argocd.IgnoresExtraneous(node.Unstructured)
	}

	isAdded := change.Before == nil
	hasRandomOutput := change.Random > 0
	return node.Owner, isAdded || hasRandomOutput || len(withoutIgnoredFields(node, change.Fields)) > 0
}

// withoutIgnoredFields returns the changed fields that ignoreDifferences of the object's Application does not cover.
func withoutIgnoredFields(node *compare.Node, fields []diff.Field) []diff.Field {
	return slices.DeleteFunc(slices.Clone(fields), compare.IgnoredDifferences(node))
}

// syncApplyRule returns how an Application of either revision applies the desired object over the live object.
func syncApplyRule(application, live, desired *compare.Node) deploy.Apply {
	tool := argocd.Application{Resource: application.Unstructured}
	return tool.Apply(desired.DeployObject(), live.Unstructured)
}

// isSentOnSync reports whether a sync sends an existing object to the API server.
func isSentOnSync(desired *compare.Node, apply deploy.Apply) bool {
	if hook := desired.Hook(); hook.Annotation != "" {
		return hook.OnUpdate
	}
	if !apply.OnlyChanged || desired.InOtherRevision == nil {
		return true
	}

	changed := diff.Fields(desired.InOtherRevision.Object, desired.Object)
	return len(withoutIgnoredFields(desired, changed)) > 0
}

// noAutoSyncCondition returns an "unless" clause for an owner that may not sync, and "" for an automated Application.
func noAutoSyncCondition(owner *compare.Node) string {
	if owner.Kind != argocd.KindApplication {
		return "another tool than Argo CD applies it"
	}
	if !owner.ReconcilesAutomatically() {
		return "it is left out of every manual sync"
	}

	return ""
}

// lateReplaceCondition returns an "unless" clause if the Application only gets Replace=true from this change, or "".
func lateReplaceCondition(live, desired *compare.Node) string {
	application := desired.Owner
	oldApplication := application.InOtherRevision
	if oldApplication == nil {
		return ""
	}

	if syncApplyRule(application, live, desired).Replace && !syncApplyRule(oldApplication, live, desired).Replace {
		return "the Application syncs before it gets Replace=true, which only puts it off until the next sync"
	}

	return ""
}

// syncEdit returns the line for a finding about a sync. In a plain manifest, that is the given annotation, or else
// the name. For a rendered object, it is the edit behind the trigger of the sync, which must then not be nil.
func syncEdit(
	ctx context.Context,
	comparison *compare.Comparison,
	node *compare.Node,
	annotation string,
	trigger *compare.Change,
) compare.Edit {
	if node.Release != nil {
		var firstField *diff.Field
		if len(trigger.Fields) > 0 {
			firstField = &trigger.Fields[0]
		}
		return comparison.CausingEdits(ctx, trigger, firstField)[0]
	}

	document := node.Entry.Document
	if deploy.Annotation(node.Unstructured, annotation) == "" {
		return editInHead(document.Position("metadata.name"))
	}

	path := values.Path{"metadata", "annotations", annotation}
	edit := editInHead(document.PositionAt(path))
	edit.Origin.Field = path.String()
	return edit
}
