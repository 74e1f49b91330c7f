package readiness

import (
	"cmp"
	"slices"
	"strings"
)

// Finding is a workload that is not rolled out, or a Job that does not get to its end.
type Finding struct {
	// Name is the workload, such as Deployment gitlab-webservice.
	Name string
	// Message says how far it is, with the cause where the cluster gives one.
	Message string
	// Stuck says that it does not get further by itself.
	Stuck bool
	// Down says that none of its pods is available, or that a pod is missing whose work no other can do.
	Down bool
	// Order places it among the findings that are equally stuck.
	Order Order
}

// Order puts a failure before the failures that follow from it. A lower value comes first.
type Order int

const (
	// OrderSecret is for a Secret that pods need.
	OrderSecret Order = iota - 2
	// OrderMigrations is for the Job that migrates the database.
	OrderMigrations
	// OrderServing is for a workload that serves users. It is the zero value.
	OrderServing
	// OrderOther is for any other workload or Job.
	OrderOther
)

// Findings says what holds a release up, the worst first: what is stuck in full, and what only takes its time by name.
func Findings(found []Finding) []string {
	sorted := slices.Clone(found)
	slices.SortStableFunc(sorted, CompareFindings)
	var out, names []string
	for i, f := range sorted {
		if f.Stuck || i == 0 {
			out = append(out, f.Message)
		} else {
			names = append(names, f.Name)
		}
	}
	if len(names) > 0 {
		out = append(out, "also rolling out: "+strings.Join(names, ", "))
	}
	return out
}

// CompareFindings sorts the finding first that a person has to solve first.
func CompareFindings(a, b Finding) int {
	return cmp.Or(trueFirst(a.Stuck, b.Stuck), cmp.Compare(a.Order, b.Order), trueFirst(a.Down, b.Down))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
