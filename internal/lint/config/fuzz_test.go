package config_test

import (
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
)

// FuzzRead: a file is refused, or gives a configuration that can be used.
func FuzzRead(f *testing.F) {
	f.Add([]byte(`version: 1
kubeVersion: "1.34"
apiVersions: [example.com/v1/Disk]
clusters:
  - &prod {name: prod, paths: [apps], variables: {a: ""}, rootCharts: [{path: chart, valuesFiles: [apps/a.yaml], values: {a: [1]}}]}
  - {<<: *prod, name: dev}
argocd: {version: "3.4", fileGlobbing: new, clusters: [{name: eu, labels: {env: prod}, annotations: {a: b}}]}
exclude: ["**/test?", "*.json"]
repositories: [{url: https://git.example.com/a, path: ../a}]
severity: {UnknownValue: "off"}
ignores: [{code: DataLoss, file: "apps/*", resource: "Namespace *", key: a.b, reason: unused}]
`))
	f.Fuzz(func(t *testing.T, text []byte) {
		files := fstest.MapFS{config.FileName: {Data: text}, "apps/a.yaml": {}, "chart/Chart.yaml": {}}
		c, err := config.Read(files, config.FileName, config.FileName, files, ".")
		if err != nil {
			return
		}
		c.Target("prod")
		c.Roots([]string{"."})
		c.Builds([]string{"."})
		c.Checkouts()
		c.ArgoCD.Settings()
		if !c.Excluded()(config.FileName) {
			t.Error("the configuration file is checked as a manifest")
		}
	})
}
