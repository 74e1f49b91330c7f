package chart

import (
	"bytes"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Helm4Defaults returns the default values of a chart as Helm 4 reads them. Charts are loaded with Helm 3's library,
// so values.yaml is parsed again if the two versions may disagree. If that fails, Helm 3's values are returned.
func Helm4Defaults(c *helmchart.Chart) map[string]any {
	for _, file := range c.Raw {
		if file.Name != "values.yaml" || !mayDifferInHelm4(file.Data) {
			continue
		}
		if merged, err := values.DecodeFile(file.Data); err == nil {
			return merged
		}
	}

	return c.Values
}

// mayDifferInHelm4 reports whether Helm 4 may read other values from a file than Helm 3 does.
func mayDifferInHelm4(valuesFile []byte) bool {
	// Helm 4 merges all YAML documents, while Helm 3 stops after the first.
	hasDocumentSeparator := bytes.Contains(valuesFile, []byte("\n---"))
	// Helm 4 adds a missing final newline, which changes a block scalar at the end of the file.
	hasFinalNewline := bytes.HasSuffix(valuesFile, []byte("\n"))

	return hasDocumentSeparator || !hasFinalNewline
}
