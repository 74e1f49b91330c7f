package config_test

import (
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
)

// FuzzRead checks that a file is refused, or gives a configuration that can be used.
func FuzzRead(f *testing.F) {
	f.Add([]byte(`version: 1
kubeVersion: "1.34"
apiVersions: [example.com/v1/Disk]
clusters:
  - &prod
    name: prod
    paths: [apps]
    variables: {a: ""}
    rootCharts: [{path: chart, valuesFiles: [apps/a.yaml], values: {a: [1]}}]
  - {<<: *prod, name: dev}
argocd: {version: "3.4", fileGlobbing: new, clusters: [{name: eu, labels: {env: prod}, annotations: {a: b}}]}
exclude: ["**/test?", "*.json"]
repositories: [{url: https://git.example.com/a, path: ../a}]
severity: {UnknownValue: "off"}
ignores: [{code: DataLoss, file: "apps/*", resource: "Namespace *", key: a.b, reason: unused}]
`))

	f.Fuzz(func(t *testing.T, text []byte) {
		files := fstest.MapFS{config.FileName: {Data: text}, "apps/a.yaml": {}, "chart/Chart.yaml": {}}
		settings, err := config.Read(files, config.FileName, config.FileName, files, ".")
		if err != nil {
			return
		}

		// None of these may panic.
		settings.Target("prod")
		settings.Roots([]string{"."})
		settings.Builds([]string{"."})
		settings.Checkouts()
		settings.ArgoCD.Settings()

		if !settings.Excluded()(config.FileName) {
			t.Error("Excluded() = false for the configuration file, want it never checked as a manifest")
		}
	})
}
