package fluxchecks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RenamedNamespaces reports a Namespace that spec.targetNamespace gives another name. Kustomize
// does that to every Namespace of a build.
func RenamedNamespaces(_ context.Context, c *lint.Cluster) error {
	for _, server := range c.APIServers {
		var renamed []lint.Object
		// A name that several Kustomizations replace is a template for their namespaces.
		uses := map[string]int{}
		for _, o := range server.Objects {
			if written, _ := nameBeforeTarget(o); written != "" {
				renamed = append(renamed, o)
				uses[written]++
			}
		}

		for _, o := range renamed {
			written, at := nameBeforeTarget(o)
			if uses[written] > 1 {
				continue
			}

			o.Entry.State = lint.Checked
			o.Entry.AddAt(repo.Located{
				Position: at,
				Fault: finding.Fault{
					Severity: finding.Warning,
					Code:     finding.NamespaceRenamed,
					Field:    "metadata.name",
					Message: fmt.Sprintf(
						"spec.targetNamespace of Kustomization %s/%s renames %q to %q, so it owns that namespace and does not create this one",
						o.Owner.GetNamespace(),
						o.Owner.GetName(),
						written,
						o.GetName(),
					),
					Remedy: fmt.Sprintf("name it %q", o.GetName()),
					Fixes:  []finding.Fix{{Do: "apply it from a Kustomization without targetNamespace"}},
				},
			})
		}
	}

	return nil
}

// nameBeforeTarget returns the written name of a Namespace that its Kustomization renames, unless
// that name is only a placeholder.
func nameBeforeTarget(o lint.Object) (string, repo.Position) {
	if o.Rendered || o.Owner == nil || o.GetKind() != "Namespace" || o.GetAPIVersion() != "v1" {
		return "", repo.Position{}
	}
	target := values.StringAt(o.Owner.Object, "spec", "targetNamespace")
	if target != o.GetName() || values.Unknown(target) {
		return "", repo.Position{}
	}
	written, at := o.Entry.Document.WrittenNamespace()
	placeholders := []string{
		"not-used",
		"unused",
		"placeholder",
		"namespace",
		"changeme",
		"change-me",
		"replace-me",
		"dummy",
	}
	if written == target || len(validation.IsDNS1123Label(written)) > 0 || slices.Contains(placeholders, written) {
		return "", repo.Position{}
	}
	return written, at
}
