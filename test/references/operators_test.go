package references_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Secrets are often created in the cluster, so the name of the database beside the release makes no difference.
// No file defines db-pguser-web, which the Postgres operator would create for the database db.
func TestValuesMayComeFromASecretThatAnOperatorCreates(t *testing.T) {
	release := FluxRelease{
		Template: "{{ if .Values.password }}{{ end }}",
		Spec:     "valuesFrom: [{kind: Secret, name: db-pguser-web, valuesKey: password, targetPath: password}]",
	}.Files()

	for _, name := range []string{"db", "shop"} {
		t.Run("beside the database "+name, func(t *testing.T) {
			database := Object{
				APIVersion: "postgres-operator.crunchydata.com/v1beta1",
				Kind:       "PostgresCluster",
				Name:       name,
				Namespace:  "web",
			}

			got := validateRepository(t, release.With(Files{"apps/db.yaml": database.YAML()}))

			got.expectNoFindings(t)
		})
	}
}

// The missing Service llm-gpu-predictor looks like a typo, unless its name starts with that of a custom resource.
// An operator usually names what it creates after its resource.
func TestAServiceMayComeFromAnUnknownOperator(t *testing.T) {
	ingress := Object{
		APIVersion: "networking.k8s.io/v1",
		Kind:       "Ingress",
		Name:       "llm",
		Namespace:  "web",
		Body:       "spec: {defaultBackend: {service: {name: llm-gpu-predictor, port: {number: 80}}}}",
	}.YAML()
	similarService := Object{
		Kind:      "Service",
		Name:      "llm-cpu-predictor",
		Namespace: "web",
		Body:      "spec: {ports: [{port: 80}]}",
	}.YAML()

	tests := []struct {
		name      string
		modelName string
		wantCodes []string
	}{
		{name: "accepts it beside a resource that it is named after", modelName: "llm-gpu", wantCodes: noFindings},
		{
			name:      "reports it beside an unrelated resource",
			modelName: "speech",
			wantCodes: []string{"ReferenceMissing"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			model := Object{
				APIVersion: "serving.example.com/v1",
				Kind:       "Model",
				Name:       tt.modelName,
				Namespace:  "web",
				Body:       "spec: {}",
			}
			files := FluxCluster(Files{"apps/all.yaml": ingress + similarService + model.YAML()})

			got := validateRepository(t, files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}

// No cluster applies the ConfigMap vars. If several files define it, it is unknown which one is applied by hand.
func TestAVariableMayComeFromOneOfSeveralUnappliedConfigMaps(t *testing.T) {
	apps := Kustomization{
		Name: "apps",
		Path: "./apps",
		Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}",
	}.YAML()
	files := Files{
		"clusters/eu/sync.yaml": FluxBootstrap("eu") + apps,
		"apps/all.yaml":         ConfigMap{Namespace: "web", Data: "zone: 'a${ZONE}'"}.YAML(),
		"local/b/vars.yaml":     ConfigMap{Name: "vars", Namespace: "flux-system", Data: "OTHER: b"}.YAML(),
	}

	t.Run("reports a variable that the only ConfigMap lacks", func(t *testing.T) {
		got := validateRepository(t, files)

		got.expectFindings(t, "ManifestInvalid")
	})

	t.Run("accepts it beside a second ConfigMap", func(t *testing.T) {
		second := ConfigMap{Name: "vars", Namespace: "flux-system", Data: "ZONE: a"}

		got := validateRepository(t, files.With(Files{"local/a/vars.yaml": second.YAML()}))

		got.expectNoFindings(t)
	})
}
