package routes_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func running(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()
	u := core(t, version, parts...)
	u.Object["status"] = map[string]any{"version": version}
	return u
}

func TestAnUpgradeKeepsTheLastRoute(t *testing.T) {
	const (
		http, ssh = "error RouteRemoved spec.hostname", "error RouteRemoved spec.networking"
		off       = `chart: {values: {global: {ingress: {enabled: false}}}}`
	)
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		for name, c := range map[string]struct {
			from, to, external  string
			before, after, want []string
		}{
			"the default Ingress ends with chart 9": {from: "9.11.4", to: "10.0.2", want: []string{http}},
			"it is said once for many hops":         {from: "9.11.4", to: "10.1.2", want: []string{http}},
			"the Ingress is kept":                   {from: "9.11.4", to: "10.0.2", after: []string{ingress}},
			"a Gateway takes over":                  {from: "9.11.4", to: "10.0.2", after: []string{gateway}},
			"the Ingress is turned off":             {from: "9.11.4", to: "10.0.2", after: []string{off}},
			"the owner routes":                      {from: "9.11.4", to: "10.0.2", external: "http"},
			"there was no route":                    {from: "10.2.4", to: "10.3.0"},
			"the Gateway goes with the upgrade":     {from: "10.2.4", to: "10.3.0", before: []string{gateway}, want: []string{http, ssh}},
			"the TCPRoute goes":                     {from: "10.2.4", to: "10.3.0", before: []string{gateway}, after: []string{gateway, noTCP}, want: []string{ssh}},
			"SSH gets an address":                   {from: "10.2.4", to: "10.3.0", before: []string{gateway}, after: []string{gateway, noTCP, exposed}},
			"SSH is given up":                       {from: "10.2.4", to: "10.3.0", before: []string{gateway}, after: []string{gateway, noTCP}, external: "http, ssh"},
			"a Gateway gives way to an Ingress":     {from: "10.2.4", to: "10.3.0", before: []string{gateway}, after: []string{ingress}, want: []string{ssh}},
		} {
			next := core(t, c.to, append(c.after, backups)...)
			next.SetAnnotations(map[string]string{gitlabchart.AnnotationExternalRoutes: c.external})
			found := review(t, r, running(t, c.from, append(c.before, backups)...), next)
			if diff := cmp.Diff(c.want, verdict(found.Verdict.Errors())); diff != "" {
				t.Errorf("%s (-want +got):\n%s%v", name, diff, found.Verdict.Errors())
			}
		}
	})
}

func TestTheReconcilerDoesNotFollowAVersionThatLosesTheRoute(t *testing.T) {
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		for parts, stops := range map[string]bool{"{}": true, ingress: false} {
			next := core(t, "10.0.2", backups, parts)
			next.Object["status"] = map[string]any{"version": "9.11.4"}
			in := review(t, r, nil, next).Plan.Inputs
			found, err := r.Review(t.Context(), admit.Request{Inputs: &in})
			if err != nil || found.Outcome(true).Stops() != stops {
				t.Errorf("with %s: %v (%v), want a stop: %t", parts, found.Outcome(true), err, stops)
			}
		}
	})
}

func TestWhatAChartIgnoresOrStillInstallsIsWarnedOf(t *testing.T) {
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		const unbundled = `chart: {values: {postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}}`
		for _, c := range []struct {
			version, part string
			want          []string
		}{
			{"10.3.0", "{}", []string{"warning NoRoute spec.hostname"}},
			{"10.3.0", `networking: {gateway: {name: shared, configureEnvoy: true}}`, []string{"warning FeatureNeedsVersion spec.networking.gateway.configureEnvoy"}},
			{"9.11.4", unbundled, []string{"warning NoRoute spec.hostname"}}, // The class of its Ingress is that of the bundled NGINX.
			{"9.11.4", ingress, []string{
				"warning BundledServer spec.objectStorage.connectionSecretRef.name", "warning BundledServer spec.postgresql.host", "warning BundledServer spec.redis.host",
				"warning NoRoute spec.networking", "warning ValueDeprecated spec",
			}},
		} {
			faults := review(t, r, nil, core(t, c.version, backups, c.part)).Verdict.Faults
			if diff := cmp.Diff(c.want, verdict(faults)); diff != "" {
				t.Errorf("%s with %s (-want +got):\n%s", c.version, c.part, diff)
			}
		}
	})
}

func TestTheExamplesAreReachable(t *testing.T) {
	files, err := filepath.Glob("../../config/samples/gitlabcore_*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no samples: %v", err)
	}
	example := regexp.MustCompile("(?s)apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabCore\n[^`]*(?:`[^`][^`]*)*")
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		for _, file := range append(files, "../../examples/gitlab.yaml") {
			u := &unstructured.Unstructured{Object: decode(t, example.FindString(testfile.Text(t, file)))}
			u.SetNamespace("prod")
			unstructured.RemoveNestedField(u.Object, "spec", "chart", "valuesFrom")
			unstructured.RemoveNestedField(u.Object, "spec", "openbao") // The schema of its published subchart refers to the network.
			for _, version := range charts.Published() {
				if err := unstructured.SetNestedStringMap(u.Object, map[string]string{"type": "Static", "version": version}, "spec", "version"); err != nil {
					t.Fatal(err)
				}
				if found := review(t, r, nil, u); found.Verdict.Refused() || len(found.Plan.Revision().Routes().HTTP) == 0 {
					t.Errorf("%s is not reachable on %s: %v", file, version, found.Verdict.Faults)
				}
			}
		}
	})
}

func TestAGatewayGetsItsOwnClassOnlyWhereThatExists(t *testing.T) {
	catalogue := standIns(t)
	for name, c := range map[string]struct {
		part   string
		exists plan.Presence
		want   string
	}{
		"imported from Helm":       {"{}", plan.Missing, "gitlab-gw"},
		"the class is rendered":    {`chart: {values: {gatewayApiResources: {class: {enabled: true}}}}`, plan.Missing, "prod.gitlab"},
		"Envoy's objects bring it": {`chart: {values: {global: {gatewayApi: {configureEnvoy: true}}}}`, plan.Missing, "prod.gitlab"},
		"an administrator made it": {"{}", plan.Present, "prod.gitlab"},
	} {
		facts := build.Facts{Charts: catalogue, Named: map[string]plan.Presence{"GatewayClass prod.gitlab": c.exists}}
		found := review(t, build.Reviewer(t, facts, render.NewInProcess().Render), nil, core(t, "10.4.1", byValues, c.part))
		if got := observe(found); found.Verdict.Refused() || !slices.Contains(got.Objects, "Gateway gitlab-gw of class "+c.want) {
			t.Errorf("%s: %v, want the class %s", name, got, c.want)
		}
	}
}

func TestARenderedGitLabSecretsIsCheckedAgainstItsDefinition(t *testing.T) {
	r := reviewerOf(t, standIns(t))
	for generator, refused := range map[string]bool{"random": false, "dice": true} {
		found := review(t, r, nil, core(t, "10.4.1", fmt.Sprintf(`chart: {values: {extraResources: [{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabSecrets,
  metadata: {name: more}, spec: {secrets: [{name: token, generators: [{type: %s, key: token, charset: alphanumeric, length: 32}]}]}}]}}`, generator)))
		named := slices.ContainsFunc(found.Verdict.Errors(), func(f finding.Fault) bool {
			return f.Code == finding.ObjectInvalid && strings.Contains(f.Text(), "spec.secrets[0].generators[0].type")
		})
		if found.Verdict.Refused() != refused || named != refused {
			t.Errorf("a generator of type %s: %v", generator, found.Verdict.Faults)
		}
	}
}

func TestARouteCountsWhereItLeadsFromTheHostnameToGitLab(t *testing.T) {
	e := values.Merge(values.Tree(values.FreeForm, "values", decode(t, "global: {hosts: {gitlab: {name: code.example.com}}}")))
	service := &unstructured.Unstructured{Object: decode(t, "{kind: Service, metadata: {name: web, labels: {app: webservice}}}")}
	for route, counts := range map[string]bool{
		`{kind: HTTPRoute, spec: {hostnames: [code.example.com], rules: [{backendRefs: [{name: web}]}]}}`:           true,
		`{kind: HTTPRoute, spec: {hostnames: ["*.example.com"], rules: [{backendRefs: [{name: web}]}]}}`:            true,
		`{kind: HTTPRoute, spec: {hostnames: [other.example.com], rules: [{backendRefs: [{name: web}]}]}}`:          false,
		`{kind: HTTPRoute, spec: {rules: [{filters: [{type: RequestRedirect}]}]}}`:                                  false,
		`{kind: Ingress, spec: {defaultBackend: {service: {name: web}}}}`:                                           true,
		`{kind: Ingress, spec: {rules: [{host: kas.example.com, http: {paths: [{backend: {serviceName: web}}]}}]}}`: false,
		`{kind: Route, spec: {host: code.example.com, to: {name: web}}}`:                                            true,
		`{kind: Service, metadata: {name: web}, spec: {type: NodePort}}`:                                            true,
	} {
		if got := gitlabchart.RoutesOf([]*unstructured.Unstructured{service, {Object: decode(t, route)}}, settings.New(e, nil)).HTTP; (len(got) > 0) != counts {
			t.Errorf("%s gives the routes %v", route, got)
		}
	}
}
