package policy

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Offender identifies a violation across updates of a release. All fields but Rule are digests.
type Offender struct {
	// Rule is the policy with its rule, such as production/spec.validations[0].
	Rule string
	// Place is the object and field, or the path in the values.
	Place string
	// Value is what stands there. Empty matches any value.
	Value string
	// Chart is set where the chart has a part in the value: under another chart version the value may differ, as image tags do.
	Chart string
}

// Offender returns the identity of a violation of the given input.
func (v Violation) Offender(in Input) Offender {
	o := Offender{Rule: v.Policy + "/" + v.Rule, Place: digest(v.State), Chart: digest(in.ChartVersion)}
	switch c := v.Cause; {
	case v.Truncated:
		o.Value = digest(values.Digest(in.Values)) // Any change of the values may add an offender that is not seen.
	case c == nil:
	case c.Object != "":
		o.Place, o.Value = digest(c.identity), objectValue(in.Objects[c.Index], c.Value)
	case c.Variable == varObjects, c.Variable == varChart, len(c.Path) == 0:
		o.Place = digest(c.identity)
	default:
		o.Place, o.Value = digest(c.identity), digest(values.Digest(map[string]any{"": c.Value}))
	}
	return o
}

// objectValue leaves out what changes with unrelated edits: whole maps, generated names, and random data in a Secret.
func objectValue(object *unstructured.Unstructured, value any) string {
	isMap := func(v any) bool { _, is := v.(map[string]any); return is }
	if list, _ := value.([]any); isMap(value) || slices.ContainsFunc(list, isMap) || object.GetKind() == "Secret" {
		return ""
	}
	return digest(strings.ReplaceAll(fmt.Sprint(value), object.GetName(), ""))
}

func digest(value any) string {
	sum := sha256.Sum256(fmt.Append(nil, value))
	return hex.EncodeToString(sum[:8])
}

// String returns the form in which an offender is stored: RULE#PLACE.VALUE.CHART.
func (o Offender) String() string { return o.Rule + "#" + o.Place + "." + o.Value + "." + o.Chart }

// ParseOffender reads the stored form.
func ParseOffender(text string) Offender {
	var o Offender
	o.Rule, text, _ = strings.Cut(text, "#")
	o.Place, text, _ = strings.Cut(text, ".")
	o.Value, o.Chart, _ = strings.Cut(text, ".")
	return o
}

// Existing reports for each offender of after whether before has it too. One of before excuses only one of after.
func Existing(before, after []string) []bool {
	unused := map[string][]Offender{}
	for _, text := range before {
		o := ParseOffender(text)
		unused[o.Rule+o.Place] = append(unused[o.Rule+o.Place], o)
	}
	out := make([]bool, len(after))
	for _, exact := range []bool{true, false} {
		for i, text := range after {
			o := ParseOffender(text)
			at := slices.IndexFunc(unused[o.Rule+o.Place], func(old Offender) bool {
				return old.Value == o.Value || !exact && (old.Value == "" || o.Value == "" || old.Chart != o.Chart && old.Chart != "" && o.Chart != "")
			})
			if at >= 0 && !out[i] {
				out[i], unused[o.Rule+o.Place] = true, slices.Delete(unused[o.Rule+o.Place], at, at+1)
			}
		}
	}
	return out
}

// Ratchet returns the policy findings of an update, with a warning for each offender that the stored resource has too. Their Value
// is the offender; unlike finding.Ratchet it ignores the field, which may move to another layer or not be traced in time.
func Ratchet(stored, next []finding.Fault) []finding.Fault {
	offenders := func(faults []finding.Fault) []string {
		out := make([]string, len(faults))
		for i, f := range faults {
			out[i] = f.Value
		}
		return out
	}
	out := slices.Clone(next)
	for i, existed := range Existing(offenders(stored), offenders(next)) {
		if existed {
			out[i].Severity = finding.Warning
		}
	}
	return out
}

var hashInName = regexp.MustCompile(`\b[0-9a-f]{5,}\b`)

// stableName identifies an object without the generated parts of its name. A Job or Pod cannot be updated, so charts give it a new
// name each time, in any format; its first container stands in for the name.
func stableName(u *unstructured.Unstructured) string {
	var name any = hashInName.ReplaceAllString(u.GetName(), "")
	switch u.GetKind() {
	case "Job":
		name = lookup(u.Object, values.Path{"spec", "template", "spec", "containers", "0", "name"})
	case "Pod":
		name = lookup(u.Object, values.Path{"spec", "containers", "0", "name"})
	}
	return fmt.Sprintf("%s %s/%v", u.GetKind(), u.GetNamespace(), name)
}

// stablePath spells a path with the names of list items in place of their indexes.
func stablePath(value any, path values.Path) string {
	keys := slices.Clone(path)
	for i := range path {
		_, isList := value.([]any)
		if value = lookup(value, path[i:i+1]); isList {
			keys[i], _ = lookup(value, values.Path{"name"}).(string)
		}
	}
	return fmt.Sprintf("%q", []string(keys))
}
