package pods_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	manifests "github.com/portcullis-operator/portcullis/test/install"
)

// The tests take their manifests from these files, so that they test what users copy.
const (
	exampleFile    = "../../examples/gitlab.yaml"
	runPage        = "../../docs/gitlab/run.md"
	networkingPage = "../../docs/gitlab/networking.md"
	configurePage  = "../../docs/gitlab/configure.md"
)

// requiredValues are the values without which Helm does not install the chart.
const requiredValues = `
certmanager-issuer: {email: admin@example.com}
prometheus: {install: false}
registry: {storage: {secret: images}}
gitlab:
  toolbox:
    backups: {objectStorage: {config: {secret: storage, key: s3cfg}}}
global:
  hosts: {domain: example.com}
  psql: {host: db.example.com, password: {secret: db, key: password}}
  redis: {host: redis.example.com, auth: {secret: redis, key: password}}
  appConfig:
    object_store:
      enabled: true
      connection: {secret: storage, key: connection}`

// withoutIngress are chart values that remove the example's routes.
const withoutIngress = `{global: {ingress: null, hosts: null}, gitlab: {gitlab-shell: null}}`

// noBundledServers are chart values that turn off the servers that chart 9 installs by default.
const noBundledServers = `{postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}`

var (
	// coreManifest matches a GitLabCore up to the end of its file or Markdown code block.
	coreManifest = regexp.MustCompile(
		"(?s)apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabCore\n[^`]*(?:`[^`][^`]*)*",
	)
	// appliedManifest matches the here-document of a kubectl apply.
	appliedManifest = regexp.MustCompile(`(?s)apply -f - <<EOF\n(.*?)\nEOF`)
)

// loadCore returns the GitLabCore of a file, with further chart values. A null removes a value.
func (env environment) loadCore(t *testing.T, file string, chartValues ...string) *unstructured.Unstructured {
	t.Helper()

	manifest := coreManifest.FindString(testfile.Text(t, file))
	core := mergeYAML(t, manifest, "metadata: {name: gitlab, namespace: prod}")

	if env.version == "9.11.4" {
		chartValues = append([]string{noBundledServers}, chartValues...)
	}
	for _, text := range chartValues {
		spec := map[string]any{"chart": map[string]any{"values": parseYAML(t, text)}}
		core = values.MergePatch(core, map[string]any{"spec": spec})
	}
	unstructured.RemoveNestedField(core, "spec", "chart", "valuesFrom")

	version := map[string]string{"type": "Static", "version": env.version}
	must(t, unstructured.SetNestedStringMap(core, version, "spec", "version"))
	return &unstructured.Unstructured{Object: core}
}

// baseValues returns the chart values that the example needs before its components can be switched on.
func (env environment) baseValues() []string {
	parts := []string{`
prometheus: {install: false}
gitlab: {toolbox: {backups: {objectStorage: {backend: s3}}}}`}
	if env.version != "9.11.4" {
		parts = append(parts, `{registry: {storage: {secret: images}}}`) // The chart refuses a registry without it.
	}
	return parts
}

// defaultValues returns the values of the chart's default installation, with further ones.
func (env environment) defaultValues(t *testing.T, parts ...string) map[string]any {
	t.Helper()

	all := []string{requiredValues}
	if env.version == "9.11.4" {
		all = append(all, noBundledServers)
	}
	return mergeYAML(t, append(all, parts...)...)
}

// defaultCore returns a GitLabCore with defaultValues, and further fields of its spec.
func (env environment) defaultCore(t *testing.T, spec string, parts ...string) *unstructured.Unstructured {
	t.Helper()

	core := &unstructured.Unstructured{Object: mergeYAML(t,
		`
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod}`,
		`spec: {version: {type: Static, version: `+env.version+`}}`, "spec: "+spec)}
	must(t, unstructured.SetNestedMap(core.Object, env.defaultValues(t, parts...), "spec", "chart", "values"))
	return core
}

// routeTimeoutFix returns the chart values that the manual advises for RouteTimeout, if the chart needs them.
func (env environment) routeTimeoutFix(t *testing.T) string {
	t.Helper()

	if env.version == "10.3.0" {
		return "{}"
	}
	return valuesUnder(t, networkingPage, "Lift the timeout of charts before 10.2")
}

// gatewayOfTheManual returns the objects of some kinds that the manual applies for a Gateway.
func gatewayOfTheManual(t *testing.T, kinds ...string) []*unstructured.Unstructured {
	t.Helper()

	var out []*unstructured.Unstructured
	documents := []string{testfile.Text(t, "../../examples/envoy-gatewayclass.yaml")}
	for _, match := range appliedManifest.FindAllStringSubmatch(testfile.Text(t, networkingPage), -1) {
		documents = append(documents, match[1])
	}

	for _, document := range append(documents, testfile.Text(t, "../../examples/envoy-policies.yaml")) {
		for _, obj := range manifests.Decode(t, []byte(document)) {
			if obj.GetKind() != "GatewayClass" {
				obj.SetNamespace("prod")
			}
			if slices.Contains(kinds, obj.GetKind()) {
				out = append(out, obj)
			}
		}
	}
	if len(out) < len(kinds) {
		t.Fatalf("the manual applies %d objects of the kinds %v", len(out), kinds)
	}
	return out
}

// valuesUnder returns the last block of YAML in a section of a page, on one line.
func valuesUnder(t *testing.T, page, heading string) string {
	t.Helper()

	_, section, _ := strings.Cut(testfile.Text(t, page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(blocks) == 0 {
		t.Fatalf("%s has no YAML under %q", page, heading)
	}

	line, err := json.Marshal(mergeYAML(t, blocks[len(blocks)-1][1]))
	must(t, err)
	return string(line)
}

// mergeYAML applies YAML documents to each other as merge patches.
func mergeYAML(t *testing.T, parts ...string) map[string]any {
	t.Helper()

	out := map[string]any{}
	for _, part := range parts {
		out = values.MergePatch(out, parseYAML(t, part))
	}
	return out
}

// parseYAML returns the content of a YAML mapping.
func parseYAML(t *testing.T, text string) map[string]any {
	t.Helper()

	var tree map[string]any
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return tree
}
