package chartcheck

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxInlineField is the length up to which a message shows the whole path of a field.
	maxInlineField = 40
	// shortFieldKeys is how many trailing keys a message shows of a longer path.
	shortFieldKeys = 2
)

// FaultOf converts a problem of a rendered object into a finding about the release as a whole.
// The object is not in the user's files, so the finding names the object, its field and the template that printed it.
func (r Release) FaultOf(obj *unstructured.Unstructured, p objectcheck.Problem, rendered render.Result) finding.Fault {
	return r.newObjectFault(newObjectProblem(obj, p, rendered))
}

// objectProblem is a problem of a rendered object, such as a field that the API server would reject.
type objectProblem struct {
	objectcheck.Problem
	object *unstructured.Unstructured
	// template is the path of the template that printed the object.
	template string
	// cause is the path of the user's value that causes the problem, or nil if it is not known.
	cause values.Path
	// showsCause is true if Found is the value at cause, and not the value of another field that conflicts with it.
	showsCause bool
	// foundDefault is the path of the chart's default that Found shows, or nil.
	foundDefault values.Path
	// isSearchUnfinished is true if the cause is not known because the search for it ran out of time.
	isSearchUnfinished bool
}

func newObjectProblem(obj *unstructured.Unstructured, p objectcheck.Problem, rendered render.Result) objectProblem {
	return objectProblem{Problem: p, object: obj, template: rendered.Templates[object.RefOf(obj)]}
}

// newObjectFault builds the finding for a problem. It points to the release's spec until the caller moves it.
func (r Release) newObjectFault(p objectProblem) finding.Fault {
	// For a problem of the whole object, Found is not a value but a measure, such as the object's size.
	var fault finding.Fault
	if len(p.Path) > 0 && p.Found != "" {
		fault = p.describeWrongValue()
	} else {
		fault = p.describeWrongObject()
	}

	ref := object.RefOf(p.object)
	fault.Object = finding.Object{
		APIVersion: p.object.GetAPIVersion(),
		Kind:       p.object.GetKind(),
		Namespace:  ref.Namespace,
		Name:       ref.Name,
		Field:      fault.Field,
		Template:   p.template,
	}
	fault.Field = r.Fields.Spec
	// Value identifies the finding, and two templates can have the same problem.
	fault.Value = values.Digest(map[string]any{p.template: fault.Value})

	// These codes are for fields that the user wrote. Rendered objects have a code of their own.
	if fault.Code == finding.FieldInvalid || fault.Code == finding.FieldUnknown || fault.Code == finding.RuleViolated {
		fault.Code = finding.ObjectInvalid
	}

	source := "chart " + r.Chart.Ref.String()
	if p.template != "" {
		source += ", " + p.template
	}
	return fault.WithSource(source)
}

// describeWrongValue returns a finding whose message starts with the wrong value. The object is named in a detail.
func (p objectProblem) describeWrongValue() finding.Fault {
	withoutValue := p.Problem
	withoutValue.Found = ""
	fault := withoutValue.Fault(p.object)

	if p.showsCause {
		// The finding will point to the user's key, so the message need not name a field.
		fault.Message = fmt.Sprintf("the value %s %s", p.Found, fault.Message)
	} else {
		fault.Message = fmt.Sprintf("the value %s of %s %s", p.Found, shortenField(p.Path), fault.Message)
	}
	if p.foundDefault != nil {
		fault = fault.WithNote(fmt.Sprintf("%s is the chart's default for %s", p.Found, p.foundDefault))
	}

	return p.withObjectDetail(p.redactCredentials(fault))
}

// describeWrongObject returns a finding whose message starts with the object, for a problem without a value to show.
func (p objectProblem) describeWrongObject() finding.Fault {
	fault := p.redactCredentials(p.Fault(p.object))
	ref := object.RefOf(p.object)
	if fault.Field == "" {
		fault.Message = fmt.Sprintf("renders %s, which %s", ref, fault.Message)
		return fault
	}

	shortField := shortenField(p.Path)
	fault.Message = fmt.Sprintf("renders %s, whose %s %s", ref, shortField, fault.Message)
	if shortField != fault.Field {
		return p.withObjectDetail(fault)
	}

	return fault
}

// assignmentFix says how to get a string from an assignment such as --set, where quotes around the value do not help.
// The fix is empty for a value from a file.
func assignmentFix(written, rendered any, origin values.Origin) finding.Fix {
	isAssignment := origin.Typing != values.Typing{}
	if !isAssignment || values.TypeName(written) != values.TypeName(rendered) {
		return finding.Fix{}
	}

	if _, isMap := written.(map[string]any); isMap {
		return finding.Fix{
			When: "if a dot belongs to the key",
			Do:   "escape that dot, inside single quotes, as in",
			Copy: `'podAnnotations.example\.com/name'`,
		}
	}
	if values.IsScalar(written) {
		return finding.Fix{Do: origin.Typing.ToText}
	}
	return finding.Fix{}
}

// withObjectDetail adds a line with the object and the full path of the field.
func (p objectProblem) withObjectDetail(fault finding.Fault) finding.Fault {
	return fault.WithDetail("Object", object.RefOf(p.object).String()+", "+fault.Field)
}

// redactCredentials masks the object's credentials in the finding of an admission policy or a validation rule.
// Their expressions can quote any field, even a default of the chart, which masking the user's values would miss.
func (p objectProblem) redactCredentials(fault finding.Fault) finding.Fault {
	if fault.Code != finding.AdmissionDenied && fault.Code != finding.RuleViolated {
		return fault
	}

	var credentials values.Credentials
	credentials.Add(p.object.Object)
	return fault.MapText(values.NewRedactor(&credentials).Clean)
}

// shortenField cuts a long path down to its last keys, not counting list indexes.
// For example, spec.template.spec.containers[0].env[1].value becomes env[1].value.
func shortenField(path values.Path) string {
	fullPath := path.String()
	if len(fullPath) <= maxInlineField {
		return fullPath
	}

	keyCount := 0
	for i := len(path) - 1; i > 0; i-- {
		isIndex := strings.Trim(path[i], digits) == ""
		if !isIndex {
			keyCount++
		}
		if keyCount == shortFieldKeys {
			return path[i:].String()
		}
	}

	return fullPath
}
