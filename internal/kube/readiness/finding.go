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
	// Down says that none of its pods is available.
	Down bool
}

// Findings says what holds a release up, the worst first: what is stuck in full, and what only takes its time by name.
func Findings(found []Finding) []string {
	sorted := slices.Clone(found)
	slices.SortStableFunc(sorted, func(a, b Finding) int { return cmp.Compare(a.rank(), b.rank()) })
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

func (f Finding) rank() int {
	switch {
	case f.Stuck && f.Down:
		return 0
	case f.Stuck:
		return 1
	case f.Down:
		return 2
	}
	return 3
}
