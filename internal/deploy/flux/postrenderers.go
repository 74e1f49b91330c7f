package flux

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PatchTarget selects the objects that a post-renderer patches. Kustomize silently skips a patch that selects nothing.
type PatchTarget struct {
	// Kind is a regular expression. If it is empty, any kind matches.
	Kind string
	// Name is a regular expression.
	Name string
	// Field is the path of the name in the HelmRelease.
	Field string
}

// PatchTargets returns the targets in spec.postRenderers that select objects by name.
func (r HelmRelease) PatchTargets() []PatchTarget {
	var targets []PatchTarget
	for i, renderer := range values.MapsAt(r.Resource.Object, "spec", "postRenderers") {
		for j, patch := range values.MapsAt(renderer, "kustomize", "patches") {
			name := values.StringAt(patch, "target", "name")
			if name == "" {
				continue
			}

			targets = append(targets, PatchTarget{
				Kind:  values.StringAt(patch, "target", "kind"),
				Name:  name,
				Field: fmt.Sprintf("spec.postRenderers[%d].kustomize.patches[%d].target.name", i, j),
			})
		}
	}
	return targets
}
