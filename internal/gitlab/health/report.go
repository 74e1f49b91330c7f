package health

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// Report is the health of a release. It has one row for each workload, Job or mounted Secret that was checked.
type Report []Row

// Unhealthy returns the rows that are not healthy. They keep the release from being Ready and block a new upgrade.
func (r Report) Unhealthy() Report {
	return r.Where(func(row Row) bool { return row.State != Healthy })
}

// Workloads returns the rows of the Deployments and StatefulSets that are in one of the given states.
func (r Report) Workloads(states ...State) Report {
	return r.Where(func(row Row) bool {
		return row.IsWorkload() && slices.Contains(states, row.State)
	})
}

// Where returns a copy of the report that has only the matching rows.
func (r Report) Where(matches func(Row) bool) Report {
	rows := slices.Clone(r)
	return slices.DeleteFunc(rows, func(row Row) bool { return !matches(row) })
}

// Down reports whether a user-facing workload, such as the registry, is known to be unavailable.
func (r Report) Down() bool { return len(r.DownWorkloads()) > 0 }

// DownWorkloads returns the rows of the user-facing workloads that are known to be unavailable.
// It leaves out a component that has never served, because no user has lost it.
func (r Report) DownWorkloads() Report {
	return r.Where(func(row Row) bool { return row.isUserFacing() && row.Down && !row.NeverServed })
}

// Serves reports whether the release is known to be available to its users.
// If a workload could not be read, Serves and Down can both be false.
func (r Report) Serves() bool {
	return !r.Down() && len(r.Workloads(Unreadable)) == 0
}

// Describe returns the messages for a report of unhealthy rows, starting with the failure to fix first.
func (r Report) Describe() []string {
	findings := make([]readiness.Finding, len(r))
	for i, row := range r {
		finding := row.Finding
		finding.Order = row.FailureOrder()

		// Suggest running a failed Job again, unless it would only reach the same deadline.
		if row.State == Failed && !row.MigrationsTimedOut() {
			finding.Message = readiness.WithRerun(row.Message, row.Live.GetNamespace(), row.Ref.Name)
		}
		findings[i] = finding
	}

	messages := readiness.Findings(findings)
	return slices.Compact(messages)
}
