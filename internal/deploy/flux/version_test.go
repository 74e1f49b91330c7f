package flux_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"2.9": "Flux 2.9", "v2.6.4": "Flux 2.6", "2.7.x": "Flux 2.7", "2.10.x": "Flux 2.10", "~2.5.1": "Flux 2.5", ">=2.3 <2.8": "Flux 2.7",
		"2.x": "Flux 2.0 or later", "2": "Flux 2.0 or later", ">=2.8.0": "Flux 2.8 or later",
		"": "", "1.9": "", "v0.41.2": "", "latest": "", "${FLUX}": "", "3.x": "",
	} {
		got := ""
		if v, ok := flux.ParseVersion(text); ok {
			got = v.String()
		}
		if got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}

func TestEvidence(t *testing.T) {
	controller := func(name, image, argument string) string {
		return "{kind: Deployment, metadata: {name: " + name + ", labels: {app.kubernetes.io/version: v2.5.1}}, " +
			"spec: {template: {spec: {containers: [{image: '" + image + "', args: ['" + argument + "']}]}}}}"
	}
	instance := func(version string) string {
		return "{kind: FluxInstance, spec: {distribution: {version: '" + version + "'}}}"
	}
	for name, test := range map[string]struct {
		objects string
		want    flux.Version
	}{
		"the image wins over the label": {controller("kustomize-controller", "example.com/kustomize-controller:v1.8.2", ""), flux.Version{Minor: 8, Exact: true}},
		"the label of a pinned image":   {controller("kustomize-controller", "example.com/kustomize-controller@sha256:0", ""), flux.Version{Minor: 5, Exact: true}},
		"another Deployment":            {controller("web", "example.com/web:v1.8.2", "--feature-gates=A=true"), flux.Version{}},
		"gates": {
			controller("helm-controller", "", "--feature-gates=OOMWatch=true,UseHelm3Defaults=false"),
			flux.Version{Gates: map[string]bool{"OOMWatch": true, "UseHelm3Defaults": false}},
		},
		"an instance":       {instance("2.7.x"), flux.Version{Minor: 7, Exact: true}},
		"two that disagree": {instance("2.9.x") + "\n" + instance("2.7.x"), flux.Version{Minor: 7}},
		"the chart of an instance": {
			"{kind: HelmRelease, metadata: {name: flux-instance}, spec: {values: {instance: {distribution: {version: 2.6.4}, " +
				"kustomize: {patches: [{patch: 'value: --feature-gates=StrictPostBuildSubstitutions=true'}]}}}}}",
			flux.Version{Minor: 6, Exact: true, Gates: map[string]bool{"StrictPostBuildSubstitutions": true}},
		},
	} {
		var evidence flux.Evidence
		for line := range strings.Lines(test.objects) {
			object, err := values.Decode([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			evidence.Add(object)
		}
		if got := evidence.Version(); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, test.want)
		}
	}
}
