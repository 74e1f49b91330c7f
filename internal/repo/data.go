package repo

import (
	"encoding/base64"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// ReadData returns the decoded data of a ConfigMap or Secret as the API server would store it, and a fault for each
// entry that the API server would refuse. The faults never quote a value, because it may be a credential.
func (d *Document) ReadData() (map[string]string, []finding.Fault) {
	isSecret := d.GetKind() == "Secret"
	fields := []string{"data"}
	if isSecret {
		fields = append(fields, "stringData") // It comes last because it overrides data.
	}

	data := map[string]string{}
	var faults []finding.Fault

	for _, field := range fields {
		entries, isMap := d.Object[field].(map[string]any)
		if !isMap && d.Object[field] != nil {
			faults = append(faults, finding.Fault{Code: finding.FieldInvalid, Field: field, Message: "must be a map"})
		}

		isBase64 := isSecret && field == "data"
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			text, invalid := decodeDataValue(entries[key], isBase64)
			if invalid != nil {
				fault := finding.Fault{Code: finding.FieldInvalid, Field: field + "." + key, Message: invalid.message}
				faults = append(faults, fault.Advise(invalid.remedy))

				continue
			}

			data[key] = text
		}
	}

	return data, faults
}

// StringMap returns the string entries of a metadata field, which is "labels" or "annotations".
// Unlike GetLabels, it still returns the valid entries if another entry is not a string.
func (d *Document) StringMap(field string) map[string]string {
	metadata, _ := d.Object["metadata"].(map[string]any)
	entries, _ := metadata[field].(map[string]any)

	texts := make(map[string]string, len(entries))
	for key, value := range entries {
		if text, ok := value.(string); ok {
			texts[key] = text
		}
	}

	return texts
}

// loadData sets the Data of a ConfigMap or Secret, and does nothing for other kinds.
// It keeps the faults only if the object is marked as a source of chart values for the operator.
func (d *Document) loadData() {
	if d.GetAPIVersion() != "v1" || !isConfigMapOrSecret(d.GetKind()) {
		return
	}

	d.Data, d.DataFaults = d.ReadData()

	isConfigSource := d.StringMap("labels")[object.LabelConfigSource] == "true" ||
		d.StringMap("annotations")[object.AnnotationConfigSource] == "true"
	if !isConfigSource {
		d.DataFaults = nil
	}
}

// invalidValue explains why the API server refuses an entry of a ConfigMap or Secret.
type invalidValue struct {
	message string
	remedy  string
}

// decodeDataValue returns the plain text of one entry, or the reason why the entry is invalid.
func decodeDataValue(value any, isBase64 bool) (string, *invalidValue) {
	if value == nil {
		return "", nil // The API server stores null as an empty value.
	}

	text, isString := value.(string)
	if !isString {
		return "", &invalidValue{message: "must be a string", remedy: "quote it, or write it as a block with |"}
	}
	if !isBase64 {
		return text, nil
	}

	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", &invalidValue{message: "invalid base64", remedy: "use stringData for plain text"}
	}

	return string(decoded), nil
}

func isConfigMapOrSecret(kind string) bool {
	return kind == "ConfigMap" || kind == "Secret"
}
