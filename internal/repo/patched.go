package repo

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// MayGetValues reports whether a HelmRelease that nothing is known to apply is a target of a patch
// with values, in any Flux Kustomization of the repository.
func (r *Snapshot) MayGetValues(d *Document) bool {
	return deploy.KindOf(&d.Unstructured) == flux.KindHelmRelease && d.AppliedBy() == nil &&
		slices.ContainsFunc(r.appliers(), func(k *Document) bool {
			patches, _, _ := unstructured.NestedSlice(k.Object, "spec", "patches")
			return r.mayHavePath(k) && slices.ContainsFunc(patches, func(item any) bool {
				patch, _ := item.(map[string]any)
				text, _ := patch["patch"].(string)
				target, _, _ := unstructured.NestedStringMap(patch, "target")
				named, _ := regexp.MatchString("^(?:"+target["name"]+")$", d.GetName())
				targeted := named || (target["name"] == "" && (target != nil || strings.Contains(text, d.GetName())))
				return targeted && strings.Contains(text, "values") &&
					strings.Contains(target["kind"]+text, d.GetKind())
			})
		})
}

// mayHavePath is false for a Flux Kustomization that is meant for another repository, such as a test fixture.
func (r *Snapshot) mayHavePath(k *Document) bool {
	written, _, _ := unstructured.NestedString(k.Object, "spec", "path")
	top, _, _ := strings.Cut(path.Join(".", written), "/")
	_, err := fs.Stat(r.Files, top)
	return err == nil || strings.Contains(top, "$")
}
