package policy

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// NewReviewer returns a reviewer that checks policies against their CRD and compiles their expressions.
func NewReviewer() (*definition.Reviewer, error) {
	set, err := definition.Load(crd.Policies)
	compiler := NewCompiler()
	return &definition.Reviewer{Set: set, Rules: func(u *unstructured.Unstructured) ([]finding.Fault, error) {
		p := &v1alpha1.ReleasePolicy{}
		if unreadable := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, p); unreadable != nil {
			return nil, nil //nolint:nilerr // the CRD refuses it
		}
		return compiler.Check(p)
	}}, err
}
