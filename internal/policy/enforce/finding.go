package enforce

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The CEL variables in which a violation's cause can be found.
const (
	varValues  = "values"
	varObject  = "object"
	varObjects = "objects"
)

// buildFinding turns a policy violation into a finding for the user, and gives it an identity by which the same
// violation can be recognised after an update.
func (r Release) buildFinding(violation tracedViolation, secrets values.Redactor) Finding {
	fault := r.lowerSeverity(r.describeViolation(violation), violation)

	offender := r.identifyOffender(violation)
	fault.Value = offender.String()

	// The offender may be stored where others can read it, so it must not keep the digest of a secret.
	if violation.hasSecretValue(secrets) {
		offender.Value = ""
	}

	return Finding{Fault: fault, Offender: offender, Truncated: violation.Truncated}
}

// describeViolation returns an error with the rule's message, located at the offending value if that is known.
func (r Release) describeViolation(violation tracedViolation) finding.Fault {
	fault := finding.Fault{
		Code:   finding.PolicyViolated,
		Field:  r.Fields.Spec,
		Reason: metav1.StatusReason(violation.Reason),
		Object: violation.object,
	}

	origin, details := r.locateCause(violation)
	if origin.Field != "" {
		fault = fault.At(origin)
	}

	fault.Message = violation.Message
	if violation.State == policy.Undecided {
		fault.Code = finding.PolicyUndecided
		fault.Message = "this rule cannot be decided yet: " + violation.Message
	}

	details = append(details, "ReleasePolicy "+violation.Policy)
	if violation.State == policy.Failed && violation.Rule != "" {
		details = append(details, violation.Rule)
	}
	return fault.WithDetail("Details", strings.Join(details, ", "))
}

// lowerSeverity turns the error into a warning if the violation is uncertain, or if the policy does not deny it.
func (r Release) lowerSeverity(fault finding.Fault, violation tracedViolation) finding.Fault {
	const mayNotApply = "the policy may not apply here: the labels of the namespace, or a condition, are not known"

	isUndecided := violation.State == policy.Undecided
	if isUndecided && r.Undecided.Reason != "" {
		fault = fault.Lower(r.Undecided)
	}

	if violation.Unsure {
		fault = fault.Lower(finding.Because(mayNotApply))
	} else if !isUndecided && r.mayBeFixedByMissingValues(violation) {
		fault = fault.Lower(r.Provisional)
	}

	if !violation.Deny && fault.Severity == finding.Error {
		fault = fault.Lower(finding.Because("the policy does not deny it"))
	}
	return fault
}

// mayBeFixedByMissingValues reports whether a violation in the rendered objects may go away once all values are known.
func (r Release) mayBeFixedByMissingValues(violation tracedViolation) bool {
	if !violation.Objects || r.Provisional.Reason == "" {
		return false
	}

	// The violation is only certain if a written value sets the field, and no missing value can override that value.
	isSetByUser := violation.valuePath != nil && violation.Cause.Value != nil && len(violation.Cause.Path) > 0
	if !isSetByUser {
		return true
	}
	return r.Input.Unknown != nil && r.Input.Unknown(violation.valuePath, true)
}

// identifyOffender returns the identity of a violation. Only rendered objects and chart defaults are tied to the chart
// version. If the user changes a written value, that counts as a new violation even during a chart upgrade.
func (r Release) identifyOffender(violation tracedViolation) finding.Offender {
	offender := violation.Offender(r.Input)
	cause := violation.Cause
	if cause == nil || cause.Variable == varObjects {
		return offender
	}

	_, isWritten := r.Effective.Lookup(cause.Path)
	isChartDefault := cause.Variable == varValues && !isWritten
	if !isChartDefault {
		offender.Chart = ""
	}
	return offender
}

// hasSecretValue reports whether the offending value is hidden from the user, or would be masked in a message.
func (v tracedViolation) hasSecretValue(secrets values.Redactor) bool {
	if v.Cause == nil {
		return false
	}
	if v.Hidden {
		return true
	}

	concealed := values.Concealed(v.Cause.Path, v.Cause.Value)
	return secrets.Clean(fmt.Sprint(concealed)) != fmt.Sprint(v.Cause.Value)
}

// locateCause returns where the offending value is written, and details for the message such as "not set".
// The origin is zero if the finding is about the whole release.
func (r Release) locateCause(violation tracedViolation) (origin values.Origin, details []string) {
	cause := violation.Cause
	switch {
	case violation.Truncated && violation.State == policy.Broken:
		return values.Origin{}, []string{"further offenders are not listed"}
	case cause == nil:
		return values.Origin{}, nil
	case cause.Object != "":
		return r.locateRenderedField(violation)
	case cause.Variable == varObject:
		return values.Origin{Field: cause.Path.Under(r.ObjectField)}, nil
	case cause.Variable == varValues && len(cause.Path) > 0:
		return r.locateChartValue(violation)
	default:
		return values.Origin{}, nil
	}
}

// locateRenderedField handles a violation in a rendered object. The details name the object and its field, and also
// the chart's template if no written value produces the field.
func (r Release) locateRenderedField(violation tracedViolation) (origin values.Origin, details []string) {
	objectAndField := strings.TrimSuffix(violation.Cause.Object+": "+violation.object.Field, ": ")
	details = []string{objectAndField}

	if violation.valuePath == nil {
		if violation.object.Template != "" {
			details = append(details, violation.object.Template)
		}
		return values.Origin{}, details
	}

	origin = r.Effective.Origin(violation.valuePath)
	if isHidden := r.Input.Reader.Hidden; isHidden != nil && isHidden(violation.valuePath, true) {
		return referenceOnly(origin), details
	}
	return origin, details
}

// locateChartValue handles a violation in the values. A default or a missing value is reported at the field where
// the user would set it.
func (r Release) locateChartValue(violation tracedViolation) (origin values.Origin, details []string) {
	cause := violation.Cause
	_, isWritten := r.Effective.Lookup(cause.Path)
	if isWritten {
		origin = r.Effective.Origin(cause.Path)
	}
	if violation.Hidden {
		return referenceOnly(origin), nil
	}

	switch cause.Value.(type) {
	case nil:
		details = []string{"not set"}
	case map[string]any, []any:
		// Only scalar values are quoted.
	default:
		details = []string{"found " + values.Printable(cause.Path, cause.Value, origin)}
	}

	switch {
	case !isWritten && cause.Value != nil:
		details = append(details, fmt.Sprintf("the default of chart %s %s", r.Chart.Ref.Name, r.Chart.Ref.Version))
	case origin.Kind == values.Override:
		return values.Origin{}, append(details, "set by the Operator")
	case origin.Field != "":
		return origin, details
	}
	return values.Origin{Field: r.Effective.FieldFor(cause.Path)}, details
}

// referenceOnly reduces the origin of a hidden value to the field that refers to its source, such as a Secret.
func referenceOnly(origin values.Origin) values.Origin {
	return values.Origin{Field: origin.In.Reference}
}
