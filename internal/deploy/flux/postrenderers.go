package flux

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PatchTarget is the target of a post-renderer's patch. Kustomize skips the patch if it selects nothing.
type PatchTarget struct {
	// Kind and Name are regular expressions, and may be empty.
	Kind, Name string
	// Field is where the name is written.
	Field string
}

// PatchTargets returns the targets of the release's patches that have a name.
func (r HelmRelease) PatchTargets() []PatchTarget {
	var out []PatchTarget
	for i, renderer := range values.MapsAt(r.Resource.Object, "spec", "postRenderers") {
		for j, patch := range values.MapsAt(renderer, "kustomize", "patches") {
			if name := values.StringAt(patch, "target", "name"); name != "" {
				field := fmt.Sprintf("spec.postRenderers[%d].kustomize.patches[%d].target.name", i, j)
				out = append(out, PatchTarget{Kind: values.StringAt(patch, "target", "kind"), Name: name, Field: field})
			}
		}
	}
	return out
}
