package flux

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RenamedNamespaces reports a Namespace that spec.targetNamespace gives another name. Kustomize does that to every Namespace of a build.
func RenamedNamespaces(_ context.Context, c *lint.Cluster) error {
	for _, site := range c.Sites {
		var renamed []lint.Object
		// A file that several Kustomizations rename is a template for their namespaces.
		uses := map[string]int{}
		for _, o := range site.Objects {
			if written := nameBeforeTarget(o); written != "" {
				renamed = append(renamed, o)
				uses[written]++
			}
		}
		for _, o := range renamed {
			written := nameBeforeTarget(o)
			if uses[written] > 1 {
				continue
			}
			o.Report(objectcheck.Problem{
				Severity: finding.Warning, Code: finding.NamespaceRenamed, Path: values.Path{"metadata", "name"}, Local: true,
				Rule: fmt.Sprintf("%q becomes %q through spec.targetNamespace of Kustomization %s/%s, which does not create %[1]q and owns %[2]q instead",
					written, o.GetName(), o.Owner.GetNamespace(), o.Owner.GetName()),
				Remedy: fmt.Sprintf("name it %q, or apply it from a Kustomization without targetNamespace", o.GetName()),
			})
		}
	}
	return nil
}

// nameBeforeTarget returns the written name of a Namespace that its Kustomization renames, unless that name is only a placeholder.
func nameBeforeTarget(o lint.Object) string {
	built := o.Entry.Document.Built
	if o.Rendered || built == nil || o.Owner == nil || o.GetKind() != "Namespace" || o.GetAPIVersion() != "v1" {
		return ""
	}
	written, target := built.WrittenName(), values.StringAt(o.Owner.Object, "spec", "targetNamespace")
	if target != o.GetName() || written == target || values.Unknown(target) || len(validation.IsDNS1123Label(written)) > 0 {
		return ""
	}
	if slices.Contains([]string{"not-used", "unused", "placeholder", "namespace", "changeme", "change-me", "replace-me", "dummy"}, written) {
		return ""
	}
	return written
}
