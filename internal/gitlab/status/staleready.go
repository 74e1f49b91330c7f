package status

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
)

// findStaleReady returns a problem if the workloads contradict a Ready condition that is True.
// A running operator corrects the condition within seconds, so the operator is probably down.
func (r *reader) findStaleReady(kind string, owner releaseOwner, report health.Report) (Problem, bool) {
	broken := report.Where(func(row health.Row) bool { return r.contradictsReady(kind, row) })
	if len(broken) == 0 {
		return Problem{}, false
	}

	problem := r.notReconciledProblem(kind, owner)
	problem.Severity = severityError
	problem.Cause = "the operator last reported Ready, but " + broken.Describe()[0]
	return problem, true
}

func (r *reader) contradictsReady(kind string, row health.Row) bool {
	switch {
	case !row.IsWorkload():
		return false
	case row.State == health.Missing:
		return true
	case kind == v2alpha1.KindSiphon:
		return false // A Siphon's Ready does not wait for all of its workloads.
	case row.State == health.Stopped:
		return row.Down && len(r.readErrors) == 0 // An unread autoscaler may have stopped the workload.
	default:
		return row.Stuck || row.Down
	}
}
