package apiserver

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// NewerField is a field of a manifest that an older version of Kubernetes does not store.
type NewerField struct {
	// Path leads to the field through map keys and list indexes.
	Path []string
	// Since is the first minor version that has the field, or zero if no version stores it by default.
	Since int
	// Dropped is true if the older version knows the field, but drops it unless a feature gate is enabled.
	Dropped bool
}

// ValidateOlder checks the creation of an object on Kubernetes 1.minor with the default feature gates.
//
// Only one version of Kubernetes is linked into this program. To emulate an older version, ValidateOlder removes the
// fields which that version does not store, validates the rest, and corrects the result with the tables in
// history.go. It also returns the removed fields.
func ValidateOlder(ctx context.Context, obj *unstructured.Unstructured, minor int) (Result, []NewerField) {
	gvk := obj.GroupVersionKind()
	scheme := schemeOf(gvk)
	if scheme == nil {
		return Result{}, nil
	}

	walker := olderVersionWalker{minor: minor, histories: fieldHistories(), rules: relaxedRules()}
	goType := scheme.AllKnownTypes()[gvk]
	stored, _ := walker.walk(obj.Object, goType, nil).(map[string]any)
	if obj.GetAPIVersion() == "v1" {
		walker.checkRelaxedRule(obj.GetKind(), obj.GetName(), nil, []string{"metadata", "name"})
	}

	result := Validate(ctx, &unstructured.Unstructured{Object: stored})
	walker.markFeatureGateViolations(ctx, obj, result.Violations)
	result.Violations = adjustForAddedRules(result.Violations, minor)
	result.Violations = appendForOtherFields(result.Violations, walker.violations)

	for i, violation := range result.Violations {
		if isEnforcedOnlyOnPods(obj.GetKind(), violation.Err, minor) {
			result.Violations[i].Reach = OnlyInPods
		}
	}
	return result, walker.newerFields
}

// adjustForAddedRules removes the violations of rules that were added after Kubernetes 1.minor.
// If a rule is known to exist in that version, its violation becomes certain.
func adjustForAddedRules(violations []Violation, minor int) []Violation {
	violations = slices.DeleteFunc(violations, func(v Violation) bool { return enforcedSince(v.Err) > minor })
	for i, violation := range violations {
		if violation.Reach == ByVersion && enforcedSince(violation.Err) > 0 {
			violations[i].Reach = Everywhere
		}
	}
	return violations
}

// appendForOtherFields appends each candidate whose field has no violation yet.
func appendForOtherFields(violations, candidates []Violation) []Violation {
	for _, candidate := range candidates {
		hasSameField := func(v Violation) bool { return v.Err.Field == candidate.Err.Field }
		if !slices.ContainsFunc(violations, hasSameField) {
			violations = append(violations, candidate)
		}
	}
	return violations
}

// olderVersionWalker walks a manifest together with its Go type, and finds the fields that Kubernetes 1.minor treats
// differently from the linked version. Its tables are keyed by a field ID such as "PodSpec.hostUsers".
type olderVersionWalker struct {
	minor     int
	histories map[string]fieldHistory
	rules     map[string]relaxedRule

	// newerFields collects the fields that the older version does not store.
	newerFields []NewerField
	// violations collects the errors that only the older version reports.
	violations []Violation
}

// walk returns a copy of a value without the fields that the older version does not store.
func (w *olderVersionWalker) walk(value any, goType reflect.Type, path []string) any {
	for goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}

	switch value := value.(type) {
	case map[string]any:
		// The schemas of CRDs are skipped, because they are large and their fields have not changed.
		if goType.Kind() == reflect.Struct && goType.Name() != "JSONSchemaProps" {
			return w.walkStruct(value, goType, path)
		}
	case []any:
		if goType.Kind() == reflect.Slice {
			stored := make([]any, len(value))
			for i, item := range value {
				stored[i] = w.walk(item, goType.Elem(), childPath(path, strconv.Itoa(i)))
			}
			return stored
		}
	}

	return value
}

func (w *olderVersionWalker) walkStruct(content map[string]any, goType reflect.Type, path []string) map[string]any {
	stored := maps.Clone(content)
	fieldTypes := jsonFieldTypes(goType)

	for _, key := range slices.Sorted(maps.Keys(content)) {
		value := content[key]
		fieldID := goType.Name() + "." + key
		fieldPath := childPath(path, key)
		history := w.historyOf(fieldID, value, fieldPath)

		if value == nil || w.isUnknownInBothVersions(history) {
			continue
		}
		if w.minor < history.declared {
			w.newerFields = append(w.newerFields, NewerField{Path: fieldPath, Since: history.declared})
			delete(stored, key)
			continue
		}

		earlierViolations := len(w.violations)
		fieldType := fieldTypes[key]
		if fieldType != nil {
			stored[key] = w.walk(value, fieldType, fieldPath)
		}

		isEnabled := w.minor >= history.enabled && history.removed == 0
		if isEnabled {
			w.checkRelaxedRule(fieldID, value, content, fieldPath)
			continue
		}

		// The API server decodes a disabled field, and then drops it without validation. So a malformed value
		// stays for Validate to report, while violations inside the field do not count.
		if fieldType == nil || decodesAs(stored[key], fieldType) {
			delete(stored, key)
		}
		w.violations = w.violations[:earlierViolations]
		w.recordDroppedField(value, history, fieldPath)
	}

	return stored
}

// isUnknownInBothVersions reports whether a field that Kubernetes has removed is missing from the older version too.
// Validate reports it like any other unknown field.
func (w *olderVersionWalker) isUnknownInBothVersions(history fieldHistory) bool {
	if history.removed == 0 {
		return false
	}
	return w.minor < history.declared || w.minor >= history.removed
}

// recordDroppedField records a field whose feature gate is off, unless its value has no effect anyway.
func (w *olderVersionWalker) recordDroppedField(value any, history fieldHistory, path []string) {
	text := fmt.Sprint(value)
	isEmpty := text == "" || text == "[]" || text == "map[]"
	if isEmpty || text == fmt.Sprint(history.noOpValue) {
		return
	}
	w.newerFields = append(w.newerFields, NewerField{Path: path, Since: history.enabled, Dropped: true})
}

// checkRelaxedRule checks a field against a rule that only older versions enforce. A list is checked item by item.
func (w *olderVersionWalker) checkRelaxedRule(fieldID string, value any, parent map[string]any, path []string) {
	rule, found := w.rules[fieldID]
	if !found || w.minor >= rule.relaxedIn {
		return
	}

	if items, isList := value.([]any); isList {
		for i, item := range items {
			w.checkRelaxedRule(fieldID, item, parent, childPath(path, strconv.Itoa(i)))
		}
		return
	}

	if rule.refuses(ruleInput{value: fmt.Sprint(value), parent: parent, path: path}) {
		detail := fmt.Sprintf("%s before Kubernetes 1.%d", rule.detail, rule.relaxedIn)
		err := field.Invalid(toFieldPath(path), value, detail)
		w.violations = append(w.violations, Violation{Err: err, Reach: rule.reach})
	}
}

// markFeatureGateViolations marks the violations that depend on a dropped field, and thus on a feature gate.
// It finds them by validating the original object, which still has all its fields.
func (w *olderVersionWalker) markFeatureGateViolations(
	ctx context.Context,
	original *unstructured.Unstructured,
	violations []Violation,
) {
	hasDroppedField := slices.ContainsFunc(w.newerFields, func(f NewerField) bool { return f.Dropped })
	if len(violations) == 0 || !hasDroppedField {
		return
	}

	originalViolations := Validate(ctx, original).Violations
	for i, violation := range violations {
		isInOriginal := slices.ContainsFunc(originalViolations, func(other Violation) bool {
			return isSameRule(violation.Err, other.Err)
		})
		if !isInOriginal || w.isInDroppedImageVolume(violation.Err) {
			violations[i].Reach = ByConfiguration
		}
	}
}

// isInDroppedImageVolume reports whether an error is about an image volume, which the API server drops as a whole.
func (w *olderVersionWalker) isInDroppedImageVolume(err *field.Error) bool {
	return slices.ContainsFunc(w.newerFields, func(newer NewerField) bool {
		last := len(newer.Path) - 1
		if !newer.Dropped || newer.Path[last] != "image" {
			return false
		}
		volumePath := toFieldPath(newer.Path[:last])
		return strings.HasPrefix(err.Field, volumePath.String())
	})
}

// toFieldPath converts keys to the path type of validation errors. A numeric key becomes a list index.
func toFieldPath(keys []string) *field.Path {
	var path *field.Path
	for _, key := range keys {
		if index, err := strconv.Atoi(key); err == nil {
			path = path.Index(index)
		} else {
			path = path.Child(key)
		}
	}
	return path
}
