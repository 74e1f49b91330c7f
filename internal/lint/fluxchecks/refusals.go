package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AppliedObjects reports the manifests that kustomize-controller refuses or changes, although an
// API server would take them from kubectl. One refused object keeps a Kustomization from applying
// any.
func AppliedObjects(_ context.Context, c *lint.Cluster) error {
	for _, k := range c.Owners.All {
		if k.Kind != flux.KindKustomization {
			continue
		}

		var withoutNamespace []lint.Object
		for _, o := range k.Objects {
			built := o.Entry.Document.Built
			if o.Rendered || built == nil {
				continue
			}
			if o.GetNamespace() == "" && isNamespaced(c, o) {
				withoutNamespace = append(withoutNamespace, o)
			}
			if built.MistypedLabel != "" {
				reportMistypedLabel(o)
			}
		}

		reportFirst(k, withoutNamespace, objectcheck.Problem{
			Code:   finding.FieldInvalid,
			Path:   values.Path{"metadata", "namespace"},
			Rule:   fmt.Sprintf("is not set and Flux has no default, so %s applies nothing", k),
			Remedy: "set it",
			Fixes:  []finding.Fix{{Do: "set spec.targetNamespace of the Kustomization"}},
		})
	}

	return nil
}

// isNamespaced is false where the scope of the kind is not known.
func isNamespaced(c *lint.Cluster, o lint.Object) bool {
	namespaced, known := c.Namespaced(o.Unstructured, c.APIServerOfDocument(o.Entry))
	return (known && namespaced) || (!known && tools.IsGitOpsResource(o.Unstructured))
}

// reportFirst reports a problem once for all the objects of a Kustomization that have it, since one
// edit usually cures them.
func reportFirst(k *lint.Owner, objects []lint.Object, p objectcheck.Problem) {
	if len(objects) == 0 {
		return
	}
	p = whenApplied(k, objects[0], p)
	if len(objects) > 1 {
		names := make([]string, len(objects)-1)
		for i, o := range objects[1:] {
			names[i] = o.GetKind() + " " + o.GetName()
		}
		p.Note = joinNotes(p.Note, "the same holds for "+finding.List(names, 3))
	}
	objects[0].Report(p)
}

// whenApplied turns into a warning what depends on the settings of a Kustomization that may not be
// the ones it runs with.
func whenApplied(k *lint.Owner, o lint.Object, p objectcheck.Problem) objectcheck.Problem {
	if built := o.Entry.Document.Built; built == nil || !built.Settled {
		return p.Warn("this matters if the Kustomization is applied unchanged")
	}
	return unlessSuspended(k, p)
}

func unlessSuspended(o *lint.Owner, p objectcheck.Problem) objectcheck.Problem {
	if o != nil && o.Spec("suspend") == true {
		return p.Warn("this matters once the " + o.Object.GetKind() + " is resumed")
	}
	return p
}

func joinNotes(first, second string) string {
	if first == "" {
		return second
	}
	return first + "; " + second
}

func reportMistypedLabel(o lint.Object) {
	d := o.Entry.Document
	path := values.Path{"metadata", "labels", d.Built.MistypedLabel}
	o.Entry.State = lint.Checked
	o.Entry.AddAt(repo.Located{
		Position: d.PositionAt(path),
		Fault: finding.Fault{
			Severity: finding.Warning,
			Code:     finding.FieldInvalid,
			Field:    path.String(),
			Message:  "is not a string, so Flux applies the object without any of its labels",
			Remedy:   "make it a string",
		},
	})
}
