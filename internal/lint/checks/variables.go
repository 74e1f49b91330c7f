package checks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkUnsubstitutedVariables warns of variables such as ${DOMAIN} in the values of a release that Flux applies
// without substitution. The text then reaches the rendered objects, where it may be invalid, as in an Ingress host.
func checkUnsubstitutedVariables(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		if entry.SkipsSubstitution() && entry.Parent == nil {
			entry.AddRendered(unsubstitutedVariableFaults(ctx, entry.Release)...)
		}
	})
}

// unsubstitutedVariableFaults validates the rendered objects again, with each variable taken as literal text.
// The first validation accepted variables, because they usually stand for a value that only the cluster knows.
func unsubstitutedVariableFaults(ctx context.Context, release *lint.Release) []finding.Fault {
	target := release.Check.ObjectTarget()
	if !target.HasPlaceholder(release.Effective.Values()) {
		return nil
	}

	literalTarget := target
	literalTarget.Literal = true

	validate := func(obj *unstructured.Unstructured) []objectcheck.Problem {
		var warnings []objectcheck.Problem
		for _, problem := range objectcheck.Check(ctx, obj, literalTarget) {
			hasVariable := target.HasPlaceholder(values.StringAt(obj.Object, problem.Path...))
			if !hasVariable || problem.Code == finding.FieldUnknown {
				continue
			}

			// This is not an error, since the value may come from a ConfigMap that another Kustomization applies.
			warning := problem.Warn("Flux replaces variables only if the Kustomization sets spec.postBuild")
			warnings = append(warnings, warning)
		}
		return warnings
	}

	return release.Check.CheckObjects(ctx, release.Tools, *release.Rendered, validate)
}
