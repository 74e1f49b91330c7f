package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkExternalGitaly warns where GitLab would go to a new minor before a Gitaly that the release does not run.
func checkExternalGitaly(_ context.Context, s *subject) ([]finding.Fault, error) {
	return s.plan.ExternalGitalyFaults(), nil
}
