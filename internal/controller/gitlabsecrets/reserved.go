package gitlabsecrets

import (
	"regexp"

	corev1 "k8s.io/api/core/v1"
)

// labelRecord marks the Secrets and ConfigMaps in which the operator stores its own state about a release.
// The operator would overwrite a generated Secret that carried this label.
const labelRecord = "operator.gitlab.com/record-of"

// digestsSecretName matches the name of the Secret in which the operator stores the digests of a release's
// Secrets, such as "gitlab-gitlabcore-secret-digests".
var digestsSecretName = regexp.MustCompile(`-(gitlabcore|siphon|orbit)-secret-digests$`)

// keptByOperator reports whether a Secret is reserved for the operator's own state, so that a GitLabSecrets
// must not generate keys into it. The live Secret is nil if it does not exist.
func keptByOperator(name string, live *corev1.Secret) bool {
	// This name is reserved even before the operator has created the Secret.
	if digestsSecretName.MatchString(name) {
		return true
	}

	return live != nil && live.Labels[labelRecord] != ""
}
