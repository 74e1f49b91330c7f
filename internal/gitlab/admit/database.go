package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkDatabase keeps a GitLabCore from running on the database of another one.
func checkDatabase(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.core() == nil {
		return nil, nil
	}
	var found []finding.Fault
	history, err := s.record(ctx)
	if err == nil {
		found, err = s.plan.DatabaseFaults(ctx, s.Facts, history)
	}
	if err != nil {
		return s.notRead(err, "the version records could not be read, so the operator checks the database later"), nil
	}
	return found, nil
}

// checkGitLabVersion keeps a GitLabCore from running the wrong migrations.
func checkGitLabVersion(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.core() == nil {
		return nil, nil
	}
	history, _ := s.record(ctx) // checkDatabase reports a record that cannot be read.
	return s.plan.GitLabVersionFaults(history.Migrated), nil
}
