package cli

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

// stored is a resource of the run that others refer to.
type stored struct {
	document
	// data is that of a ConfigMap or a Secret.
	data map[string]string
}

// store holds the ConfigMaps, the Secrets and the GitLab resources of a run by name, so that resources find what they refer to.
type store map[collection]map[string]stored

// collection is where a name stands for one resource.
type collection struct{ kind, namespace string }

// referable returns a document as others refer to it, and false for one that none refers to. The faults are those of a ConfigMap or Secret
// that chart values are read from.
func (d document) referable() (entry stored, faults []finding.Fault, ok bool) {
	entry.document = d
	switch kind, version := d.GetKind(), d.GetAPIVersion(); {
	case groupOf(version) == groupApps, groupOf(version) == groupSource, version == "v1" && kind == kindNamespace:
	case version == "v1" && (kind == "ConfigMap" || kind == "Secret"):
		entry.data, faults = d.readData()
		if d.stringMap("labels")[object.LabelConfigSource] != "true" && d.stringMap("annotations")[object.AnnotationConfigSource] != "true" {
			faults = nil
		}
	default:
		return stored{}, nil, false
	}
	return entry, faults, true
}

func (s store) add(entry stored) {
	in := collection{entry.GetKind(), entry.namespace()}
	if s[in] == nil {
		s[in] = map[string]stored{}
	}
	s[in][entry.GetName()] = entry
}

// find returns a resource of the run; an empty namespace is the default one.
func (s store) find(kind, namespace, name string) (stored, bool) {
	found, ok := s.all(kind, namespace)[name]
	return found, ok
}

// all returns the resources of a kind and a namespace.
func (s store) all(kind, namespace string) map[string]stored {
	return s[collection{kind, cmp.Or(namespace, defaultNamespace)}]
}

// holdsSecrets reports whether the Secrets of a namespace are among the files. One that chart values come from does not count:
// it is kept beside the resource that names it, wherever the others are.
func (s store) holdsSecrets(namespace string) bool {
	for _, secret := range s.all("Secret", namespace) {
		if secret.stringMap("annotations")[object.AnnotationConfigSource] != "true" {
			return true
		}
	}
	return false
}

// hasKey reports whether a Secret has a key, whatever its value is.
func (s stored) hasKey(key string) bool {
	for _, field := range []string{"data", "stringData"} {
		table, _ := s.Object[field].(map[string]any)
		if _, found := table[key]; found {
			return true
		}
	}
	return false
}

// readData returns the data of a ConfigMap or a Secret as the API server would store it, and the faults it would refuse. They
// never quote a value.
func (d document) readData() (map[string]string, []finding.Fault) {
	out, isSecret := map[string]string{}, d.GetKind() == "Secret"
	fields := []string{"data"}
	if isSecret {
		fields = append(fields, "stringData")
	}
	var faults []finding.Fault
	for _, field := range fields {
		table, ok := d.Object[field].(map[string]any)
		if !ok && d.Object[field] != nil {
			faults = append(faults, finding.Fault{Code: finding.FieldInvalid, Field: field, Message: "must be a map"})
		}
		for _, key := range slices.Sorted(maps.Keys(table)) {
			value, problem := dataValue(table[key], isSecret && field == "data")
			if problem != "" {
				faults = append(faults, finding.Fault{Code: finding.FieldInvalid, Field: field + "." + key, Message: problem})
				continue
			}
			out[key] = value
		}
	}
	return out, faults
}

func dataValue(value any, encoded bool) (text, problem string) {
	text, ok := value.(string)
	switch {
	case value == nil:
		return "", "" // the API server stores null as an empty value
	case !ok:
		return "", "must be a string; quote it, or write it as a block with |"
	case !encoded:
		return text, ""
	}
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", "invalid base64; use stringData for plain text"
	}
	return string(decoded), ""
}

// stringMap returns the texts of the labels or the annotations. A value of another type, which the API server refuses, does
// not hide the others.
func (d document) stringMap(field string) map[string]string {
	metadata, _ := d.Object["metadata"].(map[string]any)
	table, _ := metadata[field].(map[string]any)
	out := make(map[string]string, len(table))
	for key, v := range table {
		if text, ok := v.(string); ok {
			out[key] = text
		}
	}
	return out
}

// fileLine returns where a document starts, as FILE:LINE.
func (d document) fileLine() string {
	at := d.position("")
	return fmt.Sprintf("%s:%d", at.file, at.line)
}
