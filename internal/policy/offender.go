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

// shortDigestBytes is the number of bytes that an offender keeps of each SHA-256 hash.
const shortDigestBytes = 8

// hashInName matches the generated part of an object's name, such as "3fa9c1d" in "db-3fa9c1d".
var hashInName = regexp.MustCompile(`\b[0-9a-f]{5,}\b`)

// Offender returns an identity for the violation that survives unrelated edits of the release. Comparing offenders
// shows whether an update introduces a violation or only keeps an existing one. For example, a container with a
// forbidden image stays the same offender when another container is inserted before it.
//
// Offenders are stored in the status of resources, so the hashed texts must not change.
func (v Violation) Offender(input Input) finding.Offender {
	offender := finding.Offender{
		Rule:  v.Policy + "/" + v.Rule,
		Place: shortDigest(v.State),
		Chart: shortDigest(input.ChartVersion),
	}

	if v.Truncated {
		// The search was cut short, so any change of the values may add an offender that it did not see.
		offender.Value = shortDigest(values.Digest(input.Values))
	} else if v.Cause != nil {
		offender.Place = shortDigest(v.Cause.identity)
		offender.Value = digestOffendingValue(v.Cause, input)
	}
	return offender
}

// digestOffendingValue hashes the value that breaks a rule. It returns "", which matches any value, if the value is
// too broad to identify the violation: a whole variable, the list of objects or the chart.
func digestOffendingValue(cause *Cause, input Input) string {
	if cause.Object != "" {
		return digestObjectField(input.Objects[cause.Index], cause.Value)
	}
	if cause.Variable == varObjects || cause.Variable == varChart || len(cause.Path) == 0 {
		return ""
	}

	wrapped := map[string]any{"": cause.Value} // values.Digest takes only maps.
	return shortDigest(values.Digest(wrapped))
}

// digestObjectField hashes the value of a field in a rendered object. It returns "" for values that unrelated edits
// change: maps, lists of maps, and the content of a Secret, which may be random.
func digestObjectField(object *unstructured.Unstructured, value any) string {
	list, _ := value.([]any)
	if isMapValue(value) || slices.ContainsFunc(list, isMapValue) || object.GetKind() == "Secret" {
		return ""
	}

	// The object's name may be generated, so it must not affect the digest.
	text := strings.ReplaceAll(fmt.Sprint(value), object.GetName(), "")
	return shortDigest(text)
}

func isMapValue(value any) bool {
	_, isMap := value.(map[string]any)
	return isMap
}

func shortDigest(value any) string {
	sum := sha256.Sum256(fmt.Append(nil, value))
	return hex.EncodeToString(sum[:shortDigestBytes])
}

// stableName identifies an object without the generated parts of its name. Charts give a Job or a Pod a new name in
// any format, because it cannot be updated, so the name of its first container is used instead.
func stableName(object *unstructured.Unstructured) string {
	var name any
	switch object.GetKind() {
	case "Job":
		name = values.At(object.Object, "spec", "template", "spec", "containers", "0", "name")
	case "Pod":
		name = values.At(object.Object, "spec", "containers", "0", "name")
	default:
		name = hashInName.ReplaceAllString(object.GetName(), "")
	}
	return fmt.Sprintf("%s %s/%v", object.GetKind(), object.GetNamespace(), name)
}

// stablePath formats a path with the names of list items in place of their indexes, so that reordering a list does
// not change it. For example, containers[1].image becomes ["containers" "web" "image"].
func stablePath(root any, path values.Path) string {
	keys := slices.Clone(path)
	parent := root
	for i, key := range path {
		child := values.At(parent, key)
		if _, isList := parent.([]any); isList {
			keys[i] = values.StringAt(child, "name")
		}
		parent = child
	}
	return fmt.Sprintf("%q", []string(keys))
}
