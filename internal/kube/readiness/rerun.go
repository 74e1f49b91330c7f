package readiness

import "fmt"

// WithRerun appends the command for a retry to the failure message of a Job.
// Kubernetes cannot restart a failed Job, but the operator recreates a Job that is deleted.
func WithRerun(message, namespace, jobName string) string {
	return fmt.Sprintf("%s. To run it again: kubectl delete job -n %s %s", message, namespace, jobName)
}
