package health

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// Report has a row for each object that a release should have.
type Report []Row

// Unhealthy returns the rows that keep the release from being Ready, and an upgrade from beginning.
func (r Report) Unhealthy() Report {
	return r.Where(func(row Row) bool { return row.State != Healthy })
}

// Where returns the rows that match.
func (r Report) Where(matches func(Row) bool) Report {
	return slices.DeleteFunc(slices.Clone(r), func(row Row) bool { return !matches(row) })
}

// Workloads returns the Deployments and StatefulSets that are in one of the states.
func (r Report) Workloads(states ...State) Report {
	return r.Where(func(row Row) bool { return row.IsWorkload() && slices.Contains(states, row.State) })
}

// Down reports whether a workload that users need is known not to serve.
func (r Report) Down() bool {
	return slices.ContainsFunc(r, func(row Row) bool { return row.servesUsers() && row.Down })
}

// Serves reports whether every workload could be read, and those that users need serve.
func (r Report) Serves() bool { return !r.Down() && len(r.Workloads(Unreadable)) == 0 }

// Describe says what is wrong with unhealthy rows, the worst first.
func (r Report) Describe() []string {
	found := make([]readiness.Finding, len(r))
	for i, row := range r {
		found[i] = row.Finding
		found[i].Order = row.FailureOrder()
		if row.State == Failed && !row.MigrationsTimedOut() {
			found[i].Message = readiness.WithRerun(row.Message, row.Live.GetNamespace(), row.Ref.Name)
		}
	}
	return slices.Compact(readiness.Findings(found))
}
