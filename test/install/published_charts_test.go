package install_test

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/test/install"
)

// This file renders GitLab's published charts, for the tests that compare the manual with them.

// everythingBundled turns on the components of both chart 9 and chart 10, with servers of the user's own.
const everythingBundled = `
certmanager-issuer: {email: admin@example.com}
nginx-ingress: {enabled: true}
postgresql: {install: false}
redis: {install: false}
registry: {storage: {secret: storage}}
gitlab: {toolbox: {backups: {objectStorage: {config: {secret: storage, key: s3cfg}}}}}
global:
  hosts: {domain: example.com}
  ingress: {enabled: true}
  gatewayApi: {enabled: true, installEnvoy: true}
  minio: {enabled: false}
  psql: {host: postgresql, password: {secret: postgresql, key: password}}
  redis: {host: redis}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}`

// objectsByName are rendered objects without hooks. The keys are as kubectl writes them, such as "service/gitlab".
type objectsByName map[string]*unstructured.Unstructured

// publishedChart loads a version of GitLab's chart, and skips the test without PUBLISHED_CHARTS.
func publishedChart(t *testing.T, version string) *helmchart.Chart {
	t.Helper()
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS is not set: it names a folder with GitLab's chart archives")
	}
	return loadChart(t, filepath.Join(folder, "gitlab-"+version+".tgz"))
}

// loadChart loads an archive or a folder.
func loadChart(t *testing.T, file string) *helmchart.Chart {
	t.Helper()
	chart, err := loader.Load(file)
	if err != nil {
		t.Fatalf("loading %s: %v", file, err)
	}
	return chart
}

// renderGitLab renders a published chart with everythingBundled, and returns the objects of each subchart.
// The objects of the top chart have the key "".
func renderGitLab(t *testing.T, version string) map[string]objectsByName {
	t.Helper()
	bySubchart := map[string]objectsByName{}
	for file, content := range renderManifests(t, publishedChart(t, version), "gitlab", everythingBundled) {
		subchart := ""
		if below, found := strings.CutPrefix(file, "gitlab/charts/"); found {
			subchart, _, _ = strings.Cut(below, "/")
		}
		if bySubchart[subchart] == nil {
			bySubchart[subchart] = objectsByName{}
		}
		bySubchart[subchart].add(t, content)
	}
	return bySubchart
}

// renderRelease returns the objects of a chart and of its subcharts.
func renderRelease(t *testing.T, chart *helmchart.Chart, releaseName, valuesYAML string) objectsByName {
	t.Helper()
	objects := objectsByName{}
	for _, content := range renderManifests(t, chart, releaseName, valuesYAML) {
		objects.add(t, content)
	}
	return objects
}

// add adds the objects of a manifest, except for hooks.
func (o objectsByName) add(t *testing.T, manifest string) {
	t.Helper()
	for _, object := range install.Decode(t, []byte(manifest)) {
		if object.GetAnnotations()["helm.sh/hook"] == "" {
			o[strings.ToLower(object.GetKind())+"/"+object.GetName()] = object
		}
	}
}

// renderManifests returns the YAML files that Helm renders for the namespace gitlab on Kubernetes 1.33.
func renderManifests(t *testing.T, chart *helmchart.Chart, releaseName, valuesYAML string) map[string]string {
	t.Helper()
	written, err := chartutil.ReadValues([]byte(valuesYAML))
	if err != nil {
		t.Fatalf("parsing the values of %s: %v", releaseName, err)
	}
	if err := chartutil.ProcessDependenciesWithMerge(chart, written); err != nil {
		t.Fatalf("selecting the subcharts of %s: %v", releaseName, err)
	}

	capabilities := chartutil.DefaultCapabilities.Copy()
	capabilities.KubeVersion = chartutil.KubeVersion{Version: "v1.33.0", Major: "1", Minor: "33"}
	capabilities.APIVersions = append(capabilities.APIVersions,
		"networking.k8s.io/v1/Ingress", "policy/v1/PodDisruptionBudget")

	release := chartutil.ReleaseOptions{Name: releaseName, Namespace: "gitlab"}
	skipSchemas := releaseName == "gitlab" // A schema below GitLab's chart refers to another host.
	values, err := chartutil.ToRenderValuesWithSchemaValidation(chart, written, release, capabilities, skipSchemas)
	if err != nil {
		t.Fatalf("validating the values of %s: %v", releaseName, err)
	}

	files, err := engine.Render(chart, values)
	if err != nil {
		t.Fatalf("rendering %s: %v", releaseName, err)
	}
	maps.DeleteFunc(files, func(file, _ string) bool { return path.Ext(file) != ".yaml" && path.Ext(file) != ".yml" })
	return files
}
