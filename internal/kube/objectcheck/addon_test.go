package objectcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// The cluster may run another release of an add-on than the one whose schema is bundled.
// So a problem is an error only if no release is likely to accept the resource.
func TestAddOnResourcesAreCheckedLenientlyAgainstBundledSchemas(t *testing.T) {
	schemaOf := openBundledSchemas(t)

	type resourceType struct{ apiVersion, kind string }
	var (
		route          = resourceType{"gateway.networking.k8s.io/v1", "HTTPRoute"}
		certificate    = resourceType{"cert-manager.io/v1", "Certificate"}
		monitor        = resourceType{"monitoring.coreos.com/v1", "ServiceMonitor"}
		rule           = resourceType{"monitoring.coreos.com/v1", "PrometheusRule"}
		externalSecret = resourceType{"external-secrets.io/v1", "ExternalSecret"}
		store          = resourceType{"external-secrets.io/v1", "SecretStore"}
	)

	tests := []struct {
		name     string
		resource resourceType
		spec     string
		want     string // The start of the only problem, or empty for none.
	}{
		{
			name:     "accepts a valid route",
			resource: route,
			spec:     "hostnames: [a.example.com], rules: [{backendRefs: [{name: a, port: 80}]}]",
		},
		{
			name:     "accepts an experimental field",
			resource: route,
			spec:     "rules: [{retry: {attempts: 2}}]",
		},
		{
			name:     "refuses a misspelled field",
			resource: route,
			spec:     "hostname: [a.example.com]",
			want:     "error spec.hostname is not a field",
		},
		{
			name:     "warns of a field that is merely similar to another",
			resource: monitor,
			spec:     "selector: {}, endpoints: [], scrapeCustomHistograms: true",
			want:     "warning spec.scrapeCustomHistograms",
		},
		{
			name:     "warns of an unknown field",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {name: a}, novelty: 1",
			want:     "warning spec.novelty",
		},
		{
			name:     "refuses a field of metadata in the spec",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {name: a}, namespace: a",
			want:     "error spec.namespace",
		},
		{
			name:     "refuses a wrong type",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {name: a}, dnsNames: a.example.com",
			want:     "error spec.dnsNames must be a list",
		},
		{
			name:     "refuses an enum value in the wrong case",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {name: a}, privateKey: {algorithm: rsa}",
			want:     "error spec.privateKey.algorithm must be one of",
		},
		{
			name:     "warns of an unknown enum value",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {name: a}, privateKey: {algorithm: ML-DSA}",
			want:     "warning spec.privateKey.algorithm must be one of",
		},
		{
			name:     "refuses a missing required field",
			resource: certificate,
			spec:     "secretName: a",
			want:     "error spec.issuerRef is required",
		},
		{
			name:     "warns of a missing nested field",
			resource: certificate,
			spec:     "secretName: a, issuerRef: {}",
			want:     "warning spec.issuerRef.name is required",
		},
		{
			name:     "warns of a missing field that used to be optional",
			resource: monitor,
			spec:     "selector: {}",
			want:     "warning spec.endpoints is required",
		},
		{
			name:     "warns of a value that breaks a pattern",
			resource: monitor,
			spec:     "selector: {}, endpoints: [{interval: 30 s}]",
			want:     "warning spec.endpoints[0].interval must match",
		},
		{
			name:     "warns of a value that breaks a CEL rule",
			resource: route,
			spec:     "rules: [{backendRefs: [{name: a}]}]",
			want:     "warning spec.rules[0].backendRefs[0] Must have port",
		},
		{
			name:     "warns of a numeric label that a webhook may patch",
			resource: rule,
			spec:     "groups: [{name: a, rules: [{expr: up, labels: {level: 1}}]}]",
			want:     "warning spec.groups[0].rules[0].labels.level",
		},
		{
			name:     "warns of a misspelled field in an alpha version",
			resource: resourceType{apiVersion: "monitoring.coreos.com/v1alpha1", kind: "ScrapeConfig"},
			spec:     "NomadSDConfigs: []",
			want:     "warning spec.NomadSDConfigs",
		},
		{
			name:     "refuses a wrong type in a withdrawn version",
			resource: resourceType{apiVersion: "external-secrets.io/v1beta1", kind: "ExternalSecret"},
			spec:     "data: {}",
			want:     "error spec.data must be a list",
		},
		{
			name:     "accepts a field of a later release",
			resource: externalSecret,
			spec:     "data: [{secretKey: a, remoteRef: {key: a, nullBytePolicy: Ignore}}]",
		},
		{
			name:     "accepts an unknown provider",
			resource: store,
			spec:     "provider: {novelty: {}}",
		},
		{
			name:     "warns of a store without a provider",
			resource: store,
			spec:     "provider: {}",
			want:     "warning spec.provider",
		},
		{
			name:     "warns of a misplaced field",
			resource: externalSecret,
			spec:     "creationPolicy: Owner",
			want:     "warning spec.creationPolicy",
		},
		{
			name:     "refuses a misspelled field although the schema is old",
			resource: externalSecret,
			spec:     "refreshIntervl: 1h",
			want:     "error spec.refreshIntervl",
		},
		{
			name:     "accepts a type that a later release allows",
			resource: store,
			spec:     "provider: {fake: {data: []}}, refreshInterval: 1h",
		},
		{
			name:     "warns of an interval that is no duration",
			resource: store,
			spec:     "provider: {fake: {data: []}}, refreshInterval: often",
			want:     "warning spec.refreshInterval",
		},
		{
			name:     "accepts a later field of a known provider",
			resource: store,
			spec:     "provider: {secretserver: {serverURL: a, token: {value: a}}}",
		},
		{
			name:     "accepts a later field that resembles an old one",
			resource: resourceType{apiVersion: "external-secrets.io/v1alpha1", kind: "PushSecret"},
			spec:     "secretStoreRefs: [{name: a}], selector: {secret: {name: a}}, dataTo: []",
		},
		{
			name:     "accepts a later enum value",
			resource: externalSecret,
			spec:     "target: {creationPolicy: CreateOrMerge}",
		},
		{
			name:     "accepts a number within later bounds",
			resource: route,
			spec:     "rules: [{retry: {attempts: 0}}]",
		},
		{
			name:     "accepts a later field of a route",
			resource: route,
			spec:     "rules: [{sessionPersistence: {cookie: {}}}]",
		},
		{
			name:     "accepts a later field of a monitor",
			resource: monitor,
			spec:     "selector: {}, endpoints: [], extraScrapeMetrics: true",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := parse(t, manifest(tt.resource.apiVersion, tt.resource.kind, "spec: {"+tt.spec+"}"))

			problems := objectcheck.CheckCustom(t.Context(), object, schemaOf(t, object), target{})

			expectProblem(t, problems, tt.want)
		})
	}
}
