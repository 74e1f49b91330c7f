package apiserver

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/pod-security-admission/api"
)

// podSecurityLabelViolations checks the pod-security.kubernetes.io labels of a Namespace. The Pod Security admission
// plugin, which is on by default, refuses a Namespace with an invalid level or version in these labels.
// The result is nil for other kinds.
func podSecurityLabelViolations(obj runtime.Object) []Violation {
	namespace, ok := obj.(*core.Namespace)
	if !ok {
		return nil
	}

	// Only the parse errors matter here, so no default policy is needed.
	_, errs := api.PolicyToEvaluate(namespace.Labels, api.Policy{})

	violations := make([]Violation, len(errs))
	for i, err := range errs {
		violations[i] = Violation{Err: err}
	}
	return violations
}
