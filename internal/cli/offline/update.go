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
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CheckUpdate reviews the change of a GitLabCore between two Git revisions, as the webhook reviews an update.
// It assumes that the cluster runs the base revision, which lets it find mistakes such as a downgrade.
// It returns the errors, and only those warnings that the check of a single revision cannot give.
func (k *Checker) CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error) {
	if k.FieldsOnly || after.Object.GetKind() != v2alpha1.KindGitLabCore {
		return nil, nil
	}

	base, err := k.planWithoutRender(ctx, before)
	if err != nil {
		return nil, err
	}
	if base.Target == "" {
		return nil, nil // The base revision selects no chart version to compare with.
	}

	reviewer, err := k.reviewer(after, versionSpecOf(before.Object))
	if err != nil {
		return nil, err
	}
	review, err := reviewUpdate(ctx, reviewer, base, after.Object)
	if err != nil {
		return nil, err
	}

	faults := slices.DeleteFunc(review.Verdict.Faults, isReportedElsewhere)
	if isDowngrade(base, &review.Plan) {
		suggestIgnoringDowngrade(faults)
	}

	// An error that rests on a guess about the cluster becomes a warning.
	baseVersionType := values.StringAt(before.Object.Object, "spec", "version", "type")
	certainty := baseCertainty{
		versionPinned: baseVersionType == string(v2alpha1.VersionStatic),
		base:          base,
		sameChart:     base.Target == review.Plan.Target,
	}
	assumption := finding.If("chart " + base.Target + " runs as the base revision suggests")
	return finding.Soften(faults, assumption, certainty.isUncertain), nil
}

// planWithoutRender resolves the chart version and the values of a GitLabCore.
// The plan is empty if the resource cannot be decoded.
func (k *Checker) planWithoutRender(ctx context.Context, req lint.Request) (*plan.Plan, error) {
	reviewer, err := k.reviewer(req)
	if err != nil {
		return nil, err
	}

	review, err := reviewer.Review(ctx, admit.Request{New: req.Object, NoRender: true})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	return &review.Plan, nil
}

// reviewUpdate reviews a resource with the status that it would have in a cluster that runs the base plan.
func reviewUpdate(
	ctx context.Context,
	reviewer *admit.Reviewer,
	base *plan.Plan,
	resource *unstructured.Unstructured,
) (admit.Review, error) {
	updated := resource.DeepCopy()
	updated.Object["status"] = map[string]any{"version": base.Target, "gitlabVersion": base.Migrates()}

	// The base is rendered only if a check needs it. The findings of that render are not about this change.
	renderBase := sync.OnceValue(func() *plan.Plan {
		base.Render(ctx, reviewer.Tools)
		return base
	})

	review, err := reviewer.Review(ctx, admit.Request{New: updated, Baseline: admit.Planned(renderBase)})
	if err != nil {
		return admit.Review{}, fmt.Errorf("internal error: %w", err)
	}

	if facts, ok := reviewer.Facts.(*fileFacts); ok {
		facts.markUnchecked(review.Verdict.Faults, review.Plan.Target, review.Plan.ChartHint())
	}
	return review, nil
}

// isReportedElsewhere reports whether a fault is left to another check.
func isReportedElsewhere(fault finding.Fault) bool {
	// The comparison of the two revisions reports a refused update for objects of any kind.
	if fault.Code == finding.UpdateRefused {
		return true
	}
	// A preventive error may have been lowered because of the running chart, which Check does not know.
	if fault.Severity == finding.Error || fault.Preventive {
		return false
	}

	// Check reports the warnings that concern only the new revision.
	changeCodes := []finding.Code{finding.MajorUpgrade, finding.UpgradePathBroken, finding.NotCompared}
	isAboutChange := fault.Transition || slices.Contains(changeCodes, fault.Code)
	return !isAboutChange
}

// isDowngrade reports whether the updated plan has an older chart or an older GitLab version than the base.
func isDowngrade(base, updated *plan.Plan) bool {
	return versioning.Older(updated.Target, base.Target) || versioning.Older(updated.Migrates(), base.Migrates())
}

// suggestIgnoringDowngrade adds a fix to the downgrade errors: reverting an upgrade that never ran is safe.
func suggestIgnoringDowngrade(faults []finding.Fault) {
	for i, fault := range faults {
		if fault.Code == finding.VersionDowngrade && fault.Severity == finding.Error {
			faults[i] = fault.WithFix(gitlabchart.IgnoreFix("if the base revision never ran", fault.Code))
		}
	}
}

// baseCertainty describes how much the base revision tells about the running instance.
type baseCertainty struct {
	// versionPinned is true if the base has a fixed chart version. Otherwise, the running version is a guess.
	versionPinned bool
	// base is the plan of the base revision. It is incomplete if some of its values are not known.
	base *plan.Plan
	// sameChart is true if both revisions select the same chart version.
	sameChart bool
}

// isUncertain reports whether a fault depends on a version or on values that the base revision leaves open.
func (c baseCertainty) isUncertain(fault finding.Fault) bool {
	affectsData := fault.Code == finding.DataDetached || fault.Code == finding.DataLoss
	isRemoval := fault.Code == finding.ServerRemoved || fault.Code == finding.RouteRemoved
	isRemovedByValues := isRemoval && c.sameChart

	switch {
	case fault.Preventive:
		return false // It is about the new revision alone.
	case affectsData || isRemovedByValues:
		return c.base.Incomplete()
	case !c.versionPinned:
		return true
	default:
		return c.sameChart && c.base.Incomplete()
	}
}

// Records returns the data of the version records among the files, by the name of their GitLabCore.
// A version record is the ConfigMap in which the operator remembers the version that an instance has run.
func (f *fileFacts) Records(_ context.Context, namespace string) (map[string]map[string]string, error) {
	records := map[string]map[string]string{}
	for _, configMap := range f.request.Resources.All("ConfigMap", namespace) {
		if owner, isRecord := version.RecordOwner(configMap.GetName()); isRecord {
			records[owner] = configMap.Data
		}
	}
	return records, nil
}
