package admissionpolicy

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// reportDenials runs the admission reviews for the objects of one manifest or release, and reports each denial
// where the user can fix it: in the manifest, or at the chart value that causes it.
func reportDenials(ctx context.Context, entry *lint.Entry, reviews []review) {
	var templated []review
	for _, r := range reviews {
		if isFromChartTemplate(r.applied) {
			templated = append(templated, r)
			continue
		}

		for _, problem := range r.run(ctx) {
			r.reportAtObject(problem)
		}
	}

	if len(templated) > 0 {
		reportAtChartValues(ctx, entry, templated)
	}
}

// isFromChartTemplate reports whether chart values can change an object. They cannot change a plain manifest,
// a file in the crds folder, or a Namespace that an option such as CreateNamespace=true implies.
func isFromChartTemplate(applied lint.Applied) bool {
	source := applied.Source
	return source.Rendered && !applied.Implied && !slices.Contains(source.Entry.InstalledCRDs(), source.Unstructured)
}

// reportAtObject reports the denial of an object that no chart value can change.
func (r review) reportAtObject(problem objectcheck.Problem) {
	if r.applied.Implied {
		r.reportImpliedNamespace(problem)
		return
	}

	doc := r.applied.Source.Entry.Document
	seemsUnused := r.applied.Applier == nil && doc.Built == nil && r.server.cluster.Layout.IsOutsideReleaseFolders(doc)
	if seemsUnused {
		problem = problem.Warn("this matters if the file is applied unchanged")
	}

	r.applied.Source.Report(problem)
}

// reportImpliedNamespace reports the denial of a Namespace without a manifest at the resource that creates it.
func (r review) reportImpliedNamespace(problem objectcheck.Problem) {
	if r.oldObject != nil {
		return // The base revision has already created the Namespace.
	}

	owner := r.server.cluster.Owners.Of(r.applied.Source)
	if owner == nil || owner.Object.Entry == nil {
		return
	}

	namespace := r.applied.Submitted
	problem.Path = nil
	problem.Rule = "creates Namespace " + namespace.GetName() + ", which " + problem.Rule
	problem = problem.Warn("this matters unless the Namespace exists")
	owner.Object.Entry.Add(problem.Fault(namespace))
}

// reportAtChartValues reports the denials of a release's objects at the values that cause them.
// To find those values, CheckObjects renders the chart with other values, and has these trial objects reviewed too.
func reportAtChartValues(ctx context.Context, entry *lint.Entry, reviews []review) {
	reviewByObject := make(map[*unstructured.Unstructured]review, len(reviews))
	for _, r := range reviews {
		reviewByObject[r.applied.Source.Unstructured] = r
	}

	reviewObject := func(obj *unstructured.Unstructured) []objectcheck.Problem {
		if original, found := reviewByObject[obj]; found {
			return original.run(ctx)
		}
		if trial, found := newTrialReview(reviews, obj); found {
			return trial.run(ctx)
		}
		return nil
	}

	release := entry.Release
	entry.AddRendered(release.Check.CheckObjects(ctx, release.Tools, *release.Rendered, reviewObject)...)
}

// newTrialReview returns the review for an object of a trial render, based on the review of the original object.
func newTrialReview(originals []review, obj *unstructured.Unstructured) (review, bool) {
	hasSameKind := func(r review) bool { return r.applied.Source.GetKind() == obj.GetKind() }
	hasSameKindAndName := func(r review) bool { return hasSameKind(r) && r.applied.Source.GetName() == obj.GetName() }

	i := slices.IndexFunc(originals, hasSameKindAndName)
	if i < 0 {
		i = slices.IndexFunc(originals, hasSameKind) // The other values may have renamed the object.
	}
	if i < 0 {
		return review{}, false
	}

	trial := originals[i]
	trial.applied = trial.server.cluster.AppliedWithContent(trial.applied, obj, trial.server.apiServer)
	trial.isTrial = true
	return trial, true
}
