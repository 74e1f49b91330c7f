package objectcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestSchemasOfAddOns(t *testing.T) {
	bundle, err := gitopscrds.Open()
	if err != nil {
		t.Fatal(err)
	}
	of := func(apiVersion, kind string) func(string) string {
		return func(spec string) string { return manifest(apiVersion, kind, "spec: {"+spec+"}") }
	}
	route, certificate := of("gateway.networking.k8s.io/v1", "HTTPRoute"), of("cert-manager.io/v1", "Certificate")
	monitor, rule := of("monitoring.coreos.com/v1", "ServiceMonitor"), of("monitoring.coreos.com/v1", "PrometheusRule")
	secret, store := of("external-secrets.io/v1", "ExternalSecret"), of("external-secrets.io/v1", "SecretStore")
	const issued, selected = "secretName: a, issuerRef: {name: a}, ", "selector: {}, endpoints: [], "
	for name, tc := range map[string]struct{ object, want string }{
		"valid":                        {route("hostnames: [a.example.com], rules: [{backendRefs: [{name: a, port: 80}]}]"), ""},
		"an experimental field":        {route("rules: [{retry: {attempts: 2}}]"), ""},
		"a slip":                       {route("hostname: [a.example.com]"), "error spec.hostname is not a field"},
		"a similar field":              {monitor(selected + "scrapeCustomHistograms: true"), "warning spec.scrapeCustomHistograms"},
		"another field":                {certificate(issued + "novelty: 1"), "warning spec.novelty"},
		"metadata in spec":             {certificate(issued + "namespace: a"), "error spec.namespace"},
		"a type":                       {certificate(issued + "dnsNames: a.example.com"), "error spec.dnsNames must be a list"},
		"the case of an enum":          {certificate(issued + "privateKey: {algorithm: rsa}"), "error spec.privateKey.algorithm must be one of"},
		"another value of an enum":     {certificate(issued + "privateKey: {algorithm: ML-DSA}"), "warning spec.privateKey.algorithm must be one of"},
		"a required field":             {certificate("secretName: a"), "error spec.issuerRef is required"},
		"a nested required field":      {certificate("secretName: a, issuerRef: {}"), "warning spec.issuerRef.name is required"},
		"a field that was optional":    {monitor("selector: {}"), "warning spec.endpoints is required"},
		"a pattern":                    {monitor("selector: {}, endpoints: [{interval: 30 s}]"), "warning spec.endpoints[0].interval must match"},
		"a rule":                       {route("rules: [{backendRefs: [{name: a}]}]"), "warning spec.rules[0].backendRefs[0] Must have port"},
		"a label that is patched":      {rule("groups: [{name: a, rules: [{expr: up, labels: {level: 1}}]}]"), "warning spec.groups[0].rules[0].labels.level"},
		"an alpha version":             {of("monitoring.coreos.com/v1alpha1", "ScrapeConfig")("NomadSDConfigs: []"), "warning spec.NomadSDConfigs"},
		"a version that is withdrawn":  {of("external-secrets.io/v1beta1", "ExternalSecret")("data: {}"), "error spec.data must be a list"},
		"a field of a later release":   {secret("data: [{secretKey: a, remoteRef: {key: a, nullBytePolicy: Ignore}}]"), ""},
		"a later provider":             {of("external-secrets.io/v1", "SecretStore")("provider: {novelty: {}}"), ""},
		"no provider":                  {of("external-secrets.io/v1", "SecretStore")("provider: {}"), "warning spec.provider"},
		"a misplaced field":            {secret("creationPolicy: Owner"), "warning spec.creationPolicy"},
		"a slip in an old schema":      {secret("refreshIntervl: 1h"), "error spec.refreshIntervl"},
		"a type that was widened":      {store("provider: {fake: {data: []}}, refreshInterval: 1h"), ""},
		"no duration":                  {store("provider: {fake: {data: []}}, refreshInterval: often"), "warning spec.refreshInterval"},
		"a later field of an old name": {store("provider: {secretserver: {serverURL: a, token: {value: a}}}"), ""},
		"a later field like an old one": {
			of("external-secrets.io/v1alpha1", "PushSecret")("secretStoreRefs: [{name: a}], selector: {secret: {name: a}}, dataTo: []"), "",
		},
		"a later value":              {secret("target: {creationPolicy: CreateOrMerge}"), ""},
		"a later bound":              {route("rules: [{retry: {attempts: 0}}]"), ""},
		"a later field of a route":   {route("rules: [{sessionPersistence: {cookie: {}}}]"), ""},
		"a later field of a monitor": {monitor(selected + "extraScrapeMetrics: true"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			u := parse(t, tc.object)
			crd, err := bundle.Lookup(u.GroupVersionKind().GroupKind())
			if err != nil || crd == nil {
				t.Fatalf("no schema: %v", err)
			}
			expect(t, objectcheck.CheckCustom(t.Context(), u, objectcheck.Schema{CRDs: []*definition.CRD{crd}, Bundled: true}, target{}), tc.want)
		})
	}
}

func TestAMisspelledFieldOfABundledKind(t *testing.T) {
	bundle, err := gitopscrds.Open()
	if err != nil {
		t.Fatal(err)
	}
	u := parse(t, manifest("argoproj.io/v1alpha1", "Application", "spec: {project: a, destination: {}, source: {repoURL: a, targetRevisions: b}}"))
	crd, err := bundle.Lookup(u.GroupVersionKind().GroupKind())
	if err != nil {
		t.Fatal(err)
	}
	schema := objectcheck.Schema{CRDs: []*definition.CRD{crd}, Bundled: true}
	expect(t, objectcheck.CheckCustom(t.Context(), u, schema, target{Method: deploy.MethodServerSide}), "error spec.source.targetRevisions")
	expect(t, objectcheck.CheckCustom(t.Context(), u, schema, target{Method: deploy.MethodClientSide}), "warning spec.source.targetRevisions")
}
