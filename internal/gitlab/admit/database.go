package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
)

// checkDatabase refuses a GitLabCore that points to the database of another GitLabCore in its namespace.
// Each instance's database is known from its version record, a ConfigMap that outlives the resource.
func checkDatabase(ctx context.Context, s *subject) ([]finding.Fault, error) {
	const notChecked = "the version records could not be read, so the operator checks the database later"

	if s.core() == nil {
		return nil, nil
	}

	record, err := s.versionRecord(ctx)
	if err != nil {
		return s.reportFailedRead(err, notChecked), nil
	}

	faults, err := s.plan.DatabaseFaults(ctx, s.Facts, record)
	if err != nil {
		return s.reportFailedRead(err, notChecked), nil
	}
	return faults, nil
}

// checkGitLabVersion refuses a GitLabCore that would run the wrong database migrations, for example because its values
// select a GitLab image that is older than the database.
func checkGitLabVersion(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.core() == nil {
		return nil, nil
	}

	record, _ := s.versionRecord(ctx) // checkDatabase reports a failed read.
	migrated := record.Migrated

	// The CLI writes the version of the base revision into the status, which then takes the place of the record.
	_, hasBaseRevision := s.baseline.(Planned)
	if status := s.core().Status; migrated == "" && hasBaseRevision && status.Upgrade == nil {
		migrated = status.GitLabVersion
	}
	return s.plan.GitLabVersionFaults(migrated, func() bool { return s.wasPinned(ctx) }), nil
}

// wasPinned reports whether the values before the change pin the GitLab version. The webhook and the CLI know the
// previous plan, and the reconciler knows the values that it last applied.
func (s *subject) wasPinned(ctx context.Context) bool {
	if previous := s.baseline.Plan(ctx); previous != nil {
		// The removal of a pin may be among the postponed values, which apply at once if the upgrade is cancelled.
		return previous.PinsGitLab() || decision.ValuesPostponed(&s.core().Status)
	}

	asApplied, err := s.withAppliedValues(ctx)
	if err == nil && asApplied != nil {
		err = asApplied.prepare(ctx, composed)
	}
	if err != nil {
		s.recordReadError(err)
		return false
	}
	return asApplied != nil && asApplied.plan.PinsGitLab()
}
