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
		"2.x": "Flux 2.0 or later", "<=2.7.0": "Flux 2.7", "v2": "Flux 2.0 or later", "2": "Flux 2.0 or later", ">=2.8.0": "Flux 2.8 or later",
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
		"the label has the patch": {
			"{kind: Deployment, metadata: {name: kustomize-controller, labels: {app.kubernetes.io/version: v2.10.2}}, " +
				"spec: {template: {spec: {containers: [{image: 'example.com/kustomize-controller:v1.10.0'}]}}}}",
			flux.Version{Minor: 10, Exact: true, RefusesExternalSchemas: true},
		},
		"two patches":        {instance("2.10.2") + "\n" + instance("2.10.1"), flux.Version{Minor: 10, Exact: true}},
		"another Deployment": {controller("web", "example.com/web:v1.8.2", "--feature-gates=A=true"), flux.Version{}},
		"gates": {
			controller("helm-controller", "", "--feature-gates=OOMWatch=true,UseHelm3Defaults=false"),
			flux.Version{Gates: map[string]bool{"OOMWatch": true, "UseHelm3Defaults": false}},
		},
		"its manifests":           {"{kind: OCIRepository, spec: {url: 'oci://ghcr.io/fluxcd/flux-manifests', ref: {tag: v2.8.1}}}", flux.Version{Minor: 8, Exact: true}},
		"other sources":           {"{kind: OCIRepository, spec: {ref: {tag: v2.8.1}}}\n{kind: HelmRelease, spec: {values: {instance: {distribution: {version: 2.6.4}}}}}", flux.Version{}},
		"a chart by its name":     {"{kind: HelmRelease, spec: {chart: {spec: {chart: flux-instance}}, values: {instance: {distribution: {version: 2.6.4}}}}}", flux.Version{Minor: 6, Exact: true}},
		"a chart by reference":    {"{kind: HelmRelease, spec: {chartRef: {name: flux-instance}, values: {instance: {distribution: {version: 2.6.4}}}}}", flux.Version{Minor: 6, Exact: true}},
		"a flag with a value":     {controller("helm-controller", "", "--no-cross-namespace-refs=true"), flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true}}},
		"a flag alone":            {controller("helm-controller", "", "--no-cross-namespace-refs"), flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true}}},
		"tenants":                 {"{kind: FluxInstance, spec: {cluster: {multitenant: true}}}", flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true, "Kustomization": true}}},
		"tenants, patched":        {"{kind: FluxInstance, spec: {cluster: {multitenant: true}, kustomize: {patches: [{patch: no-cross-namespace-refs}]}}}", flux.Version{}},
		"a gate without a value":  {controller("helm-controller", "", "--feature-gates=A"), flux.Version{}},
		"a range, then a release": {instance(">=2.7") + "\n" + instance("2.7.x") + "\n" + instance("latest"), flux.Version{Minor: 7}},
		"a release, then a range": {instance("2.7.x") + "\n" + instance(">=2.7"), flux.Version{Minor: 7}},
		"an instance":             {instance("2.7.x"), flux.Version{Minor: 7, Exact: true}},
		"two that disagree":       {instance("2.9.x") + "\n" + instance("2.7.x"), flux.Version{Minor: 7}},
		"the chart of an instance": {
			"{kind: HelmRelease, metadata: {name: flux-instance}, spec: {values: {instance: {distribution: {version: 2.6.4}, " +
				"kustomize: {patches: [{patch: 'value: --feature-gates=StrictPostBuildSubstitutions=true'}]}}}}}",
			flux.Version{Minor: 6, Exact: true, Gates: map[string]bool{"StrictPostBuildSubstitutions": true}},
		},
	} {
		var evidence flux.VersionEvidence
		for line := range strings.Lines(test.objects) {
			object, err := values.Decode([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			evidence.Add(object)
		}
		if got := evidence.Version(); !reflect.DeepEqual(got, test.want) || evidence.Empty() != reflect.DeepEqual(got, flux.Version{}) {
			t.Errorf("%s: got %#v, want %#v", name, got, test.want)
		}
	}
}

func TestTheGateOfStrictVariablesWinsOverTheVersion(t *testing.T) {
	const gate = "StrictPostBuildSubstitutions"
	for _, c := range []struct {
		version flux.Version
		want    flux.Answer
	}{
		{flux.Version{Gates: map[string]bool{gate: true}}, flux.Yes},
		{flux.Version{Minor: 9, Gates: map[string]bool{gate: false}}, flux.No},
		{flux.Version{Minor: 9}, flux.Yes},
		{flux.Version{Minor: 8}, flux.Unknown},
		{flux.Version{Minor: 8, Exact: true}, flux.No},
	} {
		if got := c.version.StrictVariables(); got != c.want {
			t.Errorf("%+v: got %v", c.version, got)
		}
	}
}

func TestOnlyACertainPatchRefusesExternalSchemas(t *testing.T) {
	for text, want := range map[string]bool{
		"2.9.9": false, "2.10": false, "2.10.1": false, "2.x": false, ">=2.10.0 <2.10.2": false,
		"v2.10.2": true, "2.11": true, "2.10.x": true, ">=2.10.0 <2.10.5": true, ">=2.10.2": true,
	} {
		version, valid := flux.ParseVersion(text)
		if !valid {
			t.Fatalf("ParseVersion(%q) failed", text)
		}
		if version.RefusesExternalSchemas != want {
			t.Errorf("Flux %s refuses external schemas: %t, want %t", text, version.RefusesExternalSchemas, want)
		}
	}
}
