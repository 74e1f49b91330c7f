package references_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestNeedsListsTheObjectsThatAManifestRefersTo(t *testing.T) {
	tests := []struct {
		name       string
		apiVersion string
		kind       string
		body       string
		want       string // As describeNeeds prints it.
	}{
		{
			name:       "finds a Secret key in an init container of a CronJob",
			apiVersion: "batch/v1",
			kind:       "CronJob",
			body: "spec: {jobTemplate: {spec: {template: " +
				"{spec: {initContainers: [{env: [{valueFrom: {secretKeyRef: {name: db, key: user}}}]}]}}}}}",
			want: "Secret team/db user at " +
				"spec.jobTemplate.spec.template.spec.initContainers[0].env[0].valueFrom.secretKeyRef.name",
		},
		{
			name:       "gives a cluster-scoped object no namespace",
			apiVersion: "v1",
			kind:       "Pod",
			body:       "spec: {priorityClassName: high}",
			want:       "PriorityClass high at spec.priorityClassName",
		},
		{
			name:       "finds the keys of an optional ConfigMap",
			apiVersion: "v1",
			kind:       "Pod",
			body:       "spec: {volumes: [{configMap: {name: a, optional: true, items: [{key: b}, {key: c}]}}]}",
			want:       "ConfigMap team/a b c optional at spec.volumes[0].configMap.name",
		},
		{
			name:       "finds the port of a Service in another namespace",
			apiVersion: "gateway.networking.k8s.io/v1",
			kind:       "GRPCRoute",
			body:       "spec: {rules: [{backendRefs: [{name: a, namespace: b, port: 80}]}]}",
			want:       "Service b/a 80 at spec.rules[0].backendRefs[0].name",
		},
		{
			name:       "takes the kind from the reference",
			apiVersion: "cert-manager.io/v1",
			kind:       "Certificate",
			body:       "spec: {issuerRef: {kind: ClusterIssuer, name: a}}",
			want:       "ClusterIssuer a at spec.issuerRef.name",
		},
		{
			name:       "ignores a custom resource with the name of a built-in kind",
			apiVersion: "example.com/v1",
			kind:       "Ingress",
			body:       "spec: {ingressClassName: a}",
		},
		{
			name:       "ignores fields of the wrong type",
			apiVersion: "v1",
			kind:       "Pod",
			body:       "spec: {volumes: 3, containers: [null, {envFrom: x}]}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := describeNeeds(manifest(t, tt.apiVersion, tt.kind, tt.body)); got != tt.want {
				t.Errorf("needs = %q, want %q", got, tt.want)
			}
		})
	}
}

// Each manifest is named "shop" and is in the namespace "team".
func TestIndexFindsTheObjectsThatAManifestProvides(t *testing.T) {
	table := references.NewTable(references.Provider{
		From: "Queue.example.com",
		Kind: "Secret",
		Name: "{spec.users[].name}-login",
		Keys: []string{"url"},
	})

	tests := []struct {
		name       string
		apiVersion string
		kind       string
		body       string
		lookFor    object.ID
		wantFound  bool
		wantKeys   []string // Empty if the keys are not known.
	}{
		{
			name:       "a Secret provides the keys of data and stringData",
			apiVersion: "v1",
			kind:       "Secret",
			body:       "data: {a: x}, stringData: {b: x}",
			lookFor:    references.IDOfKind("Secret", "team", "shop"),
			wantFound:  true,
			wantKeys:   []string{"a", "b"},
		},
		{
			name:       "an empty Secret has unknown keys",
			apiVersion: "v1",
			kind:       "Secret",
			body:       "data: {}",
			lookFor:    references.IDOfKind("Secret", "team", "shop"),
			wantFound:  true,
		},
		{
			name:       "a Secret is not found in another namespace",
			apiVersion: "v1",
			kind:       "Secret",
			body:       "data: {}",
			lookFor:    references.IDOfKind("Secret", "other", "shop"),
		},
		{
			name:       "every namespace has the default ServiceAccount",
			apiVersion: "v1",
			kind:       "Secret",
			body:       "data: {}",
			lookFor:    references.IDOfKind("ServiceAccount", "other", "default"),
			wantFound:  true,
		},
		{
			name:       "an ExternalSecret provides the keys that it lists",
			apiVersion: "external-secrets.io/v1",
			kind:       "ExternalSecret",
			body:       "spec: {data: [{secretKey: a}]}",
			lookFor:    references.IDOfKind("Secret", "team", "shop"),
			wantFound:  true,
			wantKeys:   []string{"a"},
		},
		{
			name:       "dataFrom makes the keys unknown",
			apiVersion: "external-secrets.io/v1",
			kind:       "ExternalSecret",
			body:       "spec: {data: [{secretKey: a}], dataFrom: [{}]}",
			lookFor:    references.IDOfKind("Secret", "team", "shop"),
			wantFound:  true,
		},
		{
			name:       "the template of the target decides the keys",
			apiVersion: "external-secrets.io/v1",
			kind:       "ExternalSecret",
			body:       "spec: {target: {name: x, template: {data: {b: c}}}, dataFrom: [{}]}",
			lookFor:    references.IDOfKind("Secret", "team", "x"),
			wantFound:  true,
			wantKeys:   []string{"b"},
		},
		{
			name:       "the name of the target replaces the ExternalSecret's own",
			apiVersion: "external-secrets.io/v1",
			kind:       "ExternalSecret",
			body:       "spec: {target: {name: x}}",
			lookFor:    references.IDOfKind("Secret", "team", "shop"),
		},
		{
			name:       "a variable in a name matches any text",
			apiVersion: "external-secrets.io/v1",
			kind:       "ExternalSecret",
			body:       "spec: {target: {name: 'x-${APP}'}}",
			lookFor:    references.IDOfKind("Secret", "team", "x-1"),
			wantFound:  true,
		},
		{
			name:       "a replicated Certificate provides its Secret in other namespaces",
			apiVersion: "cert-manager.io/v1",
			kind:       "Certificate",
			body:       "spec: {secretName: x, secretTemplate: {annotations: {kubed.appscode.com/sync: ''}}}",
			lookFor:    references.IDOfKind("Secret", "other", "x"),
			wantFound:  true,
			wantKeys:   []string{"tls.crt", "tls.key", "ca.crt"},
		},
		{
			name:       "a Kyverno policy provides a name that matches its template",
			apiVersion: "kyverno.io/v1",
			kind:       "Policy",
			body:       "spec: {rules: [{generate: {name: 'job-{{ request.name }}'}}]}",
			lookFor:    references.IDOfKind("Secret", "other", "job-1"),
			wantFound:  true,
		},
		{
			name:       "a Kyverno policy provides no other name",
			apiVersion: "kyverno.io/v1",
			kind:       "Policy",
			body:       "spec: {rules: [{generate: {name: 'job-{{ request.name }}'}}]}",
			lookFor:    references.IDOfKind("Secret", "other", "login"),
		},
		{
			name:       "a StatefulSet provides its claims",
			apiVersion: "apps/v1",
			kind:       "StatefulSet",
			body:       "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}",
			lookFor:    references.IDOfKind("PersistentVolumeClaim", "team", "data-shop-0"),
			wantFound:  true,
		},
		{
			name:       "a Zalando database provides credentials",
			apiVersion: "acid.zalan.do/v1",
			kind:       "postgresql",
			body:       "spec: {}",
			lookFor:    references.IDOfKind("Secret", "team", "app.shop.credentials.postgresql.acid.zalan.do"),
			wantFound:  true,
		},
		{
			name:       "a HelmRelease with createNamespace provides its Namespace",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "HelmRelease",
			body:       "spec: {targetNamespace: x, install: {createNamespace: true}}",
			lookFor:    references.IDOfKind("Namespace", "", "x"),
			wantFound:  true,
		},
		{
			name:       "a HelmRelease without createNamespace provides no Namespace",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "HelmRelease",
			body:       "spec: {targetNamespace: x, install: {createNamespace: false}}",
			lookFor:    references.IDOfKind("Namespace", "", "x"),
		},
		{
			name:       "a configured provider gives a Secret for each list item",
			apiVersion: "example.com/v1",
			kind:       "Queue",
			body:       "spec: {users: [{name: a}, {name: b}]}",
			lookFor:    references.IDOfKind("Secret", "team", "b-login"),
			wantFound:  true,
			wantKeys:   []string{"url"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			index := table.NewIndex()
			index.Add(manifest(t, tt.apiVersion, tt.kind, tt.body), "team")

			providers := index.Find(tt.lookFor)

			if found := len(providers) > 0; found != tt.wantFound {
				t.Fatalf("found %v = %t, want %t", tt.lookFor, found, tt.wantFound)
			}
			if tt.wantFound && !slices.Equal(providers[0].Keys, tt.wantKeys) {
				t.Errorf("keys = %q, want %q", providers[0].Keys, tt.wantKeys)
			}
		})
	}
}

// describeNeeds prints "OBJECT [KEYS] [PORT] [optional] at PATH" for each need of a resource in the namespace "team".
func describeNeeds(resource *unstructured.Unstructured) string {
	var words []string
	for _, need := range references.NewTable().Needs(resource, "team") {
		words = append(words, need.String())
		for _, key := range append(need.Keys, need.Port) {
			if key.Value != "" {
				words = append(words, key.Value)
			}
		}
		if need.Optional {
			words = append(words, "optional")
		}
		words = append(words, "at", need.Path.String())
	}

	return strings.Join(words, " ")
}

// manifest returns an object named "shop". The body is a YAML flow mapping without its braces.
func manifest(t *testing.T, apiVersion, kind, body string) *unstructured.Unstructured {
	t.Helper()

	text := fmt.Appendf(nil, "{apiVersion: %s, kind: %s, metadata: {name: shop}, %s}", apiVersion, kind, body)
	tree, err := values.Decode(text)
	if err != nil {
		t.Fatal(err)
	}
	return &unstructured.Unstructured{Object: tree}
}
