package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkMounts looks for the Secrets that the rendered pods need.
func checkMounts(ctx context.Context, s *subject) ([]finding.Fault, error) {
	s.render(ctx)
	return s.plan.MountFaults(ctx, s.Facts), nil
}
