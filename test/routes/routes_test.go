package routes_test

import (
	"path/filepath"
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestTheExamplesAreAdmittedWithAWebRouteOnEveryChart(t *testing.T) {
	files, err := filepath.Glob("../../config/samples/gitlabcore_*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no samples: %v", err)
	}
	coreManifest := regexp.MustCompile(
		"(?s)apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabCore\n[^`]*(?:`[^`][^`]*)*",
	)

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, file := range append(files, "../../examples/gitlab.yaml") {
			instance := parseObject(t, coreManifest.FindString(testfile.Text(t, file)))
			instance.SetNamespace("prod")
			unstructured.RemoveNestedField(instance.Object, "spec", "chart", "valuesFrom")
			// The schema of OpenBao's published subchart refers to the network.
			unstructured.RemoveNestedField(instance.Object, "spec", "openbao")

			for _, version := range charts.Published() {
				t.Run(filepath.Base(file)+" on "+version, func(t *testing.T) {
					setStaticVersion(t, instance, version)

					review := reviewCreate(t, reviewer, instance)

					expectAdmitted(t, review)
					if len(review.Plan.Revision().Routes().HTTP) == 0 {
						t.Errorf("got no HTTP route, want one; findings: %v", review.Verdict.Faults)
					}
				})
			}
		}
	})
}

func TestRoutesOfCountsOnlyObjectsThatLeadFromTheHostnameToWebservice(t *testing.T) {
	hostname := parseYAML(t, "global: {hosts: {gitlab: {name: code.example.com}}}")
	effective := values.Merge(values.Tree(values.FreeForm, "values", hostname))
	service := parseObject(t, "{kind: Service, metadata: {name: web, labels: {app: webservice}}}")

	tests := []struct {
		name      string
		manifest  string
		wantRoute bool
	}{
		{
			name: "an HTTPRoute for the hostname",
			manifest: `
kind: HTTPRoute
spec:
  hostnames: [code.example.com]
  rules: [{backendRefs: [{name: web}]}]`,
			wantRoute: true,
		},
		{
			name: "an HTTPRoute with a wildcard",
			manifest: `
kind: HTTPRoute
spec:
  hostnames: ["*.example.com"]
  rules: [{backendRefs: [{name: web}]}]`,
			wantRoute: true,
		},
		{
			name: "an HTTPRoute for another host",
			manifest: `
kind: HTTPRoute
spec:
  hostnames: [other.example.com]
  rules: [{backendRefs: [{name: web}]}]`,
		},
		{
			name:     "an HTTPRoute that only redirects",
			manifest: `{kind: HTTPRoute, spec: {rules: [{filters: [{type: RequestRedirect}]}]}}`,
		},
		{
			name:      "an Ingress with a default backend",
			manifest:  `{kind: Ingress, spec: {defaultBackend: {service: {name: web}}}}`,
			wantRoute: true,
		},
		{
			name: "an Ingress for another host",
			manifest: `
kind: Ingress
spec:
  rules:
    - {host: kas.example.com, http: {paths: [{backend: {serviceName: web}}]}}`,
		},
		{
			name:      "an OpenShift Route",
			manifest:  `{kind: Route, spec: {host: code.example.com, to: {name: web}}}`,
			wantRoute: true,
		},
		{
			name:      "a NodePort Service",
			manifest:  `{kind: Service, metadata: {name: web}, spec: {type: NodePort}}`,
			wantRoute: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			objects := []*unstructured.Unstructured{service, parseObject(t, tt.manifest)}

			routes := gitlabchart.RoutesOf(objects, settings.New(effective, nil))

			if got := len(routes.HTTP) > 0; got != tt.wantRoute {
				t.Errorf("has an HTTP route = %t, want %t; routes: %v", got, tt.wantRoute, routes.HTTP)
			}
		})
	}
}
