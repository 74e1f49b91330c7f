package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

// checkServers keeps a change from removing a server that a GitLab which ran still needs.
func checkServers(ctx context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || s.plan.Rendered == nil || core.Status.RanVersion() == "" {
		return nil, nil
	}
	applied, err := s.applied(ctx)
	if err != nil {
		return s.notRead(err, "the live objects could not be read, so the removal of bundled servers is not checked"), nil
	}
	servers := s.plan.RemovedServers(applied.Objects)
	if len(servers) == 0 {
		return nil, nil
	}
	removals := s.plan.ServersStillUsed(servers)
	if s.plan.ChangesMajor() {
		before, err := s.placesBefore(ctx)
		if err != nil {
			return s.notRead(err, "the record of GitLab's databases and stores could not be read, so the removal of bundled servers is not checked"), nil
		}
		removals = append(removals, binding.LeftTooLate(servers, binding.Compare(before, s.plan.Bindings()))...)
	}
	var found []finding.Fault
	for _, r := range removals {
		// A hop that has begun cannot be taken back, and holding it would not bring the server back.
		begun := s.request.Baseline != nil && core.Status.BegunHop() != nil
		old, why := begun || storedRemoves(s.baseline.Plan(ctx), applied, r), plan.NotByThisEdit()
		if begun {
			why = finding.Because("the upgrade has begun")
		}
		found = append(found, finding.Soften(s.plan.RemovalFaults([]binding.Removal{r}), why, func(finding.Fault) bool { return old })...)
	}
	return s.storedSuspended(found), nil
}

// storedRemoves reports whether the stored resource makes the same removal, so that other edits stay possible while it is held.
func storedRemoves(stored *plan.Plan, applied plan.Applied, r binding.Removal) bool {
	if stored == nil || stored.Rendered == nil {
		return false
	}
	servers := stored.RemovedServers(applied.Objects)
	if r.Data != "" {
		return stored.ChangesMajor() && slices.ContainsFunc(servers, func(s removal.Server) bool { return s.Service.GetName() == r.Service })
	}
	return slices.ContainsFunc(stored.ServersStillUsed(servers), func(other binding.Removal) bool { return other.Service == r.Service })
}

// placesBefore returns where the data of the running release is.
func (s *subject) placesBefore(ctx context.Context) (binding.Set, error) {
	history, _ := s.record(ctx) // checkDatabase reports a record that cannot be read.
	recorded, err := s.baseline.Bindings(ctx, &s.plan, history)
	if err != nil || len(recorded.Places) > 0 {
		return recorded, err
	}
	if old := s.baseline.Plan(ctx); old != nil && !old.Incomplete() {
		return old.Bindings(), nil
	}
	return binding.Set{}, nil
}
