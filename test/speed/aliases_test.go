//go:build linux

package speed_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// releaseWithValuesFrom takes the values, which the HelmRelease reads from a ConfigMap.
const releaseWithValuesFrom = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: apps}
spec:
  interval: 1h
  chart: {spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  valuesFrom: [{kind: ConfigMap, name: web}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: apps}
data: {values.yaml: %q}
`

// BenchmarkAliases measures the refusal of 100 KB of values whose YAML aliases would expand to about 800 MB.
// The baseline is a comment of the same size.
func BenchmarkAliases(b *testing.B) {
	comment := median(3, func() cost {
		spent := validateValues(b, "# "+strings.Repeat("x", 100_000))
		expectOutput(b, spent, " 0 failed")
		return spent
	})

	tests := []struct {
		name     string
		anchored string // The 50 KB value that each alias repeats.
	}{
		{name: "a text", anchored: strings.Repeat("x", 50_000)},
		{name: "a list", anchored: "[" + strings.Repeat("x,", 25_000) + "]"},
	}
	for _, tt := range tests {
		aliases := strings.Repeat("*a,", 16_000)

		refusal := validateValues(b, fmt.Sprintf("token: &a %s\nb: [%s]", tt.anchored, aliases))

		expectOutput(b, refusal, "YAML aliases")
		report(b, tt.name, refusal, baselines{"comment": comment})
	}
}

// validateValues measures the check of a HelmRelease with the given values, which may be refused.
func validateValues(b *testing.B, values string) cost {
	b.Helper()

	charts, err := filepath.Abs("../../examples/charts")
	must(b, err)
	work := workspace{dir: b.TempDir(), maxExitCode: 1}
	writeFile(b, filepath.Join(work.dir, "web.yaml"), fmt.Sprintf(releaseWithValuesFrom, values))

	return work.run(b, *portcullis, "validate", "--no-cache", "--charts", charts, "web.yaml")
}
