package admit

import (
	"context"

	apiequality "k8s.io/apimachinery/pkg/api/equality"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// checkPatch warns when an old patch is written.
func checkPatch(_ context.Context, s *subject) ([]finding.Fault, error) {
	if !s.writesVersion() {
		return nil, nil
	}
	return s.plan.PatchFaults(s.Facts), nil
}

// writesVersion reports whether a person sets the version of a GitLabCore. The reconciler reports an old version in
// status.newerPatch and PatchesStopped instead.
func (s *subject) writesVersion() bool {
	if s.core() == nil || s.request.Baseline != nil || s.request.Inputs != nil {
		return false
	}
	old, _ := s.before.(*v2alpha1.GitLabCore)
	return s.request.Old == nil || old == nil ||
		!apiequality.Semantic.DeepEqual(old.Spec.Version, s.core().Spec.Version)
}

// checkLoweredMinor tells the author of an edit that an instance does not follow spec.version to an earlier minor.
func checkLoweredMinor(ctx context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || core.Spec.Version.Type == v2alpha1.VersionStatic || s.request.Inputs != nil {
		return nil, nil
	}

	ran := core.Status.RanVersion()
	released, _ := s.Facts.Versions("gitlab") // checkValues reports both errors.
	selected, _ := version.Follow(core.Spec.Version, released, version.Running{})
	if !versioning.Older(versioning.GitLabMinor(selected), versioning.GitLabMinor(ran)) {
		return nil, nil
	}

	old := s.baseline.Plan(ctx)
	if old == nil {
		return nil, nil
	}

	stored, _ := old.Resource.Object().(*v2alpha1.GitLabCore)
	if stored == nil || apiequality.Semantic.DeepEqual(stored.Spec.Version, core.Spec.Version) {
		return nil, nil
	}

	return []finding.Fault{{
		Severity:   finding.Warning,
		Code:       finding.ChartDowngrade,
		Transition: true,
		Field:      "spec.version",
		Message: "selects chart " + selected + ", but the instance stays on the minor of chart " + ran +
			" and gets its patches",
		Fixes: []finding.Fix{versioning.RestoreFix()},
	}}, nil
}
