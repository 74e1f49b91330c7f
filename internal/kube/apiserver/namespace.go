package apiserver

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/pod-security-admission/api"
)

// podSecurityLabels returns what Pod Security admission, which is on by default, refuses in the labels of a Namespace.
func podSecurityLabels(obj runtime.Object) []Violation {
	namespace, ok := obj.(*core.Namespace)
	if !ok {
		return nil
	}
	_, errs := api.PolicyToEvaluate(namespace.Labels, api.Policy{})
	out := make([]Violation, len(errs))
	for i, err := range errs {
		out[i] = Violation{Err: err}
	}
	return out
}
