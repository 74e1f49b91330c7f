package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// syncRecreation is an object that an Argo CD Application deletes and creates again whenever it syncs, such as a
// claim that is a hook, or that has the sync options Force=true and Replace=true.
type syncRecreation struct {
	recreation
	// application syncs the object. It belongs to the base revision if it syncs with its old spec.
	application *compare.Node
	// live is the object in the base revision.
	live *compare.Node
	// subject is the object in the new revision, or the live object if only the old spec still applies it.
	subject *compare.Node
	// needsIgnore says that the commits of the fix get this finding too, so they need a temporary ignore.
	needsIgnore bool
}

// checkSyncRecreations reports the data that a sync deletes, whether or not its object has changed.
// The files cannot show when Argo CD starts a sync, so every change that touches the Application counts.
func checkSyncRecreations(ctx context.Context, comparison *compare.Comparison) []Finding {
	recreations := findSyncRecreations(comparison)
	if len(recreations) == 0 {
		return nil
	}

	reach := newChangeReach(comparison)
	triggers := findSyncTriggers(comparison.Changes)

	var findings []Finding
	for _, recreated := range recreations {
		trigger := triggers[recreated.subject.Owner]

		switch {
		case reach.includesApplication(recreated.application):
			findings = append(findings, recreated.report(ctx, comparison, trigger)...)
		case !recreated.certainty.IsCertain() || !reach.includesClusterOf(recreated.subject):
			continue
		case usesRevision(recreated.application):
			recreated.reason += ", because the Application uses $ARGOCD_APP_REVISION"
			findings = append(findings, recreated.report(ctx, comparison, trigger)...)
		default:
			findings = append(findings, recreated.reportPossibleSync(ctx, comparison))
		}
	}

	return findings
}

// findSyncRecreations returns the most certain recreation of each object that must not be recreated.
func findSyncRecreations(comparison *compare.Comparison) []syncRecreation {
	desiredByLive := map[*compare.Node][]*compare.Node{}
	for _, desired := range comparison.Head.Nodes {
		live := liveObjectInBase(desired)
		if live != nil && !desired.Implied && desired.IsKnownInBothRevisions() {
			desiredByLive[live] = append(desiredByLive[live], desired)
		}
	}

	var recreations []syncRecreation
	for _, live := range comparison.Base.Nodes {
		subjects := desiredByLive[live]
		if len(subjects) == 0 && persistsInCluster(live) && live.IsKnownInBothRevisions() {
			// The new revision does not have the object, but the old spec of its Application may still build it.
			subjects = []*compare.Node{live}
		}

		for _, subject := range subjects {
			recreated, found := recreationByEitherSpec(live, subject)
			if found && mustNotBeRecreated(live) {
				recreated.live = live
				recreated.subject = subject
				recreations = append(recreations, recreated)
			}
		}
	}

	return recreations
}

// mustNotBeRecreated reports whether deleting an object loses data, or deletes a resource of our operator.
func mustNotBeRecreated(live *compare.Node) bool {
	return len(dataDeletedWith(live)) > 0 || repo.IsOperatorResource(live.Unstructured)
}

// recreationByEitherSpec reports whether an Application recreates an object with its new spec or with its old spec.
func recreationByEitherSpec(live, subject *compare.Node) (recreated syncRecreation, found bool) {
	if subject != live && subject.SyncedByArgo() {
		recreated, found = recreationBySync(subject.Owner, live, subject)
	}
	if found && recreated.certainty.IsCertain() {
		return recreated, true
	}

	// An automated Application can sync this commit before it gets its new spec.
	// Turning off automated sync therefore only protects later commits.
	if manifest := manifestUnderOldSpec(live, subject); manifest != nil {
		byOldSpec, ok := recreationBySync(live.Owner, live, manifest)
		if ok && byOldSpec.certainty.IsCertain() {
			return byOldSpec, true
		}
	}

	return recreated, found
}

// manifestUnderOldSpec returns the object as an automated Application of the base builds it from the new files, or nil.
func manifestUnderOldSpec(live, subject *compare.Node) *compare.Node {
	if !live.OwnedBy(argocd.KindApplication) || !live.Owner.ReconcilesAutomatically() {
		return nil
	}

	step := live.Owner.OldSpecStep()
	liveInStep := step.Find(live)
	if liveInStep == nil {
		// Without a build from the old spec, the new manifest of the same Application stands in.
		keepsApplication := subject.Owner != nil && subject.Owner == live.Owner.InOtherRevision
		if keepsApplication {
			return subject
		}
		return nil
	}

	for _, manifest := range step.Comparison.Head.NodesByID[liveInStep.ID] {
		if manifest.OwnedBy(argocd.KindApplication) && liveObjectInBase(manifest) == liveInStep {
			return manifest
		}
	}

	return nil
}

// recreationBySync reports whether an Application deletes a live object in order to apply its manifest.
// The causes are a name that differs in every render, a hook annotation, and Force=true with Replace=true.
func recreationBySync(application, live, manifest *compare.Node) (syncRecreation, bool) {
	hook := manifest.Hook()
	recreated := syncRecreation{application: application}

	if manifest.HasVolatileName() {
		rule := live.DeleteRuleOf(application)
		recreated.reason = "its name differs in every render"
		recreated.certainty = compare.CertainUnless(rule.PruneUnless)
		recreated.fixSteps = []finding.Step{{Do: adviceUseLiveName}}
		return recreated, hook.Annotation == "" && rule.Prunes
	}

	recreated.certainty = compare.CertainUnless(noAutoSyncCondition(application))
	frequency := " in every sync"
	if recreated.certainty.IsCertain() {
		frequency += ", and any commit can start one"
	}

	switch {
	case hook.DeletedOnUpdate():
		recreated.reason = "it is a hook that Argo CD deletes" + frequency
		recreated.annotation = hook.Annotation
		recreated.fixSteps = []finding.Step{
			{Do: "remove its annotation " + hook.Annotation + " (a sync wave orders it without deleting it)"},
		}
	case isForceReplaced(application, live, manifest):
		recreated.reason = "Force=true with Replace=true deletes it" + frequency
		recreated.annotation = argocd.AnnotationSyncOptions
		recreated.fixSteps = forceReplaceSteps(application, live)
		recreated.needsIgnore = hasForceOption(live)
		if !hasForceOption(manifest) {
			// This commit is the repair, and without automated sync the user can still correct the live object.
			recreated.certainty = compare.UnlikelyIf(recreated.certainty.Unless)
		}
	default:
		return syncRecreation{}, false
	}

	return recreated, true
}

// isForceReplaced reports whether a sync sends an object with options that delete the live object first.
func isForceReplaced(application, live, manifest *compare.Node) bool {
	apply := syncApplyRule(application, live, manifest)
	if live.OwnedBy(argocd.KindApplication) && live.Owner.ID != application.ID {
		// Another Application changes the tracking annotation, so it sends even an unchanged manifest.
		apply.OnlyChanged = false
	}

	return apply.Recreates && isSentOnSync(manifest, apply)
}

// report returns the findings for a change that touches the Application.
// The trigger is the change that puts the Application out of sync, or nil.
func (r syncRecreation) report(ctx context.Context, comparison *compare.Comparison, trigger *compare.Change) []Finding {
	edit := r.locateEdit(ctx, comparison, trigger)

	var findings []Finding
	for _, lost := range dataDeletedWith(r.live) {
		switch {
		case r.live.Deletion() != nil:
			findings = append(findings, r.reportLossBeforePruning(ctx, comparison, lost)...)
		case lost == r.live:
			findings = append(findings, r.reportLoss(comparison, lost, r.subject, edit))
		default:
			findings = append(findings, r.reportLoss(comparison, lost, lost, edit))
		}
	}

	// No webhook can prevent the deletion of one of the operator's resources.
	if repo.IsOperatorResource(r.subject.Unstructured) {
		fix := r.fixWithIgnore(finding.RecreatedOnSync, r.subject)
		findings = append(findings, r.reportRecreation(edit, fix, r.certainty))
	}

	return findings
}

// reportLoss returns the DataLoss finding for an object of the base. The finding is attached to reportedOn.
func (r syncRecreation) reportLoss(
	comparison *compare.Comparison,
	lost, reportedOn *compare.Node,
	edit compare.Edit,
) Finding {
	reason := r.reason
	if lost != r.live {
		reason = r.cascadeReason(r.subject)
	}

	fault := dataLossFault(lost, reason).WithFix(r.fixWithIgnore(finding.DataLoss, reportedOn))
	certainty := r.certainty.Merge(certaintyOfLoss(comparison, lost, r.subject))
	return objectFinding(reportedOn, edit, fault, certainty).covering(r.subject)
}

// reportLossBeforePruning returns the certain loss of an object whose removal is not certain, as with a manual prune.
// It takes the position of the finding for that removal, and so keeps its fingerprint and its ignores.
func (r syncRecreation) reportLossBeforePruning(
	ctx context.Context,
	comparison *compare.Comparison,
	lost *compare.Node,
) []Finding {
	for _, pruned := range checkDeletion(ctx, comparison, newKeepAdvisor(comparison), lost) {
		if !pruned.Certainty.DependsOnCluster() || pruned.StaysWarning {
			continue
		}

		loss := r.reportLoss(comparison, lost, lost, *pruned.Edit)
		if !loss.Certainty.DependsOnCluster() {
			return []Finding{loss}
		}
	}

	return nil
}

// reportPossibleSync returns the warning for a change elsewhere in the cluster.
// Its code is not DataLoss, which would block every team that shares the cluster.
func (r syncRecreation) reportPossibleSync(ctx context.Context, comparison *compare.Comparison) Finding {
	fix := fixWithSteps("", r.fixSteps...)
	if slices.Contains(dataDeletedWith(r.live), r.live) {
		// The commits of the fix touch the Application, so they are reported as DataLoss.
		fix = r.fixWithIgnore(finding.DataLoss, r.subject)
	}

	certainty := compare.CertainUnless("its Application stays in sync")
	return r.reportRecreation(r.locateEdit(ctx, comparison, nil), fix, certainty)
}

func (r syncRecreation) reportRecreation(edit compare.Edit, fix finding.Fix, certainty compare.Certainty) Finding {
	fault := finding.Fault{
		Code:    finding.RecreatedOnSync,
		Message: r.subject.String() + " is deleted and created again: " + r.reason,
		Fixes:   []finding.Fix{fix},
	}
	return objectFinding(r.subject, edit, fault, certainty).covering(r.subject)
}

// fixWithIgnore returns the fix, preceded by the ignore that its own commits may need to pass this check.
// The ignore goes into the configuration file, because a comment would be removed with the line of the annotation.
func (r syncRecreation) fixWithIgnore(code finding.Code, node *compare.Node) finding.Fix {
	if !r.needsIgnore {
		return fixWithSteps("", r.fixSteps...)
	}

	ignore := addIgnoreStep(code, "resource", node.String())
	ignore.Do = "for these steps only, " + ignore.Do
	return finding.Fix{Steps: append([]finding.Step{ignore}, r.fixSteps...)}
}

// locateEdit returns the line at which the recreation is reported. The trigger may be nil.
func (r syncRecreation) locateEdit(
	ctx context.Context,
	comparison *compare.Comparison,
	trigger *compare.Change,
) compare.Edit {
	subject := r.subject
	hasManifestInHead := subject.Release == nil && !subject.Side.IsBase
	if hasManifestInHead || trigger != nil {
		return syncEdit(ctx, comparison, subject, r.annotation, trigger)
	}

	if step := r.live.Owner.OldSpecStep(); step != nil {
		edit, _ := specEditOfStep(ctx, comparison, step)
		return edit
	}

	chartField := subject.Release.Check.Fields.Chart
	return editInHead(subject.Entry.Locate(finding.Fault{Field: chartField}))
}
