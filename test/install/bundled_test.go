package install_test

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/install"
)

const (
	bundledPage = root + "/docs/gitlab/from-helm.md"
	// everythingBundled turns on the components of both chart 9 and chart 10, with servers of the user's own.
	everythingBundled = `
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
)

// objects are those of a release without its hooks, by kind/name as kubectl writes them.
type objects map[string]*unstructured.Unstructured

func publishedChart(t *testing.T, version string) *helmchart.Chart {
	t.Helper()
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS is not set: it names a folder with GitLab's chart archives")
	}
	return loadChart(t, filepath.Join(folder, "gitlab-"+version+".tgz"))
}

func loadChart(t *testing.T, file string) *helmchart.Chart {
	t.Helper()
	chart, err := loader.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return chart
}

// renderRelease renders a chart in the namespace gitlab, and returns the objects of each subchart. Those of the chart itself have no key.
func renderRelease(t *testing.T, chart *helmchart.Chart, name, text string) map[string]objects {
	t.Helper()
	written, err := chartutil.ReadValues([]byte(text))
	if err == nil {
		err = chartutil.ProcessDependenciesWithMerge(chart, written)
	}
	if err != nil {
		t.Fatal(err)
	}
	capabilities := chartutil.DefaultCapabilities.Copy()
	capabilities.KubeVersion = chartutil.KubeVersion{Version: "v1.33.0", Major: "1", Minor: "33"}
	capabilities.APIVersions = append(capabilities.APIVersions, "networking.k8s.io/v1/Ingress", "policy/v1/PodDisruptionBudget")
	// A schema below GitLab's chart refers to another host.
	values, err := chartutil.ToRenderValuesWithSchemaValidation(chart, written, chartutil.ReleaseOptions{Name: name, Namespace: "gitlab"}, capabilities, name == "gitlab")
	if err != nil {
		t.Fatal(err)
	}
	files, err := engine.Render(chart, values)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]objects{}
	for file, content := range files {
		if !slices.Contains([]string{".yaml", ".yml"}, path.Ext(file)) {
			continue
		}
		subchart := ""
		if parts := strings.Split(file, "/"); name == "gitlab" && parts[1] == "charts" {
			subchart = parts[2]
		}
		if out[subchart] == nil {
			out[subchart] = objects{}
		}
		for _, o := range install.Decode(t, []byte(content)) {
			if o.GetAnnotations()["helm.sh/hook"] == "" {
				out[subchart][strings.ToLower(o.GetKind())+"/"+o.GetName()] = o
			}
		}
	}
	return out
}

// ownChart returns the chart that a component is published as. GitLab bundles all of them unchanged, except that of NGINX.
func ownChart(t *testing.T, version, name string) *helmchart.Chart {
	t.Helper()
	if name == "ingress-nginx" {
		if os.Getenv("INGRESS_NGINX_CHART") == "" {
			t.Skip("INGRESS_NGINX_CHART is not set: it names the chart ingress-nginx")
		}
		return loadChart(t, os.Getenv("INGRESS_NGINX_CHART"))
	}
	all := publishedChart(t, version).Dependencies()
	bundled := all[slices.IndexFunc(all, func(c *helmchart.Chart) bool { return c.Name() == name })]
	own := &helmchart.Chart{Metadata: bundled.Metadata, Templates: bundled.Templates, Values: bundled.Values, Schema: bundled.Schema, Files: bundled.Files}
	own.SetDependencies(bundled.Dependencies()...)
	return own
}

func TestReleasesOfTheirOwnTakeOverWhatPublishedChartsBundle(t *testing.T) {
	for _, version := range []string{"9.11.4", "10.3.0"} {
		gitlab := renderRelease(t, publishedChart(t, version), "gitlab", everythingBundled)
		for _, c := range []struct{ key, chart, values, script string }{
			{"gitlab-runner", "gitlab-runner", "runner.yaml", "helm install gitlab-runner"},
			{"nginx-ingress", "ingress-nginx", "nginx.yaml", "kubectl -n gitlab delete deployment/gitlab-nginx"},
			{"envoy-gateway", "gateway-helm", "envoy-gateway.yaml", "kubectl -n gitlab delete deployment/envoy"},
			{"certmanager", "cert-manager", "cert-manager.yaml", "kubectl -n gitlab delete deployment/gitlab-certmanager"},
		} {
			t.Run(version+" "+c.key, func(t *testing.T) {
				first, rest, _ := strings.Cut(manual.Script(t, bundledPage, c.script), "helm install ")
				major, _, _ := strings.Cut(version, ".")
				values := strings.ReplaceAll(testfile.Text(t, root+"/examples/bundled/"+c.values), "# only with chart "+major, "")
				values = regexp.MustCompile(`.*# only with chart.*`).ReplaceAllString(values, "")
				own := renderRelease(t, ownChart(t, version, c.chart), strings.Fields(rest)[0], values)[""]
				for key, others := range gitlab {
					for name := range others {
						if key != c.key && own[name] != nil {
							t.Errorf("the release takes over %s, which belongs to the chart %s", name, key)
						}
					}
				}
				takesOver(t, gitlab[c.key], own, strings.Fields(first), strings.Fields(rest))
			})
		}
	}
}

// takesOver demands that each bundled object is deleted before or after the installation, or can become the new one.
func takesOver(t *testing.T, bundled, own objects, before, after []string) {
	t.Helper()
	if len(bundled) < 4 {
		t.Fatalf("only %d objects are bundled", len(bundled))
	}
	for name, old := range bundled {
		next := own[name]
		switch {
		case slices.Contains(before, name):
		case (next == nil) != slices.Contains(after, name):
			t.Errorf("%s: taken over: %t, and deleted: %t", name, next != nil, next != nil)
		case next == nil:
		case old.GetKind() == "Service":
			keepsServing(t, old, next, own)
		default:
			for _, field := range [][]string{{"spec", "selector"}, {"spec", "controller"}, {"roleRef"}} {
				was, _, _ := unstructured.NestedFieldNoCopy(old.Object, field...)
				is, _, _ := unstructured.NestedFieldNoCopy(next.Object, field...)
				if diff := cmp.Diff(was, is); diff != "" && old.GetKind() != "PodDisruptionBudget" {
					t.Errorf("%s: %v is immutable:\n%s", name, field, diff)
				}
			}
		}
	}
	for _, name := range []string{"configmap/gitlab-nginx-ingress-controller", "configmap/envoy-gateway-config"} {
		if old := bundled[name]; old != nil {
			was, _, _ := unstructured.NestedStringMap(old.Object, "data")
			is, _, _ := unstructured.NestedStringMap(own[name].Object, "data")
			was["add-headers"] = is["add-headers"] // It names a ConfigMap of the release.
			for key, value := range was {
				if is[key] != value {
					t.Errorf("%s: %s was %q, and is %q", name, key, value, is[key])
				}
			}
		}
	}
}

// keepsServing demands the old type and ports of a Service, and a new pod for its selector, from which Helm removes no key.
func keepsServing(t *testing.T, old, next *unstructured.Unstructured, own objects) {
	t.Helper()
	describe := func(service *unstructured.Unstructured) (ports []string) {
		list, _, _ := unstructured.NestedSlice(service.Object, "spec", "ports")
		kind, _, _ := unstructured.NestedString(service.Object, "spec", "type")
		for _, port := range list {
			ports = append(ports, fmt.Sprint(kind, " ", port.(map[string]any)["port"]))
		}
		return slices.Sorted(slices.Values(ports))
	}
	if diff := cmp.Diff(describe(old), describe(next)); diff != "" {
		t.Errorf("Service %s (-bundled +own):\n%s", old.GetName(), diff)
	}
	selector, _, _ := unstructured.NestedStringMap(old.Object, "spec", "selector")
	added, _, _ := unstructured.NestedStringMap(next.Object, "spec", "selector")
	maps.Copy(selector, added)
	for _, o := range own {
		if pod, _, _ := unstructured.NestedStringMap(o.Object, "spec", "template", "metadata", "labels"); labels.SelectorFromSet(selector).Matches(labels.Set(pod)) {
			return
		}
	}
	t.Errorf("Service %s selects no pod with %v", old.GetName(), selector)
}

func TestPublishedChartsHaveTheObjectsThatTheVerificationNames(t *testing.T) {
	page := testfile.Text(t, root+"/docs/gitlab/run.md")
	toolbox := regexp.MustCompile(`exec -it (\S+) -c (\S+)`).FindStringSubmatch(page)
	secret := regexp.MustCompile(`get secret (\S+)`).FindStringSubmatch(page)[1]
	for _, version := range []string{"9.11.4", "10.3.0"} {
		gitlab := renderRelease(t, publishedChart(t, version), "gitlab", everythingBundled)["gitlab"]
		if gitlab[toolbox[1]] == nil {
			t.Fatalf("chart %s has no %s", version, toolbox[1])
		}
		containers, _, _ := unstructured.NestedSlice(gitlab[toolbox[1]].Object, "spec", "template", "spec", "containers")
		if got := containers[0].(map[string]any)["name"]; got != toolbox[2] {
			t.Errorf("chart %s: the container is %s", version, got)
		}
		mounted := false
		for name, o := range gitlab {
			mounted = mounted || strings.HasPrefix(name, "job/gitlab-migrations") && strings.Contains(fmt.Sprint(o.Object), "name:"+secret+"]")
		}
		if !mounted {
			t.Errorf("chart %s: the migrations do not take root's password from %s", version, secret)
		}
	}
}
