package gitops

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/policy/enforce"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CheckPolicies evaluates the ReleasePolicies that apply to one release of a resource, and masks secret values in the
// findings. oldResource is nil unless the resource is being updated. Findings may accompany an error.
// If the chart is not available, rules are decided as far as the release's own values allow.
func (o Outcome) CheckPolicies(
	ctx context.Context,
	policies policy.Set,
	resource, oldResource *unstructured.Unstructured,
) ([]finding.Fault, error) {
	subject := o.Release.PolicySubject(resource)
	applicable := policies.For(policy.TargetOf(subject))
	if len(applicable.Policies) == 0 {
		return nil, nil
	}

	input := o.policyInput()
	input.Object = subject
	input.OldObject = oldResource

	release := o.policyRelease(input)
	violations, err := release.Check(ctx, applicable)
	faults := make([]finding.Fault, len(violations))
	for i, violation := range violations {
		faults[i] = violation.Fault
	}

	key := o.Release.Key
	return chartcheck.Masked(faults, o.Effective, key.Name, key.Namespace, input.ChartName), err
}

// PolicySubject returns the resource that policies select and read as "object".
// For an ApplicationSet this is the generated Application, and otherwise the resource itself.
func (r Release) PolicySubject(resource *unstructured.Unstructured) *unstructured.Unstructured {
	if r.Application == "" {
		return resource
	}

	groupVersion := resource.GroupVersionKind().GroupVersion()
	app := r.Resource.DeepCopy()
	app.SetGroupVersionKind(groupVersion.WithKind(argocd.KindApplication.Name()))
	app.SetNamespace(resource.GetNamespace())
	return app
}

// policyRelease prepares the release for evaluation, with the reasons to show if a rule depends on unknown input.
func (o Outcome) policyRelease(input policy.Input) enforce.Release {
	release := enforce.Release{Release: o.Input, Tools: o.Tools, Rendered: o.Rendered, Input: input}
	release.Effective = o.Effective
	release.Fields = o.Release.Fields
	if o.Release.Application != "" {
		// The fields of a generated Application are written in the template of its ApplicationSet.
		release.ObjectField = "spec.template"
	}

	if sources := o.DecisiveSources(); len(sources) > 0 {
		release.Provisional = finding.Because("this may change once " + strings.Join(sources, ", ") + " is known")
	}
	release.Undecided = finding.Because("not checked, because " + o.describeUnknownInput(input) + " is not known here")

	return release
}

// describeUnknownInput names the input whose absence can leave a rule undecided.
func (o Outcome) describeUnknownInput(input policy.Input) string {
	if sources := strings.Join(o.Missing, ", "); sources != "" {
		return sources
	}
	if input.ChartName == "" {
		return "the chart"
	}
	return "a value that it reads"
}

// policyInput returns the chart and the values that rules read, and tells the rules which values are unknown.
func (o Outcome) policyInput() policy.Input {
	input := policy.Input{Values: o.Effective.Values()}
	if helmChart := o.Input.Chart; helmChart != nil {
		// If the defaults cannot be merged, the chart counts as unavailable.
		if withDefaults, err := o.Tools.Schemas.Complete(helmChart, o.Effective); err == nil {
			input.Values = withDefaults
			input.ChartName = helmChart.Ref.Name
			input.ChartVersion = helmChart.Ref.Version
		}
	}

	hasDefaults := input.ChartName != ""
	if len(o.Missing) > 0 || !hasDefaults {
		input.Unknown = func(path values.Path, _ bool) bool { return o.isValueUnknown(path, hasDefaults) }
	}

	// A string may contain a variable such as ${DOMAIN}, or an ApplicationSet parameter that only Argo CD knows.
	isGenerated := o.Release.Application != ""
	if isGenerated || len(variables(o.Effective, values.Placeholders{Variables: true})) > 0 {
		input.Placeholder = func(text string) bool { return undecided(text, isGenerated) }
	}

	return input
}

// isValueUnknown reports whether a missing source of values, or an unknown chart default, may decide the value at path.
func (o Outcome) isValueUnknown(path values.Path, hasDefaults bool) bool {
	if _, isSet := o.Effective.Lookup(path); !isSet {
		return !hasDefaults || o.Unknown.CanSet(path)
	}

	// A missing source may override another file or object, but not the inline values of the resource.
	isInline := o.Effective.Origin(path).In.Name == ""
	return !isInline && o.Unknown.CanSet(path)
}
