// Package routes_test runs the same GitLabCores on the stand-in charts and on the published ones, whose archives are in the
// folder that PUBLISHED_CHARTS names.
package routes_test

import (
	"os"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// Parts of a spec, for core.
const (
	backups = `chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {config: {secret: storage, key: s3cfg}}}}}}}`
	ingress = `chart: {values: {global: {ingress: {enabled: true, class: nginx, tls: {secretName: tls}}}}}`
	gateway = `networking: {gateway: {name: shared}}`
	// byValues is what a Helm release of chart 10 has.
	byValues = `chart: {values: {global: {gatewayApi: {enabled: true}}}}`
	noTCP    = `chart: {values: {gitlab: {gitlab-shell: {gatewayRoute: {enabled: false}}}}}`
	exposed  = `chart: {values: {gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}}}`
)

func reviewerOf(t *testing.T, catalogue *chart.Catalogue) *admit.Reviewer {
	t.Helper()
	return build.Reviewer(t, build.Facts{Charts: catalogue}, render.NewInProcess().Render)
}

func standIns(t *testing.T) *chart.Catalogue {
	t.Helper()
	return build.Catalogue(t, build.Archives(t, charts.GitLab(), append(charts.Published(), "10.4.1", "10.5.0")...))
}

func published(t *testing.T) *chart.Catalogue {
	t.Helper()
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
	}
	catalogue, _ := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits()) // A chart that is needed and unusable fails its case.
	return catalogue
}

// onBoth runs a test on the stand-ins and on the published charts.
func onBoth(t *testing.T, test func(*testing.T, *admit.Reviewer)) {
	t.Helper()
	t.Run("stand-in", func(t *testing.T) { test(t, reviewerOf(t, standIns(t))) })
	t.Run("published", func(t *testing.T) { test(t, reviewerOf(t, published(t))) })
}

// core returns a GitLabCore with external servers, and the parts merged into its spec.
func core(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()
	layers := make([]values.Layer, 0, 1+len(parts))
	for _, part := range append([]string{`
version: {type: Static, version: ` + version + `}
hostname: gitlab.example.com
postgresql: {host: postgresql, passwordSecretRef: {name: postgresql, key: password}}
redis: {host: redis, passwordSecretRef: {name: redis, key: password}}
objectStorage: {connectionSecretRef: {name: storage, key: connection}}`}, parts...) {
		layers = append(layers, values.Tree(values.FreeForm, "spec", decode(t, part)))
	}
	u := &unstructured.Unstructured{Object: decode(t, "{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab, namespace: prod}}")}
	u.Object["spec"] = values.Merge(layers...).Values()
	return u
}

func decode(t *testing.T, text string) map[string]any {
	t.Helper()
	var tree map[string]any
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

func review(t *testing.T, r *admit.Reviewer, old, next *unstructured.Unstructured) admit.Review {
	t.Helper()
	found, err := r.Review(t.Context(), admit.Request{Old: old, New: next})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// verdict lists the findings by severity, code and field. The RBAC that a chart brings is no matter of the resource.
func verdict(faults []finding.Fault) []string {
	var out []string
	for _, f := range faults {
		switch {
		case f.Code == finding.ObjectSkipped:
		case f.Code == finding.RenderFailed:
			out = append(out, "error RenderFailed")
		case f.Severity == finding.Error:
			out = append(out, "error "+string(f.Code)+" "+f.Field)
		default:
			out = append(out, "warning "+string(f.Code)+" "+f.Field)
		}
	}
	slices.Sort(out)
	return out
}
