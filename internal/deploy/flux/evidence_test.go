package flux_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestVersionAndFlagsOfFluxAreReadFromTheObjectsThatInstallIt(t *testing.T) {
	tests := []struct {
		name    string
		objects []string
		want    flux.Version // Without Exact, the minor is a lower bound.
	}{
		{
			name: "prefers the image tag to the label",
			objects: []string{deployment{
				name:  "kustomize-controller",
				image: "example.com/kustomize-controller:v1.8.2",
			}.labelled("v2.5.1")},
			want: flux.Version{Minor: 8, Exact: true},
		},
		{
			name: "uses the label if the image has only a digest",
			objects: []string{deployment{
				name:  "kustomize-controller",
				image: "example.com/kustomize-controller@sha256:0",
			}.labelled("v2.5.1")},
			want: flux.Version{Minor: 5, Exact: true},
		},
		{
			name: "takes the patch release from the label",
			objects: []string{`{kind: Deployment,
				metadata: {name: kustomize-controller, labels: {app.kubernetes.io/version: v2.10.2}},
				spec: {template: {spec: {containers: [{image: 'example.com/kustomize-controller:v1.10.0'}]}}}}`},
			want: flux.Version{Minor: 10, Exact: true, RefusesExternalSchemas: true},
		},
		{
			name:    "assumes the older of two patch releases",
			objects: []string{fluxInstance("2.10.2"), fluxInstance("2.10.1")},
			want:    flux.Version{Minor: 10, Exact: true},
		},
		{
			name: "ignores another Deployment",
			objects: []string{deployment{
				name:  "web",
				image: "example.com/web:v1.8.2",
				arg:   "--feature-gates=A=true",
			}.labelled("v2.5.1")},
		},
		{
			name: "reads feature gates",
			objects: []string{deployment{
				name: "helm-controller",
				arg:  "--feature-gates=OOMWatch=true,UseHelm3Defaults=false",
			}.labelled("v2.5.1")},
			want: flux.Version{Gates: map[string]bool{"OOMWatch": true, "UseHelm3Defaults": false}},
		},
		{
			name: "reads the tag of Flux's own manifests",
			objects: []string{
				"{kind: OCIRepository, spec: {url: 'oci://ghcr.io/fluxcd/flux-manifests', ref: {tag: v2.8.1}}}",
			},
			want: flux.Version{Minor: 8, Exact: true},
		},
		{
			name: "ignores other sources and charts",
			objects: []string{
				"{kind: OCIRepository, spec: {ref: {tag: v2.8.1}}}",
				"{kind: HelmRelease, spec: {values: {instance: {distribution: {version: 2.6.4}}}}}",
			},
		},
		{
			name: "recognizes the chart flux-instance by its name",
			objects: []string{`{kind: HelmRelease, spec: {
				chart: {spec: {chart: flux-instance}},
				values: {instance: {distribution: {version: 2.6.4}}}}}`},
			want: flux.Version{Minor: 6, Exact: true},
		},
		{
			name: "recognizes the chart flux-instance by its reference",
			objects: []string{`{kind: HelmRelease, spec: {
				chartRef: {name: flux-instance},
				values: {instance: {distribution: {version: 2.6.4}}}}}`},
			want: flux.Version{Minor: 6, Exact: true},
		},
		{
			name: "reads no-cross-namespace-refs with a value",
			objects: []string{
				deployment{name: "helm-controller", arg: "--no-cross-namespace-refs=true"}.labelled("v2.5.1"),
			},
			want: flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true}},
		},
		{
			name:    "reads no-cross-namespace-refs without a value",
			objects: []string{deployment{name: "helm-controller", arg: "--no-cross-namespace-refs"}.labelled("v2.5.1")},
			want:    flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true}},
		},
		{
			name:    "restricts references in a multitenant instance",
			objects: []string{"{kind: FluxInstance, spec: {cluster: {multitenant: true}}}"},
			want:    flux.Version{OwnNamespaceOnly: map[string]bool{"HelmRelease": true, "Kustomization": true}},
		},
		{
			name: "assumes no restriction if a patch mentions the flag",
			objects: []string{`{kind: FluxInstance, spec: {
				cluster: {multitenant: true},
				kustomize: {patches: [{patch: no-cross-namespace-refs}]}}}`},
		},
		{
			name:    "ignores a gate without a value",
			objects: []string{deployment{name: "helm-controller", arg: "--feature-gates=A"}.labelled("v2.5.1")},
		},
		{
			name:    "is inexact for a range followed by a release",
			objects: []string{fluxInstance(">=2.7"), fluxInstance("2.7.x"), fluxInstance("latest")},
			want:    flux.Version{Minor: 7},
		},
		{
			name:    "is inexact for a release followed by a range",
			objects: []string{fluxInstance("2.7.x"), fluxInstance(">=2.7")},
			want:    flux.Version{Minor: 7},
		},
		{
			name:    "reads the version of a FluxInstance",
			objects: []string{fluxInstance("2.7.x")},
			want:    flux.Version{Minor: 7, Exact: true},
		},
		{
			name:    "takes the older of two minors as a lower bound",
			objects: []string{fluxInstance("2.9.x"), fluxInstance("2.7.x")},
			want:    flux.Version{Minor: 7},
		},
		{
			name: "reads gates from the patches in the chart's values",
			objects: []string{`{kind: HelmRelease, metadata: {name: flux-instance}, spec: {values: {instance: {
				distribution: {version: 2.6.4},
				kustomize: {patches: [{patch: 'value: --feature-gates=StrictPostBuildSubstitutions=true'}]}}}}}`},
			want: flux.Version{Minor: 6, Exact: true, Gates: map[string]bool{"StrictPostBuildSubstitutions": true}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var evidence flux.VersionEvidence
			for _, text := range tt.objects {
				object, err := values.Decode([]byte(text))
				if err != nil {
					t.Fatalf("parsing an object: %v", err)
				}
				evidence.Add(object)
			}

			if diff := cmp.Diff(tt.want, evidence.Version()); diff != "" {
				t.Errorf("Version() (-want +got):\n%s", diff)
			}
			if got, want := evidence.Empty(), cmp.Equal(tt.want, flux.Version{}); got != want {
				t.Errorf("Empty() = %v, want %v", got, want)
			}
		})
	}
}

// deployment describes a Deployment with one container and one argument.
type deployment struct{ name, image, arg string }

// labelled returns the manifest with a version label.
func (d deployment) labelled(version string) string {
	return fmt.Sprintf(`
kind: Deployment
metadata: {name: %s, labels: {app.kubernetes.io/version: %s}}
spec: {template: {spec: {containers: [{image: '%s', args: ['%s']}]}}}
`, d.name, version, d.image, d.arg)
}

// fluxInstance returns a FluxInstance that installs a version or a range.
func fluxInstance(version string) string {
	return "{kind: FluxInstance, spec: {distribution: {version: '" + version + "'}}}"
}
