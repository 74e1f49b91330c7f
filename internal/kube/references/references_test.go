package references_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func manifest(t *testing.T, apiVersion, kind, rest string) *unstructured.Unstructured {
	t.Helper()
	tree, err := values.Decode(fmt.Appendf(nil, "{apiVersion: %s, kind: %s, metadata: {name: shop}, %s}", apiVersion, kind, rest))
	if err != nil {
		t.Fatal(err)
	}
	return &unstructured.Unstructured{Object: tree}
}

func TestNeeds(t *testing.T) {
	for _, c := range []struct{ apiVersion, kind, rest, want string }{
		{
			"batch/v1", "CronJob", "spec: {jobTemplate: {spec: {template: {spec: {initContainers: [{env: [{valueFrom: {secretKeyRef: {name: db, key: user}}}]}]}}}}}",
			"Secret team/db user at spec.jobTemplate.spec.template.spec.initContainers[0].env[0].valueFrom.secretKeyRef.name",
		},
		{"v1", "Pod", "spec: {priorityClassName: high}", "PriorityClass high at spec.priorityClassName"},
		{"v1", "Pod", "spec: {volumes: [{configMap: {name: a, optional: true, items: [{key: b}, {key: c}]}}]}", "ConfigMap team/a b c optional at spec.volumes[0].configMap.name"},
		{"gateway.networking.k8s.io/v1", "GRPCRoute", "spec: {rules: [{backendRefs: [{name: a, namespace: b, port: 80}]}]}", "Service b/a 80 at spec.rules[0].backendRefs[0].name"},
		{"cert-manager.io/v1", "Certificate", "spec: {issuerRef: {kind: ClusterIssuer, name: a}}", "ClusterIssuer a at spec.issuerRef.name"},
		{"example.com/v1", "Ingress", "spec: {ingressClassName: a}", ""},
		{"v1", "Pod", "spec: {volumes: 3, containers: [null, {envFrom: x}]}", ""},
	} {
		var got []string
		for _, n := range references.NewTable().Needs(manifest(t, c.apiVersion, c.kind, c.rest), "team") {
			got = append(got, n.String())
			for _, key := range append(n.Keys, n.Port) {
				got = append(got, key.Value)
			}
			if n.Optional {
				got = append(got, "optional")
			}
			got = append(got, "at", n.Path.String())
		}
		if text := strings.Join(strings.Fields(strings.Join(got, " ")), " "); text != c.want {
			t.Errorf("%s: got %q, want %q", c.rest, text, c.want)
		}
	}
}

func TestProviders(t *testing.T) {
	const external = "external-secrets.io/v1"
	table := references.NewTable(references.Provider{From: "Queue.example.com", Kind: "Secret", Name: "{spec.users[].name}-login", Keys: []string{"url"}})
	for _, c := range []struct {
		apiVersion, kind, rest, wanted string
		found                          bool
		keys                           []string
	}{
		{"v1", "Secret", "data: {a: x}, stringData: {b: x}", "Secret team shop", true, []string{"a", "b"}},
		{"v1", "Secret", "data: {}", "Secret team shop", true, nil},
		{"v1", "Secret", "data: {}", "Secret other shop", false, nil},
		{"v1", "Secret", "data: {}", "ServiceAccount other default", true, nil},
		{external, "ExternalSecret", "spec: {data: [{secretKey: a}]}", "Secret team shop", true, []string{"a"}},
		{external, "ExternalSecret", "spec: {data: [{secretKey: a}], dataFrom: [{}]}", "Secret team shop", true, nil},
		{external, "ExternalSecret", "spec: {target: {name: x, template: {data: {b: c}}}, dataFrom: [{}]}", "Secret team x", true, []string{"b"}},
		{external, "ExternalSecret", "spec: {target: {name: x}}", "Secret team shop", false, nil},
		{external, "ExternalSecret", "spec: {target: {name: 'x-${APP}'}}", "Secret team x-1", true, nil},
		{
			"cert-manager.io/v1", "Certificate", "spec: {secretName: x, secretTemplate: {annotations: {kubed.appscode.com/sync: ''}}}",
			"Secret other x", true, []string{"tls.crt", "tls.key", "ca.crt"},
		},
		{"kyverno.io/v1", "Policy", "spec: {rules: [{generate: {name: 'job-{{ request.name }}'}}]}", "Secret other job-1", true, nil},
		{"kyverno.io/v1", "Policy", "spec: {rules: [{generate: {name: 'job-{{ request.name }}'}}]}", "Secret other login", false, nil},
		{"apps/v1", "StatefulSet", "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}", "PersistentVolumeClaim team data-shop-0", true, nil},
		{"acid.zalan.do/v1", "postgresql", "spec: {}", "Secret team app.shop.credentials.postgresql.acid.zalan.do", true, nil},
		{"helm.toolkit.fluxcd.io/v2", "HelmRelease", "spec: {targetNamespace: x, install: {createNamespace: true}}", "Namespace  x", true, nil},
		{"helm.toolkit.fluxcd.io/v2", "HelmRelease", "spec: {targetNamespace: x, install: {createNamespace: false}}", "Namespace  x", false, nil},
		{"example.com/v1", "Queue", "spec: {users: [{name: a}, {name: b}]}", "Secret team b-login", true, []string{"url"}},
	} {
		index, parts := table.NewIndex(), strings.Split(c.wanted, " ")
		index.Add(manifest(t, c.apiVersion, c.kind, c.rest), "team")
		got := index.Find(object.ID{GroupKind: schema.ParseGroupKind(parts[0]), Namespace: parts[1], Name: parts[2]})
		if (len(got) > 0) != c.found || (c.found && !slices.Equal(got[0].Keys, c.keys)) {
			t.Errorf("%s with %s, looking for %s: got %v", c.kind, c.rest, c.wanted, got)
		}
	}
}
