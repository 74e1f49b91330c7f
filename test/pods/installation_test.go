package pods_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	manifests "github.com/portcullis-operator/portcullis/test/install"
)

const (
	manual         = "../../docs/gitlab/run.md"
	networkingPage = "../../docs/gitlab/networking.md"
	configurePage  = "../../docs/gitlab/configure.md"
)

// required are the values without which Helm does not install the chart.
const required = `{
  certmanager-issuer: {email: admin@example.com}, prometheus: {install: false}, registry: {storage: {secret: images}},
  gitlab: {toolbox: {backups: {objectStorage: {config: {secret: storage, key: s3cfg}}}}},
  global: {
    hosts: {domain: example.com}, psql: {host: db.example.com, password: {secret: db, key: password}},
    redis: {host: redis.example.com, auth: {secret: redis, key: password}},
    appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}}}`

func merged(t *testing.T, parts ...string) map[string]any {
	t.Helper()
	out := map[string]any{}
	for _, part := range parts {
		var tree map[string]any
		must(t, yaml.Unmarshal([]byte(part), &tree))
		out = values.MergePatch(out, tree)
	}
	return out
}

// defaultValues returns the values of the chart's default installation, with further ones.
func (tr trial) defaultValues(t *testing.T, parts ...string) map[string]any {
	t.Helper()
	all := []string{required}
	if tr.version == "9.11.4" {
		all = append(all, `{postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}`)
	}
	return merged(t, append(all, parts...)...)
}

// installation returns a GitLabCore with those values, and further fields of its spec.
func (tr trial) installation(t *testing.T, spec string, parts ...string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{Object: merged(t,
		`{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab, namespace: prod}}`,
		`spec: {version: {type: Static, version: `+tr.version+`}}`, "spec: "+spec)}
	must(t, unstructured.SetNestedMap(u.Object, tr.defaultValues(t, parts...), "spec", "chart", "values"))
	return u
}

// reviewer returns the gate, in a namespace with the objects that the user has created.
func (tr trial) reviewer() *admit.Reviewer {
	gate := *tr.gate
	if facts, ok := gate.Facts.(build.Facts); ok {
		facts.Beside = tr.created
		gate.Facts = facts
	}
	return &gate
}

// gatewayOfTheManual returns the objects of some kinds that the manual applies for a Gateway.
func gatewayOfTheManual(t *testing.T, kinds ...string) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	documents := []string{testfile.Text(t, "../../examples/envoy-gatewayclass.yaml")}
	for _, match := range regexp.MustCompile(`(?s)apply -f - <<EOF\n(.*?)\nEOF`).FindAllStringSubmatch(testfile.Text(t, networkingPage), -1) {
		documents = append(documents, match[1])
	}
	for _, document := range append(documents, testfile.Text(t, "../../examples/envoy-policies.yaml")) {
		for _, o := range manifests.Decode(t, []byte(document)) {
			if o.GetKind() != "GatewayClass" {
				o.SetNamespace("prod")
			}
			if slices.Contains(kinds, o.GetKind()) {
				out = append(out, o)
			}
		}
	}
	if len(out) < len(kinds) {
		t.Fatalf("the manual applies %d objects of the kinds %v", len(out), kinds)
	}
	return out
}

func TestTheCompleteExampleWorksWithAnIngressAndWithAGateway(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		throughGateway := tr.instance(t, manual, withoutIngress, tr.withoutTimeout(t))
		must(t, unstructured.SetNestedField(throughGateway.Object, "gitlab", "spec", "networking", "gateway", "name"))
		for name, c := range map[string]struct {
			core    *unstructured.Unstructured
			created []string
			missing string
		}{
			"an Ingress":                   {core: tr.instance(t, manual)},
			"a Gateway":                    {core: throughGateway, created: []string{"GatewayClass", "Gateway", "ClientTrafficPolicy", "BackendTrafficPolicy"}},
			"a Gateway without its policy": {core: throughGateway, created: []string{"GatewayClass", "Gateway"}, missing: "policy to GitLab"},
		} {
			tr.created = gatewayOfTheManual(t, c.created...)
			got := tr.start(t, c.core)
			if c.missing != "" {
				if !got.agree() || !strings.Contains(got.String(), c.missing) {
					t.Errorf("%s: want the failure %q and a finding: %s", name, c.missing, got)
				}
				continue
			}
			got.requireQuiet(t)
		}
	})
}
