package schema

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// TakesSecretReference reports whether a chart declares or reads the keys "secret" and "key" below a path,
// as GitLab's chart does for global.psql.password.
func (k *Checker) TakesSecretReference(c *chart.Chart, path values.Path) bool {
	chartPlan, err := k.plan(c)
	if err != nil {
		return false // Check reports a chart that does not load.
	}

	keys, _ := chartPlan.reads().Names(path)
	defaults, _ := values.At(k.Known(c), path...).(map[string]any)
	keys = slices.AppendSeq(keys, maps.Keys(defaults))
	return slices.Contains(keys, "secret") && slices.Contains(keys, "key")
}
