//go:build bridge

package offline

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// CheckUpdate returns what the webhook says about a change of a GitLabCore whose previous revision
// runs: its errors, and the warnings that the check of one revision cannot give.
func (k *Checker) CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error) {
	if k.FieldsOnly || after.Object.GetKind() != v2alpha1.KindGitLabCore {
		return nil, nil
	}

	ran, err := k.planOf(ctx, before)
	if err != nil || ran.Target == "" {
		return nil, err
	}

	reviewer, err := k.reviewer(after, versionOf(before.Object))
	if err != nil {
		return nil, err
	}

	status := map[string]any{"version": ran.Target, "gitlabVersion": ran.Migrates()}
	next := after.Object.DeepCopy()
	next.Object["status"] = status
	baseline := admit.Planned(sync.OnceValue(func() *plan.Plan {
		ran.Render(ctx, reviewer.Tools) // Its findings are those of the base revision.
		return &ran
	}))
	review, err := reviewer.Review(ctx, admit.Request{New: next, Baseline: baseline})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	if facts, ok := reviewer.Facts.(*fileFacts); ok {
		facts.markUnchecked(review.Verdict.Faults, review.Plan.Target)
	}

	faults := slices.DeleteFunc(review.Verdict.Faults, func(f finding.Fault) bool {
		// The comparison of the two revisions reports a refused update itself, for objects of any kind.
		return f.Code == finding.UpdateRefused || (f.Severity != finding.Error && !f.Transition &&
			!slices.Contains([]finding.Code{finding.MajorUpgrade, finding.UpgradePathBroken, finding.NotCompared}, f.Code))
	})
	older := versioning.Older(review.Plan.Target, ran.Target) ||
		versioning.Older(review.Plan.Migrates(), ran.Migrates())
	for i, f := range faults {
		if f.Code == finding.VersionDowngrade && f.Severity == finding.Error && older {
			faults[i] = f.WithFix(gitlabchart.IgnoreFix("if the base revision never ran", f.Code))
		}
	}

	kind, _, _ := unstructured.NestedString(before.Object.Object, "spec", "version", "type")
	return finding.Soften(
		faults,
		finding.If("chart "+ran.Target+" runs as the base revision suggests"),
		func(f finding.Fault) bool {
			removes := f.Code == finding.ServerRemoved || f.Code == finding.RouteRemoved
			if f.Code == finding.DataDetached || f.Code == finding.DataLoss ||
				(removes && ran.Target == review.Plan.Target) {
				return ran.Incomplete()
			}
			return kind != string(v2alpha1.VersionStatic) || (ran.Incomplete() && ran.Target == review.Plan.Target)
		},
	), nil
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
