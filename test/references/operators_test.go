package references_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestWhatComesFromOutsideTheFilesIsNoMistake(t *testing.T) {
	release := changes.Flux("{{ if .Values.password }}{{ end }}", "valuesFrom: [{kind: Secret, name: db-pguser-web, valuesKey: password, targetPath: password}]")
	database := func(name string) changes.Files {
		return release.With(changes.Files{"apps/db.yaml": changes.Object("postgres-operator.crunchydata.com/v1beta1", "PostgresCluster", name+", namespace: web", "")})
	}
	route := changes.Object("networking.k8s.io/v1", "Ingress", "llm, namespace: web", "spec: {defaultBackend: {service: {name: llm-gpu-predictor, port: {number: 80}}}}") +
		changes.InWeb("Service", "llm-cpu-predictor", "spec: {ports: [{port: 80}]}")
	model := func(name string) changes.Files {
		return changes.Manifests(changes.Files{"apps/all.yaml": route + changes.Object("serving.example.com/v1", "Model", name+", namespace: web", "spec: {}")})
	}
	variables := func(data string) string {
		return changes.Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {"+data+"}")
	}
	substituting := changes.Files{
		"clusters/eu/sync.yaml": changes.Cluster("eu") + changes.Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}"),
		"apps/all.yaml":         changes.InWeb("ConfigMap", "settings", "data: {zone: 'a${ZONE}'}"), "local/b/vars.yaml": variables("OTHER: b"),
	}
	for name, c := range map[string]struct {
		files changes.Files
		want  string
	}{
		"values from the Secret of an operator": {files: database("db")},
		"values from that of another database":  {files: database("shop")},
		"a Service of an unknown operator":      {files: model("llm-gpu")},
		"a slip beside an unrelated resource":   {model("speech"), "ReferenceMissing"},
		"variables that several files define":   {files: substituting.With(changes.Files{"local/a/vars.yaml": variables("ZONE: a")})},
		"variables that one file defines":       {substituting, "ManifestInvalid"},
	} {
		if codes, got := codesOf(t, c.files); codes != c.want {
			t.Errorf("%s: want %q, got %+v", name, c.want, got)
		}
	}
}
