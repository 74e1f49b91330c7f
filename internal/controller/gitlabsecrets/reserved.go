package gitlabsecrets

import (
	"regexp"

	corev1 "k8s.io/api/core/v1"
)

// labelRecord marks what the operator keeps about a release. A Secret that carried it would be
// overwritten as such a record.
const labelRecord = "operator.gitlab.com/record-of"

var digestsName = regexp.MustCompile(`-(gitlabcore|siphon|orbit)-secret-digests$`)

// keptByOperator reports whether a Secret is one of the operator's records, or would take the name
// of one. Live is nil if it does not exist.
func keptByOperator(name string, live *corev1.Secret) bool {
	return digestsName.MatchString(name) || (live != nil && live.Labels[labelRecord] != "")
}
