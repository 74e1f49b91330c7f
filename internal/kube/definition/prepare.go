package definition

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	// maxDepth is how deep an object may be nested; the API server's own decoder stops at the same depth.
	maxDepth = 10000
	// generatedBase is how much of generateName the API server keeps before it appends five characters of its own.
	generatedBase = 58
)

// prepared is an object in the form the API server validates: unknown fields and senseless nulls dropped, defaults
// filled in, metadata decoded.
type prepared struct {
	content  map[string]any
	metadata *metav1.ObjectMeta
	// broken holds what the API server's decoder refuses before any validation.
	broken []finding.Fault
}

func (k *kind) prepare(u *unstructured.Unstructured) (prepared, error) {
	object, err := plain(u.Object, 0)
	if err != nil {
		return prepared{}, err
	}
	p := prepared{content: object.(map[string]any)}
	p.decodeMetadata(k.namespaced)
	pruning.Prune(p.content, k.structural, true)
	defaulting.PruneNonNullableNullsWithoutDefaults(p.content, k.structural)
	defaulting.Default(p.content, k.structural)
	return p, nil
}

// decodeMetadata turns each metadata field the decoder would stop at into a fault, drops it, and decodes the rest. A
// file may leave out what the API server or kubectl fills in: the namespace, and the end of a generated name.
func (p *prepared) decodeMetadata(namespaced bool) {
	metadata, _ := p.content["metadata"].(map[string]any)
	if raw, found := p.content["metadata"]; found && raw != nil && metadata == nil {
		p.broken = append(p.broken, typeFault("metadata", "object", raw))
	}
	if metadata == nil {
		metadata = map[string]any{}
	}
	p.content["metadata"] = metadata
	for _, key := range slices.Sorted(maps.Keys(metadata)) {
		if faults := malformed(key, metadata[key]); len(faults) > 0 {
			p.broken = append(p.broken, faults...)
			delete(metadata, key)
			if key == "name" {
				metadata[key] = "placeholder"
			}
		}
	}
	if base, _ := metadata["generateName"].(string); base != "" && (metadata["name"] == nil || metadata["name"] == "") {
		metadata["name"] = base[:min(len(base), generatedBase)] + "00000"
	}
	if namespaced && (metadata["namespace"] == nil || metadata["namespace"] == "") {
		metadata["namespace"] = "default"
	}
	decoded, _, err := objectmeta.GetObjectMeta(p.content, true)
	if err != nil || decoded == nil {
		decoded = &metav1.ObjectMeta{}
	}
	p.metadata = decoded
}

// malformed returns the faults of one metadata field that does not decode: at the label or annotation where that is
// the trouble, else at the field.
func malformed(key string, value any) []finding.Fault {
	data, err := json.Marshal(map[string]any{"metadata": map[string]any{key: value}})
	if err != nil {
		return []finding.Fault{fault(finding.FieldInvalid, "metadata."+key, "cannot be read", value)}
	}
	var target struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	}
	if json.Unmarshal(data, &target) == nil {
		return nil
	}
	field := "metadata." + key
	entries, isMap := value.(map[string]any)
	switch {
	case (key == "labels" || key == "annotations") && isMap:
		var faults []finding.Fault
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if _, ok := entries[name].(string); !ok {
				faults = append(faults, typeFault(field+"."+name, "string", entries[name]))
			}
		}
		return faults
	case key == "labels" || key == "annotations":
		return []finding.Fault{typeFault(field, "object", value)}
	case key == "name" || key == "namespace" || key == "generateName":
		return []finding.Fault{typeFault(field, "string", value)}
	}
	return []finding.Fault{fault(finding.FieldInvalid, field, "does not have the form this field needs"+found(field, value), value)}
}

// validateMetadata applies the rules every Kubernetes object follows: names, labels, annotations, owners, finalizers.
func (k *kind) validateMetadata(m *metav1.ObjectMeta) field.ErrorList {
	return validation.ValidateObjectMeta(m, k.namespaced, validation.NameIsDNSSubdomain, field.NewPath("metadata"))
}

// plain returns a deep copy that holds nothing but what a JSON decoder produces. Objects built in code carry other
// numbers and would make the libraries below panic.
func plain(value any, depth int) (any, error) {
	if depth > maxDepth {
		return nil, fmt.Errorf("nested deeper than %d levels", maxDepth)
	}
	switch v := value.(type) {
	case nil, bool, string, int64:
		return v, nil
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, child := range v {
			c, err := plain(child, depth+1)
			if err != nil {
				return nil, err
			}
			out[key] = c
		}
		return out, nil
	case []any:
		out := make([]any, len(v))
		for i, child := range v {
			c, err := plain(child, depth+1)
			if err != nil {
				return nil, err
			}
			out[i] = c
		}
		return out, nil
	}
	return plainNumber(value)
}

func plainNumber(value any) (any, error) {
	switch v := value.(type) {
	case int:
		return int64(v), nil
	case int32:
		return int64(v), nil
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return nil, errors.New("holds a number that JSON cannot write")
		}
		// Readers of YAML return only floats. The API server decodes a whole one as int64, and CEL tells the two apart.
		if v == math.Trunc(v) && math.Abs(v) <= 1<<53 {
			return int64(v), nil
		}
		return v, nil
	case json.Number:
		if whole, err := v.Int64(); err == nil {
			return whole, nil
		}
		broken, err := v.Float64()
		if err != nil {
			return nil, errors.New("holds a number that is out of range")
		}
		return plainNumber(broken)
	}
	return nil, errors.New("holds a value that JSON cannot write")
}
