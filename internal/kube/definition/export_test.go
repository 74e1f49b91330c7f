package definition

import (
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Default returns a copy of a resource with the defaults of its compiled CRD.
func (s *Set) Default(u *unstructured.Unstructured) *unstructured.Unstructured {
	out := u.DeepCopy()
	defaulting.Default(out.Object, s.kindOf(u).structural)
	return out
}
