package admit

import (
	"context"

	apiequality "k8s.io/apimachinery/pkg/api/equality"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// checkPatch warns a user who sets spec.version to a chart version that has a newer patch release.
func checkPatch(_ context.Context, s *subject) ([]finding.Fault, error) {
	if !s.isVersionEdit() {
		return nil, nil
	}
	return s.plan.PatchFaults(s.Facts), nil
}

// isVersionEdit reports whether the request creates a GitLabCore or changes its spec.version. It is false in a
// reconcile, which reports an outdated version through status.newerPatch and PatchesStopped instead.
func (s *subject) isVersionEdit() bool {
	core := s.core()
	if core == nil || s.hasCallerBaseline() || s.hasCallerInputs() {
		return false
	}

	oldCore, _ := s.oldResource.(*v2alpha1.GitLabCore)
	isCreate := s.request.Old == nil || oldCore == nil
	return isCreate || hasVersionChanged(oldCore, core)
}

// checkLoweredMinor warns when an edit makes a version type such as Patch select an earlier minor than the instance
// runs. The operator does not downgrade: an instance on chart 10.4.1 stays on 10.4 if the minor is changed to 10.3.
func checkLoweredMinor(ctx context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || core.Spec.Version.Type == v2alpha1.VersionStatic || s.hasCallerInputs() {
		return nil, nil
	}

	// Resolve the version as for a new installation. Both errors are reported by checkValues.
	released, _ := s.Facts.Versions("gitlab")
	selected, _ := version.Follow(core.Spec.Version, released, version.Running{})

	running := core.Status.RanVersion()
	if !versioning.Older(versioning.GitLabMinor(selected), versioning.GitLabMinor(running)) {
		return nil, nil
	}

	// Only the edit that changes spec.version gets the warning.
	oldPlan := s.baseline.Plan(ctx)
	if oldPlan == nil {
		return nil, nil
	}
	oldCore, _ := oldPlan.Resource.Object().(*v2alpha1.GitLabCore)
	if oldCore == nil || !hasVersionChanged(oldCore, core) {
		return nil, nil
	}

	return []finding.Fault{{
		Severity:   finding.Warning,
		Code:       finding.ChartDowngrade,
		Transition: true,
		Field:      "spec.version",
		Message: "selects chart " + selected + ", but the instance stays on the minor of chart " + running +
			" and gets its patches",
		Fixes: []finding.Fix{versioning.RestoreFix()},
	}}, nil
}

func hasVersionChanged(oldCore, newCore *v2alpha1.GitLabCore) bool {
	return !apiequality.Semantic.DeepEqual(oldCore.Spec.Version, newCore.Spec.Version)
}
