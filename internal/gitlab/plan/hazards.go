package plan

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Applied describes the existing objects that a plan would be applied over.
type Applied struct {
	// Objects are live objects of the namespace, or the rendered objects of the running chart.
	// Only objects that belong to the release are compared.
	Objects []*unstructured.Unstructured
	// Stored returns the render of the stored spec. A hazard that the stored spec already has is only a warning,
	// so that unrelated edits stay possible. The function and its result may be nil.
	Stored func() *render.Result
}

// acceptEmptyVolumesPrefix is followed by a StatefulSet's name in the annotation binding.AnnotationAccept.
// With that entry, the user accepts that the StatefulSet's replacement starts on empty volumes.
const acceptEmptyVolumesPrefix = "empty-volumes."

// untracedFault is a finding about a rendered object that has not been traced to a chart value yet.
type untracedFault struct {
	fault finding.Fault
	// symptom is the rendered field whose cause is searched among the values.
	symptom chartcheck.Symptom
}

// Hazards compares the rendered objects with the existing objects. It reports updates that the API server would refuse,
// and renamed StatefulSets that would lose their volumes. The messages never quote a value from a live object.
func (p *Plan) Hazards(ctx context.Context, tools chartcheck.Tools, applied Applied) []finding.Fault {
	if p.Rendered == nil {
		return nil
	}

	var untraced []untracedFault
	for _, live := range applied.Objects {
		if !p.isManaged(live) {
			continue
		}

		if desired := findSameObject(p.Rendered.Objects, live); desired != nil {
			untraced = append(untraced, p.checkUpdate(ctx, live, desired, applied)...)
		} else {
			untraced = append(untraced, p.checkStatefulSetRename(live, applied)...)
		}
	}

	if len(untraced) == 0 {
		return nil
	}
	return p.traceToValues(ctx, tools, untraced)
}

// isManaged reports whether the operator applies the object for this release, and the object is not being deleted.
func (p *Plan) isManaged(live *unstructured.Unstructured) bool {
	owner, _ := object.ReleaseOf(live)
	_, neverApplied := object.NeverApplied(live)
	return owner == p.Release && !neverApplied && live.GetDeletionTimestamp() == nil
}

// traceToValues points each finding at the chart value that causes it. The search can render the chart again.
func (p *Plan) traceToValues(ctx context.Context, tools chartcheck.Tools, untraced []untracedFault) []finding.Fault {
	symptoms := make([]chartcheck.Symptom, len(untraced))
	for i := range untraced {
		symptoms[i] = untraced[i].symptom
	}

	faults := make([]finding.Fault, len(untraced))
	for i, valuePath := range p.Check().Locate(ctx, tools, symptoms) {
		faults[i] = p.installer().PlaceChange(p.Revision(), untraced[i].fault, valuePath)
	}
	return faults
}

// checkUpdate reports why the API server would refuse to update the live object, such as a changed immutable field.
func (p *Plan) checkUpdate(
	ctx context.Context,
	live, desired *unstructured.Unstructured,
	applied Applied,
) []untracedFault {
	// The operator removes the defaulted fields that would fail a plain server-side apply.
	const plainServerSideApply = false

	// The operator adjusts the migrations Job before it applies it, so the adjusted Job is compared.
	isJob := desired.GetKind() == "Job"
	asApplied := desired
	if isJob {
		asApplied = desired.DeepCopy()
		upgrade.KeepMigrationsPods(asApplied, live)
	}

	var untraced []untracedFault
	for _, refusal := range hazard.UpdateRefusals(ctx, live, asApplied, plainServerSideApply) {
		editedFields := applied.editedFields(desired, refusal)
		causedByEdit := len(editedFields) > 0
		if causedByEdit {
			refusal.Changed = editedFields
		} else if isJob || len(refusal.Changed) == 0 {
			continue // Admission webhooks add fields to a Job's pods, and server-side apply keeps those fields.
		}

		untraced = append(untraced, untracedFault{
			fault:   p.updateRefusedFault(live, desired, refusal, causedByEdit),
			symptom: chartcheck.Symptom{Object: desired, Field: refusal.Changed[0].Path},
		})
	}
	return untraced
}

// updateRefusedFault returns the finding for a refusal.
// It is a warning if the refusal is uncertain or predates the edit.
func (p *Plan) updateRefusedFault(
	live, desired *unstructured.Unstructured,
	refusal hazard.Refusal,
	causedByEdit bool,
) finding.Fault {
	namespaced := desired.DeepCopy()
	namespaced.SetNamespace(p.Release.Namespace)

	fault := finding.Fault{
		Code:    finding.UpdateRefused,
		Message: refusal.Message(object.RefOf(namespaced).String()),
		Remedy:  refusal.Remedy,
	}
	if refusal.Remedy == "" {
		fault = adviseReplacement(fault, hazard.ReplacementOf(live, namespaced))
	}

	switch {
	case !refusal.IsCertain():
		return fault.Lower(finding.Unless(refusal.Unless))
	case !causedByEdit:
		return fault.Lower(gitlabchart.NotByThisEdit())
	default:
		return fault
	}
}

// adviseReplacement adds the fixes for an object that cannot be updated.
func adviseReplacement(fault finding.Fault, replacement hazard.Replacement) finding.Fault {
	const revert = "revert the change"

	if replacement.IfClaimsMatch != nil {
		replace := replacementFix(*replacement.IfClaimsMatch)
		replace.When = hazard.ClaimsMatch
		return fault.Advise(revert).Advise(replacement.Alternative).WithFix(replace)
	}

	if replacement.Command == "" {
		if replacement.Effect == "" {
			return fault.Advise(revert).Advise(replacement.Alternative)
		}
		// As a note, the effect would become a part of the finding's identity.
		return fault.Advise(revert + " (" + replacement.Effect + ")").Advise(replacement.Alternative)
	}

	return fault.Advise(revert).WithFix(replacementFix(replacement))
}

// replacementFix returns the steps that let the operator create an object again.
func replacementFix(replacement hazard.Replacement) finding.Fix {
	steps := slices.Concat(
		[]finding.Step{{Do: "set spec.suspend: true, and wait for the condition Suspended"}},
		replacement.ClaimSteps,
		replacement.SaveSteps,
		[]finding.Step{replacement.DeletionStep(), {Do: "apply the change, and set spec.suspend: false"}},
		replacement.RestoreSteps,
	)
	return finding.Fix{Do: "replace it by hand", Steps: steps}
}

// checkStatefulSetRename reports a removed StatefulSet that the chart now renders under another name.
// A claim's name contains the StatefulSet's name, so the new pods would start on empty volumes.
func (p *Plan) checkStatefulSetRename(removed *unstructured.Unstructured, applied Applied) []untracedFault {
	acceptEntry := acceptEmptyVolumesPrefix + removed.GetName()
	accepted := p.Resource.Object().GetAnnotations()[binding.AnnotationAccept]
	if slices.Contains(binding.Entries(accepted), acceptEntry) {
		return nil
	}

	// The check of GitLab's data locations reports a renamed Gitaly. The user should have to accept that only once.
	mayHoldData := hazard.HasClaimTemplates(removed) && p.Resource.running().Version != ""
	if mayHoldData && p.Bindings().ReportsRenameOf(removed) {
		return nil
	}

	replacement := p.findEmptyReplacement(removed, applied.Objects)
	if replacement == nil {
		return nil
	}

	// The message leaves out the new name, which the chart may build from values that the reader must not see.
	fault := finding.Fault{
		Code:    finding.DataLoss,
		Message: "StatefulSet " + removed.GetName() + " gets a new name, so it starts on empty volumes",
		Remedy:  "keep the name",
		Fixes: []finding.Fix{
			{Do: "first create the new claims with the data"},
			binding.ByAnnotation.Fix("to accept the loss", accepted, acceptEntry),
		},
	}
	if applied.findStored(replacement) != nil {
		fault = fault.Lower(gitlabchart.NotByThisEdit())
	}
	if p.Audience == FileOwner {
		// A user of the CLI can ignore a finding by its object.
		fault.Object = finding.Object{
			APIVersion: replacement.GetAPIVersion(),
			Kind:       replacement.GetKind(),
			Namespace:  p.Release.Namespace,
			Name:       replacement.GetName(),
		}
	}

	symptom := chartcheck.Symptom{
		Object:   replacement,
		Field:    values.Path{"metadata", "name"},
		Persists: func(result render.Result) bool { return findSameObject(result.Objects, replacement) != nil },
	}
	return []untracedFault{{fault: fault, symptom: symptom}}
}

// findEmptyReplacement returns the new StatefulSet that replaces the removed StatefulSet, or nil.
// A replacement whose claims already exist is assumed to have the data, and is not returned.
func (p *Plan) findEmptyReplacement(
	removed *unstructured.Unstructured,
	existing []*unstructured.Unstructured,
) *unstructured.Unstructured {
	for _, candidate := range p.Rendered.Objects {
		usesOtherClaims := hazard.DescribeAbandonedVolumes(removed, candidate) != ""
		if !usesOtherClaims || !hazard.SameApplication(removed, candidate) {
			continue
		}

		isNew := findSameObject(existing, candidate) == nil
		isCandidateClaim := func(claim *unstructured.Unstructured) bool {
			return hazard.FirstPodMountsClaim(candidate, claim)
		}
		if isNew && !slices.ContainsFunc(existing, isCandidateClaim) {
			return candidate
		}
	}
	return nil
}

// editedFields returns the refused fields in which the desired object also differs from the stored spec's render.
func (a Applied) editedFields(desired *unstructured.Unstructured, refusal hazard.Refusal) []diff.Field {
	stored := a.findStored(desired)
	if stored == nil {
		return refusal.Changed
	}

	edits := hazard.ChangesAfterDefaulting(stored, desired, refusal.Field)
	isUnedited := func(field diff.Field) bool { return !diff.Touches(edits, field.Name) }
	return slices.DeleteFunc(slices.Clone(refusal.Changed), isUnedited)
}

// findStored returns the object as the stored spec renders it, or nil.
func (a Applied) findStored(obj *unstructured.Unstructured) *unstructured.Unstructured {
	if a.Stored == nil {
		return nil
	}

	storedRender := a.Stored()
	if storedRender == nil {
		return nil
	}
	return findSameObject(storedRender.Objects, obj)
}

// AppliedOrLive returns the last applied objects, plus the plan's other objects that already exist in the cluster.
// The added objects thus count as unchanged. Admission may have altered a live object, so a difference from the live
// object alone must not refuse the plan.
func (p *Plan) AppliedOrLive(lastApplied, live []*unstructured.Unstructured) *render.Result {
	objects := slices.Clone(lastApplied)
	for _, desired := range p.Rendered.Objects {
		if findSameObject(lastApplied, desired) == nil && findSameObject(live, desired) != nil {
			objects = append(objects, desired)
		}
	}
	return &render.Result{Objects: objects}
}

// findSameObject returns the object with the same group, kind and name as wanted, or nil.
// It ignores namespaces, because a release has only one namespace and its chart need not set it.
func findSameObject(
	objects []*unstructured.Unstructured,
	wanted *unstructured.Unstructured,
) *unstructured.Unstructured {
	for _, obj := range objects {
		sameName := obj.GetName() == wanted.GetName()
		if sameName && obj.GroupVersionKind().GroupKind() == wanted.GroupVersionKind().GroupKind() {
			return obj
		}
	}
	return nil
}
