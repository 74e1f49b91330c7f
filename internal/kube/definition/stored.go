package definition

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Stored returns a copy of a resource as the API server would store it: with its defaults, and without unknown fields.
// For a resource that Check refuses as unreadable or unknown, it returns u and false.
func (s *Set) Stored(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	k := s.kindOf(u)
	if k == nil {
		return u, false
	}
	p, err := k.prepare(u)
	if err != nil {
		return u, false
	}
	return &unstructured.Unstructured{Object: p.content}, true
}
