package admit

import (
	"context"

	apiequality "k8s.io/apimachinery/pkg/api/equality"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkPatch warns when an old patch or minor is written. The reconciler reports those in status.newerPatch and PatchesStopped instead.
func checkPatch(_ context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || s.request.Baseline != nil || s.request.Inputs != nil {
		return nil, nil
	}
	if old, _ := s.before.(*v2alpha1.GitLabCore); s.request.Old != nil && old != nil && apiequality.Semantic.DeepEqual(old.Spec.Version, core.Spec.Version) {
		return nil, nil
	}
	return append(s.plan.PatchFaults(s.Facts), s.plan.MinorFaults(s.Facts)...), nil
}

// checkImages warns of values that keep patches from the images, unless the version that they select is refused.
func checkImages(_ context.Context, s *subject) ([]finding.Fault, error) {
	if s.request.Baseline == nil && finding.Refused(s.found[gitLabVersionCheck]) {
		return nil, nil
	}
	return s.plan.ImageFaults(), nil
}
