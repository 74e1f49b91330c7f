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

// Offender returns the identity of a violation of the given input.
func (v Violation) Offender(in Input) finding.Offender {
	o := finding.Offender{Rule: v.Policy + "/" + v.Rule, Place: digest(v.State), Chart: digest(in.ChartVersion)}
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

var hashInName = regexp.MustCompile(`\b[0-9a-f]{5,}\b`)

// stableName identifies an object without the generated parts of its name. A Job or Pod cannot be
// updated, so charts give it a new name each time, in any format; its first container stands in for
// the name.
func stableName(u *unstructured.Unstructured) string {
	var name any = hashInName.ReplaceAllString(u.GetName(), "")
	switch u.GetKind() {
	case "Job":
		name = values.At(u.Object, "spec", "template", "spec", "containers", "0", "name")
	case "Pod":
		name = values.At(u.Object, "spec", "containers", "0", "name")
	}
	return fmt.Sprintf("%s %s/%v", u.GetKind(), u.GetNamespace(), name)
}

// stablePath spells a path with the names of list items in place of their indexes.
func stablePath(value any, path values.Path) string {
	keys := slices.Clone(path)
	for i := range path {
		_, isList := value.([]any)
		value = values.At(value, path[i])
		if isList {
			keys[i], _ = values.At(value, "name").(string)
		}
	}
	return fmt.Sprintf("%q", []string(keys))
}
