package definition

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Default returns a copy of a custom resource as admission sees it: with the defaults of its CRD,
// and without unknown fields. For a version that is not served, or a CRD that does not compile, it
// returns u and false.
func (c *CRD) Default(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	version, served := c.Version(u.GroupVersionKind().Version)
	if !served {
		return u, false
	}
	set, err := version.Compiled()
	if err != nil {
		return u, false
	}
	return set.Stored(u)
}
