// Package enforce checks a Helm release against ReleasePolicies, whichever tool installs the release.
//
// It reports each violation at the value that the user has written. For example, a forbidden image in a rendered
// Deployment is traced back to the chart value that sets the image's tag.
package enforce

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is a Helm release together with the inputs that are needed to check it against policies.
type Release struct {
	chartcheck.Release

	// Tools renders the chart again to find the value that causes a violation.
	Tools chartcheck.Tools
	// Rendered holds the release's objects. If it is nil, rules that need the objects are skipped.
	Rendered *render.Result
	// Input holds the variables of the CEL expressions. Check adds the rendered objects and the masking of secrets.
	Input policy.Input
	// ObjectField is the field of the checked resource that contains Input.Object.
	// It is empty if Input.Object is the checked resource itself.
	ObjectField string
	// Undecided is the reason that is added to the finding for a rule that depends on an unknown value.
	Undecided finding.Doubt
	// Provisional is set while missing values may still change the objects. It turns a violation in an object into a
	// warning, unless a known, written value causes the violation.
	Provisional finding.Doubt
	// Quick spends fewer renders on the search for the written values.
	Quick bool
}

// Finding reports one value that violates a rule. Its Fault.Value is the string form of a finding.Offender.
type Finding struct {
	finding.Fault

	// Offender identifies the violation across updates. It has no digest of a secret, so it is safe to store.
	Offender finding.Offender
	// Truncated means that the rule may have more violations than were found.
	Truncated bool
}

// tracedViolation is a violation together with its location in the rendered objects and in the values.
type tracedViolation struct {
	policy.Violation

	// object is the rendered object with the offending field. It is zero if the violation is not in a single object.
	object finding.Object
	// valuePath is the path of the written value that produces the offending field, or nil if none was found.
	valuePath values.Path
}

// Check evaluates the policies and returns a finding for each violation. The caller must mask secrets in the
// messages. An error means that the context ended before the policies were evaluated.
func (r Release) Check(ctx context.Context, policies policy.Set) ([]Finding, error) {
	var objects []*unstructured.Unstructured
	if r.Rendered != nil && slices.ContainsFunc(policies.Policies, (*policy.Policy).NeedsObjects) {
		objects = r.Rendered.WithHooks()
		r.Input.Objects = withServerDefaults(objects)
	}
	r.Input.Reader.Shown = r.maskValue

	violations, err := policies.Evaluate(ctx, r.Input)
	if err != nil {
		return nil, err
	}

	violations = slices.DeleteFunc(violations, r.isDueToMissingInput)
	if len(violations) == 0 {
		return nil, nil
	}

	secrets := r.Effective.Secrets()
	findings := make([]Finding, len(violations))
	for i, violation := range r.traceViolations(ctx, violations, objects) {
		findings[i] = r.buildFinding(violation, secrets)
	}
	return findings, nil
}

// withServerDefaults returns the objects with the defaults that the API server would add.
func withServerDefaults(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	defaulted := make([]*unstructured.Unstructured, len(objects))
	for i, rendered := range objects {
		defaulted[i], _ = apiserver.Default(rendered) // An object that cannot be defaulted comes back unchanged.
	}
	return defaulted
}

// isDueToMissingInput reports whether a rule has no result because the values or the objects are unavailable.
// Another finding already explains why they are missing.
func (r Release) isDueToMissingInput(violation policy.Violation) bool {
	if violation.State == policy.Broken {
		return false
	}

	needsMissingObjects := violation.Objects && r.Rendered == nil
	return r.Input.Values == nil || needsMissingObjects
}

// traceViolations finds the written value behind each violation in a rendered object.
// It looks for all values in one search, so that they share the trial renders.
func (r Release) traceViolations(
	ctx context.Context,
	violations []policy.Violation,
	objects []*unstructured.Unstructured,
) []tracedViolation {
	traced := make([]tracedViolation, len(violations))

	var symptoms []chartcheck.Symptom
	var violationOfSymptom []*tracedViolation
	for i, violation := range violations {
		traced[i].Violation = violation
		cause := violation.Cause
		if cause == nil || cause.Object == "" {
			continue
		}

		rendered := objects[cause.Index]
		traced[i].object = r.describeObject(rendered, cause.Path)

		field := cause.Path
		if len(field) == 0 {
			field = values.Path{"metadata", "name"} // The object violates the rule just by existing.
		}
		symptoms = append(symptoms, chartcheck.Symptom{Object: rendered, Field: field, Quick: r.Quick})
		violationOfSymptom = append(violationOfSymptom, &traced[i])
	}

	for i, valuePath := range r.Locate(ctx, r.Tools, symptoms) {
		violationOfSymptom[i].valuePath = valuePath
	}
	return traced
}

// describeObject identifies a field of a rendered object, and the chart template that renders the object.
func (r Release) describeObject(rendered *unstructured.Unstructured, field values.Path) finding.Object {
	return finding.Object{
		APIVersion: rendered.GetAPIVersion(),
		Kind:       rendered.GetKind(),
		Namespace:  rendered.GetNamespace(),
		Name:       rendered.GetName(),
		Field:      field.String(),
		Template:   r.Rendered.Templates[object.RefOf(rendered)],
	}
}

// maskValue returns a chart value with its secrets masked, for use in a policy's messageExpression.
func (r Release) maskValue(path values.Path, value any) any {
	origin := r.Effective.Origin(path)
	if _, isWritten := r.Effective.Lookup(path); isWritten && origin.Sensitive {
		return values.Mask
	}
	return origin.Concealed(path, value)
}
