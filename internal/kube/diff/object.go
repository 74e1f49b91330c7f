package diff

import (
	"encoding/base64"
	"maps"
)

// Object returns a whole object without its secrets. The data of a Secret stays valid base64, so that other tools can read it.
func (m *Masker) Object(content map[string]any) map[string]any {
	if content["kind"] == "CustomResourceDefinition" { // Its schema describes credentials, and has none.
		out := maps.Clone(content)
		out["metadata"] = m.value("metadata", content["metadata"], false)
		return out
	}
	out := m.table(content, false)
	out["apiVersion"], out["kind"] = content["apiVersion"], content["kind"]
	for _, field := range []string{"data", "binaryData"} {
		if encoded, ok := out[field].(map[string]any); ok && content["apiVersion"] == "v1" && (field == "binaryData" || content["kind"] == "Secret") {
			for key := range encoded {
				encoded[key] = base64.StdEncoding.EncodeToString([]byte(Masked))
			}
		}
	}
	return out
}
