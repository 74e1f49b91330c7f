package enforce

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func (r Release) finding(v traced, secrets values.Redactor) Finding {
	origin, details := r.origin(v)
	details = append(details, "ReleasePolicy "+v.Policy)
	if v.State == policy.Failed && v.Rule != "" {
		details = append(details, v.Rule)
	}

	f := finding.Fault{
		Code:   finding.PolicyViolated,
		Field:  r.Fields.Spec,
		Reason: metav1.StatusReason(v.Reason),
		Object: v.object,
	}
	if origin.Field != "" {
		f = f.At(origin)
	}

	f.Message = v.Message
	if v.State == policy.Undecided {
		f.Code = finding.PolicyUndecided
		f.Message = "this rule cannot be decided yet: " + v.Message
	}

	f = f.WithDetail("Details", strings.Join(details, ", "))
	for _, why := range r.doubts(v) {
		f = f.Lower(why)
	}

	if !v.Deny && f.Severity == finding.Error {
		f = f.Lower(finding.Because("the policy does not deny it"))
	}

	offender := r.offender(v)
	f.Value = offender.String()
	c := v.Cause
	if c != nil && (v.Hidden || fmt.Sprint(c.Value) != secrets.Clean(fmt.Sprint(values.Concealed(c.Path, c.Value)))) {
		offender.Value = ""
	}

	return Finding{Fault: f, Offender: offender, Truncated: v.Truncated}
}

// offender ties a written value to no chart version: changing it is new during an upgrade too.
func (r Release) offender(v traced) finding.Offender {
	o := v.Offender(r.Input)
	if c := v.Cause; c != nil && c.Variable != "objects" {
		if _, written := r.Effective.Lookup(c.Path); written || c.Variable != "values" {
			o.Chart = ""
		}
	}
	return o
}

// doubts says why a violation is not certain; empty if it is.
func (r Release) doubts(v traced) []finding.Doubt {
	var out []finding.Doubt
	if v.State == policy.Undecided {
		out = append(out, r.Undecided)
	}
	certain := v.written != nil && v.Cause.Value != nil && len(v.Cause.Path) > 0 &&
		(r.Input.Unknown == nil || !r.Input.Unknown(v.written, true))
	switch {
	case v.Unsure:
		out = append(
			out,
			finding.Because(
				"the policy may not apply here: the labels of the namespace, or a condition, are not known",
			),
		)
	case v.State != policy.Undecided && v.Objects && !certain:
		out = append(out, r.Provisional)
	}
	return slices.DeleteFunc(out, func(why finding.Doubt) bool { return why.Reason == "" })
}

// origin returns where the offending value is written, and what else the message says about it. It
// is zero for the whole release.
func (r Release) origin(v traced) (values.Origin, []string) {
	switch c := v.Cause; {
	case v.Truncated && v.State == policy.Broken:
		return values.Origin{}, []string{"further offenders are not listed"}
	case c == nil:
	case c.Object != "":
		details := []string{strings.TrimSuffix(c.Object+": "+v.object.Field, ": ")}
		if v.written != nil {
			return visible(
				r.Effective.Origin(v.written),
				r.Input.Reader.Hidden != nil && r.Input.Reader.Hidden(v.written, true),
			), details
		}
		if v.object.Template != "" {
			details = append(details, v.object.Template)
		}
		return values.Origin{}, details
	case c.Variable == "object":
		return values.Origin{Field: c.Path.Under(r.ObjectField)}, nil
	case c.Variable == "values" && len(c.Path) > 0:
		return r.originInValues(c, v.Hidden)
	}

	return values.Origin{}, nil
}

// visible reduces the origin of a hidden value to the reference that brings it.
func visible(origin values.Origin, hidden bool) values.Origin {
	if hidden {
		return values.Origin{Field: origin.In.Reference}
	}
	return origin
}

func (r Release) originInValues(c *policy.Cause, hidden bool) (values.Origin, []string) {
	var origin values.Origin
	_, written := r.Effective.Lookup(c.Path)
	if written {
		origin = r.Effective.Origin(c.Path)
	}
	if hidden {
		return visible(origin, true), nil
	}

	var details []string
	switch c.Value.(type) {
	case nil:
		details = []string{"not set"}
	case map[string]any, []any:
	default:
		details = []string{"found " + values.Printable(c.Path, c.Value, origin)}
	}

	switch {
	case !written && c.Value != nil:
		details = append(details, fmt.Sprintf("the default of chart %s %s", r.Chart.Ref.Name, r.Chart.Ref.Version))
	case origin.Kind == values.Override:
		return values.Origin{}, append(details, "set by the Operator")
	case origin.Field != "":
		return origin, details
	}

	return values.Origin{Field: r.Effective.FieldFor(c.Path)}, details
}
