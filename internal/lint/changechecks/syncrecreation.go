package changechecks

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// syncRecreation is an object that an Application deletes and creates again when it syncs the new revision.
type syncRecreation struct {
	recreation
	// application syncs the object. It belongs to the base if it syncs with its old spec.
	application *compare.Node
	// live is the object in the base.
	live *compare.Node
	// subject is the object in the new revision, or the live object if only the old spec still applies it.
	subject *compare.Node
	// needsIgnore says that the commits of the remedy get this finding too.
	needsIgnore bool
}

// syncRecreations returns the data that a sync deletes, whether or not its object has changed.
// Files cannot show when Argo CD starts a sync, so every change that reaches the Application counts.
func syncRecreations(ctx context.Context, c *compare.Comparison) []Finding {
	recreations := findSyncRecreations(c)
	if len(recreations) == 0 {
		return nil
	}

	reach := reachOf(c)
	causes := outOfSync(c.Changes)

	var out []Finding
	for _, r := range recreations {
		cause := causes[r.subject.Owner]

		switch {
		case reach.includesApplication(r.application):
			out = append(out, r.report(ctx, c, cause)...)
		case r.unless != "" || !reach.includesClusterOf(r.subject):
			continue
		case usesRevision(r.application):
			r.why += ", because the Application uses $ARGOCD_APP_REVISION"
			out = append(out, r.report(ctx, c, cause)...)
		default:
			out = append(out, r.warning(ctx, c))
		}
	}

	return out
}

// findSyncRecreations returns the most certain recreation of each object with data, by the new spec or the old spec.
func findSyncRecreations(c *compare.Comparison) []syncRecreation {
	successors := map[*compare.Node][]*compare.Node{}
	for _, n := range c.Head.Nodes {
		live := liveObjectInBase(n)
		if live != nil && !n.Implied && n.IsKnownInBothRevisions() {
			successors[live] = append(successors[live], n)
		}
	}

	var out []syncRecreation
	for _, live := range c.Base.Nodes {
		subjects := successors[live]
		if len(subjects) == 0 && persistsInCluster(live) && live.IsKnownInBothRevisions() {
			subjects = []*compare.Node{live}
		}

		for _, subject := range subjects {
			r, found := recreatedByEitherSpec(live, subject)
			if found && mustNotBeRecreated(live) {
				r.live = live
				r.subject = subject
				out = append(out, r)
			}
		}
	}

	return out
}

func mustNotBeRecreated(live *compare.Node) bool {
	return len(dataDeletedWith(live)) > 0 || repo.IsOperatorResource(live.Unstructured)
}

// recreatedByEitherSpec also tries the old spec of an automated Application, which can read the commit before it gets
// its new spec. Turning off automated sync therefore protects only later commits.
func recreatedByEitherSpec(live, subject *compare.Node) (r syncRecreation, found bool) {
	if subject != live && subject.SyncedByArgo() {
		r, found = recreatedBySync(subject.Owner, live, subject)
	}

	if found && r.unless == "" {
		return r, true
	}

	manifest := manifestUnderOldSpec(live, subject)
	if manifest == nil {
		return r, found
	}

	early, foundEarly := recreatedBySync(live.Owner, live, manifest)
	if foundEarly && early.unless == "" {
		return early, true
	}

	return r, found
}

// manifestUnderOldSpec returns the object as the Application of the base builds it from the new files, or nil.
func manifestUnderOldSpec(live, subject *compare.Node) *compare.Node {
	if !live.OwnedBy(argocd.KindApplication) || !live.Owner.ReconcilesAutomatically() {
		return nil
	}

	step := live.Owner.OldSpecStep()
	inStep := step.Find(live)
	if inStep == nil {
		keepsApplication := subject.Owner != nil && subject.Owner == live.Owner.InOtherRevision
		if keepsApplication {
			return subject
		}

		return nil
	}

	for _, manifest := range step.Comparison.Head.NodesByID[inStep.ID] {
		if manifest.OwnedBy(argocd.KindApplication) && liveObjectInBase(manifest) == inStep {
			return manifest
		}
	}

	return nil
}

// recreatedBySync reports whether an Application deletes a live object in order to apply its manifest.
func recreatedBySync(application, live, manifest *compare.Node) (syncRecreation, bool) {
	r := syncRecreation{application: application}
	r.unless = noAutoSyncCondition(application)

	when := " in every sync"
	if r.unless == "" {
		when += ", and any commit can start one"
	}

	hook := manifest.Hook()
	switch {
	case manifest.HasVolatileName():
		rule := live.DeleteRuleOf(application)
		r.why = "its name differs in every render"
		r.steps = []finding.Step{{Do: fixedName}}
		r.unless = rule.PruneUnless

		return r, hook.Annotation == "" && rule.Prunes
	case hook.DeletedOnUpdate():
		r.why = "it is a hook that Argo CD deletes" + when
		r.annotation = hook.Annotation
		r.steps = []finding.Step{
			{Do: "remove its annotation " + hook.Annotation + " (a sync wave orders it without deleting it)"},
		}

		return r, true
	}

	apply := syncBy(application, live, manifest)
	if live.OwnedBy(argocd.KindApplication) && live.Owner.ID != application.ID {
		apply.OnlyChanged = false // Another Application changes the object's tracking annotation.
	}

	if !apply.Recreates || !isSentOnSync(manifest, apply) {
		return r, false
	}

	r.why = "Force=true with Replace=true deletes it" + when
	r.annotation = argocd.AnnotationSyncOptions
	r.steps = forceReplaceSteps(application, live)
	r.needsIgnore = hasForce(live)

	return r, true
}

// report returns the findings for a change that reaches the Application. The cause may be nil.
func (r syncRecreation) report(ctx context.Context, c *compare.Comparison, cause *compare.Change) []Finding {
	at := r.edit(ctx, c, cause)

	var out []Finding
	for _, victim := range dataDeletedWith(r.live) {
		if r.live.Deletion() != nil {
			out = append(out, r.lossBeforePruning(ctx, c, victim)...)
			continue
		}

		subject := victim
		if victim == r.live {
			subject = r.subject
		}

		out = append(out, r.lossOf(c, victim, subject, at))
	}

	if repo.IsOperatorResource(r.subject.Unstructured) { // No webhook can prevent it.
		f := finding.Fault{
			Code:    finding.RecreatedOnSync,
			Message: r.subject.String() + " is deleted and created again: " + r.why,
			Fixes:   []finding.Fix{r.fixWithIgnore(finding.RecreatedOnSync, r.subject)},
		}
		out = append(out, objectFinding(r.subject, at, f, compare.CertainUnless(r.unless)).covering(r.subject))
	}

	return out
}

func (r syncRecreation) lossOf(c *compare.Comparison, victim, subject *compare.Node, at compare.Edit) Finding {
	why := r.why
	if victim != r.live {
		why = "it goes with " + r.subject.String() + ", which is deleted because " + why
	}

	f := dataLossFault(victim, why).WithFix(r.fixWithIgnore(finding.DataLoss, subject))
	unless := cmp.Or(r.unless, dataRetainedCondition(victim), unknownInputCondition(c, r.subject, nil))

	return objectFinding(subject, at, f, compare.CertainUnless(unless)).covering(r.subject)
}

// lossBeforePruning returns the error for an object whose deletion by the change is only a warning, as for a manual
// prune. The error takes the place of that warning, and so keeps its fingerprint and its ignores.
func (r syncRecreation) lossBeforePruning(ctx context.Context, c *compare.Comparison, victim *compare.Node) []Finding {
	for _, pruned := range deletion(ctx, c, newKeepAdvisor(c), victim) {
		if pruned.Severity == finding.Error || pruned.StaysWarning {
			continue
		}

		recreated := r.lossOf(c, victim, victim, *pruned.At)
		if recreated.Severity == finding.Error {
			return []Finding{recreated}
		}
	}

	return nil
}

// warning returns the finding for a change elsewhere in the cluster. Its code is not DataLoss, because most
// configurations raise that code to an error.
func (r syncRecreation) warning(ctx context.Context, c *compare.Comparison) Finding {
	f := finding.Fault{
		Code:    finding.RecreatedOnSync,
		Message: r.subject.String() + " is deleted and created again: " + r.why,
		Fixes:   []finding.Fix{fixWithSteps("", r.steps...)},
	}
	if slices.Contains(dataDeletedWith(r.live), r.live) {
		f.Fixes = []finding.Fix{r.fixWithIgnore(finding.DataLoss, r.subject)}
	}

	return objectFinding(r.subject, r.edit(ctx, c, nil), f, compare.CertainUnless("its Application stays in sync")).covering(r.subject)
}

// edit returns where the finding stands. The cause may be nil.
func (r syncRecreation) edit(ctx context.Context, c *compare.Comparison, cause *compare.Change) compare.Edit {
	n := r.subject
	isWritten := n.Release == nil && !n.Side.IsBase
	if isWritten || cause != nil {
		return syncEdit(ctx, c, n, r.annotation, cause)
	}

	if step := r.live.Owner.OldSpecStep(); step != nil {
		at, _ := specEditOfStep(ctx, c, step)
		return at
	}

	return compare.EditAt(n.Entry.Locate(finding.Fault{Field: n.Release.Check.Fields.Chart}), false)
}
