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

// maxInlineField is the length up to which the path in a rendered object stands whole in a message.
const maxInlineField = 40

// FaultOf returns a problem of a rendered object as a finding of the release as a whole.
func (r Release) FaultOf(u *unstructured.Unstructured, p objectcheck.Problem, rendered render.Result) finding.Fault {
	return r.objectFinding(u, p, rendered, false)
}

// objectFinding is FaultOf. If atValue is set, the finding will stand at the wrong value, whose key it need not repeat.
func (r Release) objectFinding(
	u *unstructured.Unstructured, p objectcheck.Problem, rendered render.Result, atValue bool,
) finding.Fault {
	found := ""
	if len(p.Path) > 0 { // For a whole object, Found is a measure such as its size.
		found = p.Found
		p.Found = ""
	}

	f := p.Fault(u)
	field := shortField(p.Path)
	switch {
	case found != "" && atValue:
		f.Message = fmt.Sprintf("the value %s %s", found, f.Message)
	case found != "":
		f.Message = fmt.Sprintf("the value %s of %s %s", found, field, f.Message)
	}

	// Their expressions can quote any field, also a default of the chart.
	if f.Code == finding.AdmissionDenied || f.Code == finding.RuleViolated {
		var own values.Credentials
		own.Add(u.Object)
		f = f.MapText(values.NewRedactor(&own).Clean)
	}

	ref := object.RefOf(u)
	location := ref.String() + ", " + f.Field
	switch {
	case found != "":
		f = f.WithDetail("Object", location)
	case f.Field == "":
		f.Message = fmt.Sprintf("renders %s, which %s", ref, f.Message)
	case field == f.Field:
		f.Message = fmt.Sprintf("renders %s, whose %s %s", ref, f.Field, f.Message)
	default:
		f.Message = fmt.Sprintf("renders %s, whose %s %s", ref, field, f.Message)
		f = f.WithDetail("Object", location)
	}

	f.Object = finding.Object{
		APIVersion: u.GetAPIVersion(),
		Kind:       u.GetKind(),
		Namespace:  ref.Namespace,
		Name:       ref.Name,
		Field:      f.Field,
		Template:   rendered.Templates[ref],
	}
	f.Field = r.Fields.Spec
	f.Value = values.Digest(map[string]any{f.Object.Template: f.Value})
	if f.Code == finding.FieldInvalid || f.Code == finding.FieldUnknown || f.Code == finding.RuleViolated {
		f.Code = finding.ObjectInvalid
	}

	source := "chart " + r.Chart.Ref.String()
	if f.Object.Template != "" {
		source += ", " + f.Object.Template
	}

	return f.WithSource(source)
}

// shortField returns only the last two keys of a long path, such as env[1].value.
func shortField(path values.Path) string {
	whole := path.String()
	if len(whole) <= maxInlineField {
		return whole
	}

	keys := 0
	for i := len(path) - 1; i > 0; i-- {
		isIndex := strings.Trim(path[i], "0123456789") == ""
		if !isIndex {
			keys++
		}
		if keys == 2 {
			return path[i:].String()
		}
	}

	return whole
}
