package gitops

import (
	"cmp"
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

// PolicySubject returns what policies select and see as object: the resource, or the Application
// that it generates for the release.
func (r Release) PolicySubject(resource *unstructured.Unstructured) *unstructured.Unstructured {
	if r.Application == "" {
		return resource
	}
	app := r.Resource.DeepCopy()
	app.SetGroupVersionKind(resource.GroupVersionKind().GroupVersion().WithKind(argocd.KindApplication.Name()))
	app.SetNamespace(resource.GetNamespace())
	return app
}

// CheckPolicies evaluates the policies that cover a release of a resource. Stored is nil outside an
// update. Without a chart, rules are decided as far as the written values allow.
func (o Outcome) CheckPolicies(
	ctx context.Context,
	policies policy.Set,
	resource, stored *unstructured.Unstructured,
) ([]finding.Fault, error) {
	subject := o.Release.PolicySubject(resource)
	policies = policies.For(policy.TargetOf(subject))
	if len(policies.Policies) == 0 {
		return nil, nil
	}

	release := enforce.Release{Release: o.Input, Tools: o.Tools, Rendered: o.Rendered, Input: o.policyInput()}
	release.Effective = o.Effective
	release.Fields = o.Release.Fields
	release.Input.Object = subject
	release.Input.OldObject = stored
	if o.Release.Application != "" {
		release.ObjectField = "spec.template"
	}

	missing := strings.Join(o.Missing, ", ")
	if decisive := o.DecisiveSources(); len(decisive) > 0 {
		release.Provisional = finding.Because("this may change once " + strings.Join(decisive, ", ") + " is known")
	}
	if missing == "" && release.Input.ChartName == "" {
		missing = "the chart"
	}

	release.Undecided = finding.Because(
		"not checked, because " + cmp.Or(missing, "a value that it reads") + " is not known here",
	)
	found, err := release.Check(ctx, policies)
	faults := make([]finding.Fault, len(found))
	for i, f := range found {
		faults[i] = f.Fault
	}

	return chartcheck.Masked(
		faults,
		o.Effective,
		o.Release.Key.Name,
		o.Release.Key.Namespace,
		release.Input.ChartName,
	), err
}

func (o Outcome) policyInput() policy.Input {
	in := policy.Input{Values: o.Effective.Values()}
	if c := o.Input.Chart; c != nil {
		if complete, err := o.Tools.Schemas.Complete(c, o.Effective); err == nil {
			in.Values = complete
			in.ChartName = c.Ref.Name
			in.ChartVersion = c.Ref.Version
		}
	}
	if len(o.Missing) > 0 || in.ChartName == "" {
		in.Unknown = func(at values.Path, _ bool) bool {
			// A missing file or object may override another one, but not what the resource itself sets.
			_, written := o.Effective.Lookup(at)
			if !written {
				return in.ChartName == "" || o.Unknown.CanSet(at)
			}

			return o.Effective.Origin(at).In.Name != "" && o.Unknown.CanSet(at)
		}
	}

	generated := o.Release.Application != ""
	if generated || len(variables(o.Effective, values.Placeholders{Variables: true})) > 0 {
		in.Placeholder = func(text string) bool { return undecided(text, generated) }
	}

	return in
}
