package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkHazards compares the rendered objects with the existing objects. It reports updates that the API server would
// refuse, such as a changed immutable field, and renamed StatefulSets that would lose their volumes.
func checkHazards(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.plan.Rendered == nil {
		return nil, nil
	}

	applied, err := s.applied(ctx)
	if err != nil {
		return s.reportFailedRead(err, "the live objects could not be read, so immutable fields are not checked"), nil
	}

	faults := s.plan.Hazards(ctx, s.Tools, applied)
	return s.lowerIfSuspended(faults), nil
}
