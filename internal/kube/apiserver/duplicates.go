package apiserver

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/applyconfigurations"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// DuplicateKeys returns the paths of the list keys that occur a second time, such as the name of an
// environment variable. Server-side apply refuses them; other requests do not look.
func DuplicateKeys(u *unstructured.Unstructured) [][]string {
	if !clientscheme.Scheme.Recognizes(u.GroupVersionKind()) || !mayRepeat("", u.Object) {
		return nil
	}
	empty := &unstructured.Unstructured{}
	empty.SetGroupVersionKind(u.GroupVersionKind())
	typed, err := applyconfigurations.NewTypeConverter(clientscheme.Scheme).ObjectToTyped(empty)
	if err != nil {
		return nil
	}
	return duplicates(typed.Schema(), typed.TypeRef(), u.Object, nil)
}

// mayRepeat spares most runs the merge schema, which takes longer to load than a chart to render.
func mayRepeat(name string, value any) bool {
	switch v := value.(type) {
	case map[string]any:
		for key, child := range v {
			if mayRepeat(key, child) {
				return true
			}
		}
	case []any:
		seen := map[string]bool{}
		for _, item := range v {
			key := likelyKey(item)
			if (seen[key] && (key != "" || name == "finalizers")) || mayRepeat("", item) {
				return true
			}
			seen[key] = true
		}
	}

	return false
}

func likelyKey(item any) string {
	table, _ := item.(map[string]any)
	for _, name := range []string{"mountPath", "containerPort", "port", "ip", "topologyKey", "uid", "name"} {
		if value, ok := table[name]; ok {
			return fmt.Sprint(value, table["protocol"] == "UDP")
		}
	}
	return ""
}

func duplicates(s *schema.Schema, ref schema.TypeRef, value any, path []string) [][]string {
	var out [][]string
	atom, _ := s.Resolve(ref)
	if table, ok := value.(map[string]any); ok && atom.Map != nil {
		for _, key := range slices.Sorted(maps.Keys(table)) {
			if f, known := atom.FindField(key); known {
				out = append(out, duplicates(s, f.Type, table[key], append(slices.Clip(path), key))...)
			}
		}
	}
	if list, ok := value.([]any); ok && atom.List != nil {
		seen := map[string]bool{}
		for i, item := range list {
			at := append(slices.Clip(path), strconv.Itoa(i))
			key := mergeKey(s, atom.List, item)
			if seen[key] && atom.List.ElementRelationship == schema.Associative {
				out = append(out, slices.Concat(at, atom.Keys[:min(1, len(atom.Keys))]))
			}
			seen[key] = true
			out = append(out, duplicates(s, atom.List.ElementType, item, at)...)
		}
	}

	return out
}

func mergeKey(s *schema.Schema, list *schema.List, item any) string {
	table, isMap := item.(map[string]any)
	element, _ := s.Resolve(list.ElementType)
	if !isMap || element.Map == nil {
		return fmt.Sprint(item)
	}

	key := make([]any, len(list.Keys))
	for i, name := range list.Keys {
		key[i] = table[name]
		if key[i] == nil {
			f, _ := element.FindField(name)
			key[i] = f.Default
		}
	}

	return fmt.Sprint(key)
}
