package applicationset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// patched applies the field templatePatch, which may set what is no text.
func (r *renderer) patched(application map[string]any, patch string, p parameters) (map[string]any, error) {
	rendered, err := r.render(patch, p)
	if err != nil {
		return nil, err
	}
	if r.partial && strings.Contains(patch, "destination") && values.StringAt(application, "spec", "destination", "namespace") == "" {
		application = values.MergePatch(application, map[string]any{"spec": map[string]any{"destination": map[string]any{"namespace": mark("namespace")}}})
	}
	if strings.TrimSpace(rendered) == "" {
		return application, nil
	}
	read, err := readYAML([]byte(rendered))
	change := table(read)
	switch {
	case change == nil && HasMark(rendered): // What a condition decides is missing.
		r.partial = true
		return application, nil
	case err == nil && read == nil: // It has only comments.
		return application, nil
	case err != nil || change == nil:
		return nil, errNoMap // The cause may quote a secret.
	}
	if err := wrongType(change); err != nil && !r.partial {
		return nil, err
	}
	if key := nestedInBoth(valuesObject(application), valuesObject(change)); key != "" {
		return nil, fmt.Errorf("%w: %s", errValuesObject, key)
	}
	delete(table(change["spec"]), "project")                                        // It is not patched.
	if metadata := table(change["metadata"]); list(metadata["finalizers"]) != nil { // The only list that is merged.
		metadata["finalizers"] = union(list(metadata["finalizers"]), list(table(application["metadata"])["finalizers"]))
	}
	before, err := json.Marshal(application)
	if err != nil {
		return nil, fmt.Errorf("write the Application: %w", err)
	}
	by, err := json.Marshal(change)
	if err != nil {
		return nil, fmt.Errorf("write the patch: %w", err)
	}
	after, err := jsonpatch.MergePatch(before, by)
	if err != nil {
		return nil, fmt.Errorf("merge the patch: %w", err)
	}
	var out map[string]any
	if err := json.Unmarshal(after, &out); err != nil {
		return nil, fmt.Errorf("read the Application: %w", err)
	}
	return out, nil
}

var (
	// errNoMap is a patch that changes nothing.
	errNoMap = errors.New("must be YAML with a map once it is rendered")
	// errValuesObject is what Argo CD says in words of its own.
	errValuesObject = errors.New("cannot change a map or list of helm.valuesObject that the template has as well")
)

func union(first, second []any) []any {
	for _, item := range second {
		if !slices.ContainsFunc(first, func(other any) bool { return text(other) == text(item) }) {
			first = append(first, item)
		}
	}
	return first
}

func valuesObject(application map[string]any) map[string]any {
	return table(table(table(table(application["spec"])["source"])["helm"])["valuesObject"])
}

// nestedInBoth returns a key under which both trees have a map or a list, empty for none.
func nestedInBoth(a, b map[string]any) string {
	isNested := func(value any) bool { return table(value) != nil || list(value) != nil }
	for _, key := range slices.Sorted(maps.Keys(a)) {
		if isNested(a[key]) && isNested(b[key]) {
			return key
		}
	}
	return ""
}
