package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// PrunesLast reports whether an Application prunes an object only after all others are synced. Otherwise each wave prunes first.
func PrunesLast(application, u *unstructured.Unstructured) bool {
	return slices.Concat(SyncOptions(application), ObjectOptions(u)).Has("PruneLast=true")
}
