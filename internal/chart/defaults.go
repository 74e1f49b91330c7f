package chart

import (
	"bytes"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Helm4Defaults returns the default values of a loaded chart as Helm 4 reads them. Helm 3 stops
// after the first document of values.yaml.
func Helm4Defaults(c *helmchart.Chart) map[string]any {
	for _, f := range c.Raw {
		if f.Name != "values.yaml" ||
			(!bytes.Contains(f.Data, []byte("\n---")) && bytes.HasSuffix(f.Data, []byte("\n"))) {
			continue
		}
		if merged, err := values.DecodeFile(f.Data); err == nil {
			return merged
		}
	}
	return c.Values
}
