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

// Applied is what a plan would be applied over.
type Applied struct {
	// Objects are live objects of the namespace, or the render of the running chart. Only those of
	// the release are compared.
	Objects []*unstructured.Unstructured
	// Stored, if set, returns the render of the stored spec. A hazard that it has too is a warning,
	// so that other edits stay possible.
	Stored func() *render.Result
}

// acceptEmptyVolumes and the name of a StatefulSet are the entry of binding.AnnotationAccept that
// lets another one replace it.
const acceptEmptyVolumes = "empty-volumes."

// suspicion is a hazard before it is traced to a value.
type suspicion struct {
	finding.Fault
	symptom chartcheck.Symptom
}

// Hazards returns the updates of a rendered plan that the API server would refuse, and the
// StatefulSets that would lose their volumes. The messages quote no value of a live object.
func (p *Plan) Hazards(ctx context.Context, tools chartcheck.Tools, applied Applied) []finding.Fault {
	if p.Rendered == nil {
		return nil
	}

	var found []suspicion
	for _, old := range applied.Objects {
		owner, _ := object.ReleaseOf(old)
		if _, never := object.NeverApplied(old); never || owner != p.Release || old.GetDeletionTimestamp() != nil {
			continue
		}
		if next := counterpart(p.Rendered.Objects, old); next != nil {
			found = append(found, p.refusals(ctx, old, next, applied)...)
		} else {
			found = append(found, p.emptyVolumes(old, applied)...)
		}
	}

	if len(found) == 0 {
		return nil
	}

	symptoms := make([]chartcheck.Symptom, len(found))
	faults := make([]finding.Fault, len(found))
	for i, s := range found {
		symptoms[i] = s.symptom
	}

	for i, path := range p.Check().Locate(ctx, tools, symptoms) {
		faults[i] = p.installer().PlaceChange(p.Revision(), found[i].Fault, path)
	}

	return faults
}

func (p *Plan) refusals(ctx context.Context, old, next *unstructured.Unstructured, applied Applied) []suspicion {
	named := next.DeepCopy()
	named.SetNamespace(p.Release.Namespace)

	sent := next
	if next.GetKind() == "Job" {
		sent = next.DeepCopy()
		upgrade.KeepMigrationsPods(sent, old)
	}

	var out []suspicion
	// The operator removes the defaulted fields that would fail a plain server-side apply.
	for _, r := range hazard.Refusals(ctx, old, sent, false) {
		f := finding.Fault{Code: finding.UpdateRefused}
		edited := applied.edited(next, r)
		if len(edited) > 0 {
			r.Changed = edited
		} else if len(r.Changed) == 0 || next.GetKind() == "Job" {
			continue // Admission webhooks add to the pods of Jobs, and server-side apply keeps that.
		}

		f.Message = r.Message(object.RefOf(named).String())
		f.Remedy = r.Remedy
		if r.Remedy == "" {
			f = f.Advise("revert the change").WithFix(replacementFix(named, r))
		}
		if r.Unless != "" {
			f = f.Lower(finding.Unless(r.Unless))
		} else if len(edited) == 0 {
			f = f.Lower(gitlabchart.NotByThisEdit())
		}

		out = append(out, suspicion{f, chartcheck.Symptom{Object: next, Field: r.Changed[0].Path}})
	}

	return out
}

// edited returns the fields behind a refusal that also differ from the stored spec.
func (a Applied) edited(next *unstructured.Unstructured, r hazard.Refusal) []diff.Field {
	stored := a.stored(next)
	if stored == nil {
		return r.Changed
	}
	edits := hazard.Changed(stored, next, r.Field)
	return slices.DeleteFunc(slices.Clone(r.Changed), func(f diff.Field) bool { return !diff.Touches(edits, f.Name) })
}

func (a Applied) stored(like *unstructured.Unstructured) *unstructured.Unstructured {
	if a.Stored == nil {
		return nil
	}
	if rendered := a.Stored(); rendered != nil {
		return counterpart(rendered.Objects, like)
	}
	return nil
}

// replacementFix says how to replace an object whose update is refused.
func replacementFix(u *unstructured.Unstructured, r hazard.Refusal) finding.Fix {
	return finding.Fix{
		Do: "replace it by hand",
		Steps: slices.Concat(
			[]finding.Step{{Do: "set spec.suspend: true"}},
			hazard.Procedure(u, r),
			[]finding.Step{{Do: "apply the change, and set spec.suspend: false"}},
		),
	}
}

// emptyVolumes looks for the successor of a StatefulSet that is no longer rendered. One whose
// claims exist has its data.
func (p *Plan) emptyVolumes(old *unstructured.Unstructured, applied Applied) []suspicion {
	entry := acceptEmptyVolumes + old.GetName()
	if slices.Contains(binding.Entries(p.Resource.Object().GetAnnotations()[binding.AnnotationAccept]), entry) {
		return nil
	}
	// The bindings of a GitLab that ran report it, with the one entry that accepts it.
	if hazard.HasVolumes(old) && p.Resource.running().Version != "" && p.Bindings().ReportsRenameOf(old) {
		return nil
	}

	for _, next := range p.Rendered.Objects {
		if hazard.EmptyVolumes(old, next) == "" || !hazard.SameApplication(old, next) ||
			counterpart(applied.Objects, next) != nil ||
			slices.ContainsFunc(applied.Objects, func(claim *unstructured.Unstructured) bool {
				return hazard.Uses(next, claim)
			}) {
			continue
		}

		// The new name is left out: a chart can make it of referenced values.
		f := finding.Fault{
			Code:    finding.DataLoss,
			Message: "StatefulSet " + old.GetName() + " gets a new name, so it starts on empty volumes",
			Remedy:  "keep the name",
			Fixes: []finding.Fix{
				{Do: "first create the new claims with the data"},
				{When: "to accept the loss", Do: "add the annotation", Copy: binding.AnnotationAccept + ": " + entry},
			},
		}
		if applied.stored(next) != nil {
			f = f.Lower(gitlabchart.NotByThisEdit())
		}
		if p.Audience == FileOwner { // An ignore may name it.
			f.Object = finding.Object{
				APIVersion: next.GetAPIVersion(),
				Kind:       next.GetKind(),
				Namespace:  p.Release.Namespace,
				Name:       next.GetName(),
			}
		}

		persists := func(other render.Result) bool { return counterpart(other.Objects, next) != nil }
		return []suspicion{{f, chartcheck.Symptom{
			Object:   next,
			Field:    values.Path{"metadata", "name"},
			Persists: persists,
		}}}
	}

	return nil
}

// OrLive completes the objects that were applied last with those of a plan that are live already,
// as if these were unchanged. Admission may have altered a live object, so nothing is refused
// because of it alone.
func (p *Plan) OrLive(applied, live []*unstructured.Unstructured) *render.Result {
	all := slices.Clone(applied)
	for _, o := range p.Rendered.Objects {
		if counterpart(applied, o) == nil && counterpart(live, o) != nil {
			all = append(all, o)
		}
	}
	return &render.Result{Objects: all}
}

// counterpart ignores namespaces: a release has only one, and its chart need not write it.
func counterpart(objects []*unstructured.Unstructured, like *unstructured.Unstructured) *unstructured.Unstructured {
	for _, u := range objects {
		if u.GetName() == like.GetName() && u.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind() {
			return u
		}
	}
	return nil
}
