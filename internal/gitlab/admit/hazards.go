package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkHazards finds the updates that the API server would refuse, and the StatefulSets that would lose their volumes.
func checkHazards(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.plan.Rendered == nil {
		return nil, nil
	}
	applied, err := s.applied(ctx)
	if err != nil {
		return s.notRead(err, "the live objects could not be read, so immutable fields are not checked"), nil
	}
	return s.storedSuspended(s.plan.Hazards(ctx, s.Tools, applied)), nil
}
