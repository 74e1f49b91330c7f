package objectcheck_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestFluxAndArgoCDResourcesAreCheckedAgainstBundledSchemas(t *testing.T) {
	schemaOf := openBundledSchemas(t)
	misspelledApplication := manifest("argoproj.io/v1alpha1", "Application",
		"spec: {project: a, destination: {}, source: {repoURL: a, targetRevisions: b}}")

	tests := []struct {
		name   string
		object string
		target target
		want   string // The start of the only problem, or empty for none.
	}{
		{
			name:   "refuses a malformed duration",
			object: helmRelease("v2", "interval: 5min"),
			want:   "error spec.interval must be a duration",
		},
		{
			name:   "refuses a misspelled field",
			object: helmRelease("v2", "interval: 5m, valuse: {}"),
			want:   "error spec.valuse is not a field of HelmRelease; did you mean values?",
		},
		{
			name:   "warns of an unknown field that resembles no other",
			object: helmRelease("v2beta1", "interval: 5m, novel: 1"),
			want:   "warning spec.novel",
		},
		{
			name: "accepts a field of an older API version",
			object: helmRelease("v2beta1",
				"interval: 5m, postRenderers: [{kustomize: {patchesStrategicMerge: [{a: b}]}}]"),
		},
		{
			name: "accepts spec.chart.kind, which only the newest Flux has",
			object: manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease",
				"spec: {interval: 5m, chart: {kind: OCIRepository, spec: {url: 'oci://a'}}}"),
		},
		{
			name: "judges a resource with spec.chart.kind by the newest Flux",
			object: manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease",
				"spec: {interval: 5min, chart: {kind: OCIRepository, spec: {url: 'oci://a'}}}"),
			want: "error spec.interval must be a duration",
		},
		{
			name: "refuses a boolean in place of a map",
			object: manifest("argoproj.io/v1alpha1", "Application",
				"spec: {project: a, destination: {}, syncPolicy: {automated: true}}"),
			want: "error spec.syncPolicy.automated",
		},
		{
			name:   "refuses a misspelled field in a server-side apply",
			object: misspelledApplication,
			target: target{Method: deploy.MethodServerSide},
			want:   "error spec.source.targetRevisions",
		},
		{
			name:   "warns of a misspelled field in a client-side apply",
			object: misspelledApplication,
			target: target{Method: deploy.MethodClientSide},
			want:   "warning spec.source.targetRevisions",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := parse(t, tt.object)

			problems := objectcheck.CheckCustom(t.Context(), object, schemaOf(t, object), tt.target)

			expectProblem(t, problems, tt.want)
		})
	}
}

// Flux 2.10 turned these two required fields into one CEL rule, which has another finding code.
func TestAMistakeInEveryFluxKeepsItsFindingCode(t *testing.T) {
	object := parse(t, manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease",
		"spec: {interval: 5m, chart: {spec: {version: 1.0.0}}}"))

	problems := objectcheck.CheckCustom(t.Context(), object, openBundledSchemas(t)(t, object), target{})

	var codes []finding.Code
	for _, problem := range problems {
		codes = append(codes, problem.Code)
	}
	if want := []finding.Code{finding.FieldInvalid, finding.FieldInvalid}; !slices.Equal(codes, want) {
		t.Errorf("codes = %v, want %v", codes, want)
	}
}

// helmRelease returns a HelmRelease with a valid chart and further fields of its spec.
func helmRelease(version, spec string) string {
	const chart = "chart: {spec: {chart: a, sourceRef: {kind: GitRepository, name: a}}}"

	return manifest("helm.toolkit.fluxcd.io/"+version, "HelmRelease", "spec: {"+chart+", "+spec+"}")
}

// openBundledSchemas returns a function that looks up the bundled schema of an object.
func openBundledSchemas(t *testing.T) func(*testing.T, *unstructured.Unstructured) objectcheck.Schema {
	t.Helper()

	bundle, err := gitopscrds.Open()
	if err != nil {
		t.Fatalf("opening the bundle: %v", err)
	}

	return func(t *testing.T, object *unstructured.Unstructured) objectcheck.Schema {
		t.Helper()

		crd, err := bundle.Lookup(object.GroupVersionKind().GroupKind())
		if err != nil {
			t.Fatalf("looking up the schema: %v", err)
		}
		if crd == nil {
			t.Fatalf("the bundle has no schema for %s", object.GetKind())
		}

		crds := []*definition.CRD{crd}

		newest, err := bundle.LookupNewestFlux(object.GroupVersionKind().GroupKind())
		if err != nil {
			t.Fatalf("looking up the schema of the newest Flux: %v", err)
		}
		if newest != nil {
			crds = append(crds, newest)
		}

		return objectcheck.Schema{CRDs: crds, Bundled: true}
	}
}
