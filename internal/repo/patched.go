package repo

import (
	"path"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// MayGetValues reports whether a HelmRelease may get further values from a patch that was not applied here.
// If it is unknown which Flux Kustomization applies the release, any of them may patch it, and an error such as a
// missing required value is not certain.
func (r *Snapshot) MayGetValues(release *Document) bool {
	if deploy.KindOf(&release.Unstructured) != flux.KindHelmRelease || release.AppliedBy() != nil {
		return false
	}

	for _, kustomization := range r.fluxKustomizations() {
		if !r.mayBuildThisRepository(kustomization) {
			continue
		}

		for _, patch := range values.MapsAt(kustomization.Object, "spec", "patches") {
			if mayPatchValues(patch, release) {
				return true
			}
		}
	}

	return false
}

// mayPatchValues reports whether an entry of spec.patches may set values of a HelmRelease.
// It only searches the text of the patch, which works for both strategic merge and JSON patches.
func mayPatchValues(patch map[string]any, release *Document) bool {
	text, _ := patch["patch"].(string)
	target, _, _ := unstructured.NestedStringMap(patch, "target") // An invalid target counts as missing.

	mentionsKind := strings.Contains(target["kind"]+text, release.GetKind())
	if !mentionsKind || !strings.Contains(text, "values") {
		return false
	}

	switch {
	case target == nil:
		// Without a target, the patch itself names the object.
		return strings.Contains(text, release.GetName())
	case target["name"] == "":
		return true
	default:
		// Kustomize reads the name as an anchored regular expression, such as web-.*.
		matches, err := regexp.MatchString("^(?:"+target["name"]+")$", release.GetName())
		return err == nil && matches
	}
}

// mayBuildThisRepository reports whether the first folder in the spec.path of a Flux Kustomization may exist here.
// It is false for a Kustomization that is meant for another repository, such as a test fixture.
func (r *Snapshot) mayBuildThisRepository(kustomization *Document) bool {
	specPath := values.StringAt(kustomization.Object, "spec", "path")
	topFolder, _, _ := strings.Cut(path.Join(".", specPath), "/")
	hasVariable := strings.Contains(topFolder, "$")

	return r.hasPath(topFolder) || hasVariable
}
