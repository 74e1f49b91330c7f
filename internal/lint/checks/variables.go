package checks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// literalVariables reports the variables of a release that Flux leaves in its objects.
func literalVariables(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		if e.SkipsSubstitution() && e.Parent == nil {
			e.AddRendered(unsubstituted(ctx, e.Release)...)
		}
	})
}

// unsubstituted checks the variables of a release as the text that they stay without postBuild.
func unsubstituted(ctx context.Context, r *lint.Release) []finding.Fault {
	lenient := r.Check.ObjectTarget()
	if !lenient.HasPlaceholder(r.Effective.Values()) {
		return nil
	}

	strict := lenient
	strict.Literal = true
	return r.Check.CheckObjects(ctx, r.Tools, *r.Rendered, func(u *unstructured.Unstructured) []objectcheck.Problem {
		var out []objectcheck.Problem
		for _, p := range objectcheck.Check(ctx, u, strict) {
			// A warning, since the value may come from a ConfigMap that another Kustomization applies.
			if lenient.HasPlaceholder(values.StringAt(u.Object, p.Path...)) && p.Code != finding.FieldUnknown {
				out = append(out, p.Warn("Flux replaces variables only if the Kustomization sets spec.postBuild"))
			}
		}
		return out
	})
}
