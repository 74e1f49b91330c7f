//go:build bridge

package offline

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// CheckUpdate returns the errors, and the warnings about the version and the data, that the webhook gives for a GitLabCore once its previous
// revision runs.
func (k *Checker) CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error) {
	if k.FieldsOnly || after.Object.GetKind() != v2alpha1.KindGitLabCore {
		return nil, nil
	}
	ran, err := k.planOf(ctx, before)
	if err != nil || ran.Target == "" {
		return nil, err
	}
	reviewer, err := k.reviewer(after)
	if err != nil {
		return nil, err
	}
	status := map[string]any{"version": ran.Target, "gitlabVersion": ran.Migrates()}
	next := after.Object.DeepCopy()
	next.Object["status"] = status
	review, err := reviewer.Review(ctx, admit.Request{New: next})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	if review.Plan.Resource == nil {
		return nil, nil
	}
	// The stored object is not passed, since it would be read with the ConfigMaps of the new revision.
	faults := slices.Concat(review.Verdict.Faults, review.Plan.Rules(review.Plan.Resource.Object()))
	faults = k.withBackupOf(ctx, ran, review.Plan, faults)
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool {
		return f.Severity != finding.Error && !slices.Contains([]finding.Code{finding.MajorUpgrade, finding.UpgradePathBroken}, f.Code)
	})
	kind, _, _ := unstructured.NestedString(before.Object.Object, "spec", "version", "type")
	faults = finding.Soften(faults, ", if chart "+ran.Target+" runs as the base revision suggests", func(finding.Fault) bool {
		return kind != string(v2alpha1.VersionStatic) || ran.Incomplete() && ran.Target == review.Plan.Target
	})
	if review.Plan.Rendered == nil {
		return faults, nil
	}
	ran.Render(ctx, reviewer.Tools) // Its findings are those of the base revision.
	was, is := ran.Bindings(), review.Plan.Bindings()
	return slices.Concat(faults, ran.WithoutCertainty(review.Plan.BindingFaults(binding.Compare(was, is), &ran)), binding.NotRead(was, is, "spec")), nil
}

// planOf returns the version and the values of a GitLabCore, and an empty plan for one that cannot be read.
func (k *Checker) planOf(ctx context.Context, req lint.Request) (plan.Plan, error) {
	reviewer, err := k.reviewer(req)
	if err != nil {
		return plan.Plan{}, err
	}
	review, err := reviewer.Review(ctx, admit.Request{New: req.Object, NoRender: true})
	if err != nil {
		return plan.Plan{}, fmt.Errorf("internal error: %w", err)
	}
	return review.Plan, nil
}

// Records returns the version records among the files.
func (f *fileFacts) Records(_ context.Context, namespace string) (map[string]map[string]string, error) {
	records := map[string]map[string]string{}
	for _, d := range f.request.Resources.All("ConfigMap", namespace) {
		if owner, ok := version.RecordOwner(d.GetName()); ok {
			records[owner] = d.Data
		}
	}
	return records, nil
}
