package readiness

import "fmt"

// WithRerun adds to the failure of a Job the command that makes the operator create it again.
func WithRerun(failure, namespace, job string) string {
	return fmt.Sprintf("%s. To run it again: kubectl delete job -n %s %s", failure, namespace, job)
}
