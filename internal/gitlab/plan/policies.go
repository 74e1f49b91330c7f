package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// target is a resource as policies select it.
func target(r Resource) policy.Target {
	o := r.Object()
	return policy.Target{Resource: v2alpha1.GroupVersion.WithResource(r.Release().Kind + "s"), Name: o.GetName(), Labels: o.GetLabels()}
}

// CheckPolicies returns what the rules of the cluster's administrators say of a resource and its release, each at the field that set the
// value behind it. Where the chart was not rendered, what they say of its objects is left out: something else says why.
func (p *Plan) CheckPolicies(ctx context.Context, tools chartcheck.Tools, object, stored *unstructured.Unstructured) []finding.Fault {
	if len(p.Policies.Policies) == 0 {
		return nil
	}
	in := policy.Input{Object: object, OldObject: stored, ChartName: p.Resource.chart(), ChartVersion: p.Target, Unknown: p.unknownValues()}
	in.Reader = policy.Reader{Hidden: p.hiddenValues(), Shown: p.shown}
	if p.complete {
		in.Values, _ = tools.Schemas.Complete(p.Chart, p.Effective) // A chart that does not load has said so.
	}
	if p.Rendered != nil {
		in.Objects = slices.Clone(p.Rendered.Objects)
		for _, hook := range p.Rendered.Hooks {
			in.Objects = append(in.Objects, hook.Object)
		}
	}
	found, err := p.Policies.Evaluate(ctx, in)
	if err != nil {
		return []finding.Fault{chartcheck.Fault(finding.Warning, finding.PolicyUndecided, "spec", "the policies of the cluster are not checked: "+err.Error())}
	}
	var out []finding.Fault
	for _, v := range found {
		if f, says := p.policyFault(v); says {
			out = append(out, f)
			if f.Severity == finding.Error {
				p.BrokenRules = append(p.BrokenRules, v.Policy+"/"+v.Rule)
			}
		}
	}
	return chartcheck.Masked(out, p.ofReader())
}

// policyFault turns a rule that is not kept into a fault. It is false where that is said elsewhere.
func (p *Plan) policyFault(v policy.Violation) (finding.Fault, bool) {
	if v.State != policy.Broken && (!p.complete || v.Objects && p.Rendered == nil) {
		return finding.Fault{}, false
	}
	code, severity, field, tail := finding.PolicyViolated, finding.Warning, "spec", ""
	details := []string{"ReleasePolicy " + v.Policy}
	unsettled := v.Objects && p.Incomplete()
	switch v.State {
	case policy.Undecided:
		code, tail = finding.PolicyUndecided, "; not checked until "+p.Resource.missing()+" are known"
	case policy.Failed:
		if v.Rule != "" {
			details = append(details, v.Rule)
		}
	case policy.Broken:
		at, found := p.policyCause(v)
		field, details = at, append(found, details...)
	}
	switch {
	case v.Unsure:
		tail += "; the policy may not apply here: the labels of the namespace, or a condition, are not known"
	case v.State == policy.Undecided:
	case unsettled:
		tail += p.provisional()
	case v.Deny:
		severity = finding.Error
	}
	f := chartcheck.Fault(severity, code, field, fmt.Sprintf("%s (%s)%s", v.Message, strings.Join(details, ", "), tail))
	f.Reason = metav1.StatusReason(v.Reason)
	if v.Cause != nil && v.Cause.Variable == "values" {
		if origin := p.Effective.Origin(v.Cause.Path); origin.Field == field {
			f = f.At(origin)
		}
		// The same value is no new fault, whichever layer sets it.
		f.Value = values.Digest(map[string]any{v.Policy + "/" + v.Rule: v.Cause.Value})
	}
	return f, true
}

// policyCause returns the field of the value behind a broken rule, and what else there is to say of it.
func (p *Plan) policyCause(v policy.Violation) (field string, details []string) {
	c := v.Cause
	switch {
	case c == nil:
		return "spec", nil
	case c.Variable == "object" && len(c.Path) > 0:
		return c.Path.String(), nil
	case c.Variable == "objects" && c.Object != "":
		if len(c.Path) == 0 {
			return "spec", []string{c.Object}
		}
		return "spec", []string{c.Object + ": " + c.Path.String()}
	case c.Variable != "values" || len(c.Path) == 0:
		return "spec", nil
	}
	origin := values.Origin{Kind: values.ChartDefault}
	_, written := p.Effective.Lookup(c.Path)
	if written {
		origin = p.Effective.Origin(c.Path)
	}
	if v.Hidden {
		if origin.Kind == values.Reference {
			return origin.In.Reference, nil
		}
		return "spec", nil
	}
	if found := foundValue(c, origin); found != "" {
		details = append(details, found)
	}
	switch {
	case !written && c.Value != nil:
		details = append(details, fmt.Sprintf("the default of chart %s %s", p.Chart.Ref.Name, p.Chart.Ref.Version))
	case origin.Kind == values.Override:
		return "spec", append(details, "set by the Operator")
	case origin.Field != "":
		return origin.Field, details
	}
	return p.Effective.FieldFor(c.Path), details
}

// foundValue says what a broken rule found, but for a map or a list.
func foundValue(c *policy.Cause, origin values.Origin) string {
	switch c.Value.(type) {
	case nil:
		return "not set"
	case map[string]any, []any:
		return ""
	}
	return "found " + values.Printable(c.Path, c.Value, origin)
}

// unknownValues reports which values may still change: what is missing may set them, or takes the place of a placeholder. It is nil where
// everything is known.
func (p *Plan) unknownValues() func(values.Path, bool) bool {
	missing, more := p.Resource.placeholders(p.Inputs), false
	fields := make([]string, 0, len(missing))
	for _, s := range missing {
		fields, more = append(fields, s.field), more || s.more
	}
	return p.setBy(func(i int) bool { return p.References[i].Incomplete() }, fields, more)
}

// hiddenValues reports which values depend on something that the reader of the messages may be unable to read; nil where none does.
func (p *Plan) hiddenValues() func(values.Path, bool) bool {
	public, hidden := p.public()
	if len(hidden) == 0 {
		return nil
	}
	var fields []string
	if p.Audience == AnyCaller && len(p.Dependencies.names()) > 0 {
		fields = []string{"spec.gitlabRef", "spec.siphonRef", "spec.orbitRef"}
	}
	return p.setBy(func(i int) bool { return public.References[i].Missing && !p.References[i].Missing }, fields, false)
}

// setBy reports which values some of the references decide, or would decide if they had them, and which come from dependencies that some
// fields name. With more, these may bring further values.
func (p *Plan) setBy(some func(i int) bool, fields []string, more bool) func(values.Path, bool) bool {
	last := len(p.References) - 1
	for last >= 0 && !some(last) {
		last--
	}
	if last < 0 && len(fields) == 0 {
		return nil
	}
	return func(at values.Path, found bool) bool {
		_, written := p.Effective.Lookup(at)
		origin := p.Effective.Origin(at)
		switch {
		case !written:
			return last >= 0 || more && !found
		case origin.Kind == values.FreeForm || origin.Kind == values.Override:
			return false
		case last >= 0:
			above := func(r Referenced) bool { return origin.In.Reference == r.Field }
			return !slices.ContainsFunc(p.References[last+1:], above)
		}
		return slices.ContainsFunc(fields, func(field string) bool { return origin.Field == field || strings.HasPrefix(origin.Field, field+".") })
	}
}

// shown returns a value as a message may show it.
func (p *Plan) shown(at values.Path, value any) any {
	if _, written := p.Effective.Lookup(at); written && p.Effective.Origin(at).Sensitive {
		return "[masked]"
	}
	return values.Concealed(at, value)
}

// ofReader returns the effective values as far as the reader of the messages may know them.
func (p *Plan) ofReader() values.Effective {
	if p.Audience != AnyCaller {
		return p.Effective
	}
	public, _ := p.public()
	layers, err := p.Resource.layers(public)
	if err != nil {
		return values.Effective{}
	}
	return values.Merge(layers...)
}
