package repo

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const groupFluxKustomize = "kustomize.toolkit.fluxcd.io"

// MayGetValues reports whether a HelmRelease that nothing is known to apply is a target of a patch with values, in any Flux
// Kustomization of the repository.
func (r *Snapshot) MayGetValues(d *Document) bool {
	return d.GetKind() == "HelmRelease" && d.AppliedBy() == nil && slices.ContainsFunc(r.appliers(), func(k *Document) bool {
		patches, _, _ := unstructured.NestedSlice(k.Object, "spec", "patches")
		return slices.ContainsFunc(patches, func(item any) bool {
			patch, _ := item.(map[string]any)
			text, _ := patch["patch"].(string)
			target, _, _ := unstructured.NestedStringMap(patch, "target")
			named, _ := regexp.MatchString("^(?:"+target["name"]+")$", d.GetName())
			targeted := named || target["name"] == "" && (target != nil || strings.Contains(text, d.GetName()))
			return targeted && strings.Contains(text, "values") && strings.Contains(target["kind"]+text, "HelmRelease")
		})
	})
}
