package boundary_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/boundary"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var acme = object.ReleaseKey{Name: "acme", Namespace: "prod", Kind: "gitlabcore"}

func TestCheck(t *testing.T) {
	const (
		envoy      = "apiVersion: gateway.envoyproxy.io/v1alpha1\nmetadata: {name: x}\n"
		monitoring = "apiVersion: monitoring.coreos.com/v1\nmetadata: {name: x}\n"
		traefik    = "apiVersion: traefik.io/v1alpha1\nkind: IngressRouteTCP\nmetadata: {name: x}\n"
		keda       = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: x}\n"
		class      = "apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\n"
	)
	tests := map[string]struct {
		manifest string
		cluster  bool
		// want is the field at fault; empty for an object that may be applied.
		want string
	}{
		"an object without a namespace":            {manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: x}}"},
		"an object of the own namespace":           {manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: x, namespace: prod}}"},
		"an object of another namespace":           {manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: x, namespace: kube-system}}", want: "metadata.namespace"},
		"a cluster-scoped object":                  {manifest: "{apiVersion: v1, kind: Namespace, metadata: {name: x}}", cluster: true, want: "kind"},
		"the operator's own webhooks":              {manifest: "{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: portcullis}}", cluster: true, want: "kind"},
		"a GitLabSecrets":                          {manifest: "{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabSecrets, metadata: {name: x}}"},
		"another resource of the operator":         {manifest: "{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: x}}", want: "kind"},
		"a resource of a Harbor registry":          {manifest: "{apiVersion: harbor.harbor-operator.io/v1alpha1, kind: Project, metadata: {name: x}}", want: "kind"},
		"the GatewayClass of the release":          {manifest: class + "metadata: {name: prod.acme, namespace: prod}\nspec: {parametersRef: {namespace: prod}}", cluster: true},
		"a GatewayClass of another name":           {manifest: class + "metadata: {name: shared}", cluster: true, want: "metadata.name"},
		"a GatewayClass the cluster does not know": {manifest: class + "metadata: {name: shared}", want: "metadata.name"},
		"a GatewayClass with parameters elsewhere": {manifest: class + "metadata: {name: prod.acme}\nspec: {parametersRef: {namespace: infra}}", cluster: true, want: "spec.parametersRef.namespace"},

		"KEDA with credentials of the namespace": {manifest: keda + "spec: {triggers: [{authenticationRef: {name: redis}}]}"},
		"Traefik to an own Service":              {manifest: traefik + "spec: {routes: [{services: [{name: ssh}]}]}"},
		"Traefik to another namespace":           {manifest: traefik + "spec: {routes: [{services: [{name: db, namespace: other}]}]}", want: "spec.routes[0].services[0]"},
		"an Application that adopts":             {manifest: "{apiVersion: app.k8s.io/v1beta1, kind: Application, metadata: {name: x}, spec: {addOwnerRef: true}}", want: "spec.addOwnerRef"},
		"KEDA with those of the cluster":         {manifest: keda + "spec: {triggers: [{type: cpu}, {authenticationRef: {kind: ClusterTriggerAuthentication}}]}", want: "spec.triggers[1].authenticationRef.kind"},

		"the EnvoyProxy a GitLab chart renders": {manifest: envoy + `
kind: EnvoyProxy
spec: {provider: {type: Kubernetes, kubernetes: {envoyService: {type: LoadBalancer}, envoyDeployment: {
  container: {image: "docker.io/envoyproxy/envoy:distroless-v1.39.6"}, pod: {annotations: {gitlab.com/prometheus_scrape: "true"}}}}}}`},
		"an EnvoyProxy with an image":      {manifest: envoy + "kind: EnvoyProxy\nspec: {provider: {kubernetes: {envoyDeployment: {container: {image: evil.example.com/envoyproxy/envoy:1}}}}}", want: "spec.provider.kubernetes.envoyDeployment.container.image"},
		"an EnvoyProxy with a patch":       {manifest: envoy + "kind: EnvoyProxy\nspec: {provider: {kubernetes: {envoyDaemonSet: {patch: {value: {}}}}}}", want: "spec.provider.kubernetes.envoyDaemonSet.patch"},
		"an EnvoyProxy with a volume":      {manifest: envoy + "kind: EnvoyProxy\nspec: {provider: {kubernetes: {envoyDeployment: {pod: {volumes: []}}}}}", want: "spec.provider.kubernetes.envoyDeployment.pod.volumes"},
		"an EnvoyProxy with an annotation": {manifest: envoy + "kind: EnvoyProxy\nspec: {provider: {kubernetes: {envoyDeployment: {pod: {annotations: {inject: x}}}}}}", want: "spec.provider.kubernetes.envoyDeployment.pod.annotations"},
		"an EnvoyProxy with a bootstrap":   {manifest: envoy + "kind: EnvoyProxy\nspec: {bootstrap: {value: x}}", want: "spec.bootstrap"},
		"the EnvoyPatchPolicy a GitLab chart renders": {manifest: envoy + `
kind: EnvoyPatchPolicy
spec: {jsonPatches: [{operation: {op: add, path: /filter_chains/0/filters/0/typed_config/path_with_escaped_slashes_action, value: KEEP_UNCHANGED}}]}`},
		"an EnvoyPatchPolicy that serves a file": {manifest: envoy + "kind: EnvoyPatchPolicy\nspec: {jsonPatches: [{operation: {path: /x/direct_response/body/filename, value: /certs/tls.key}}]}", want: "spec.jsonPatches[0]"},
		"an EnvoyPatchPolicy with a structure":   {manifest: envoy + "kind: EnvoyPatchPolicy\nspec: {jsonPatches: [{operation: {path: /path_with_escaped_slashes_action, value: {a: b}}}]}", want: "spec.jsonPatches[0]"},
		"an EnvoyExtensionPolicy":                {manifest: envoy + "kind: EnvoyExtensionPolicy", want: "kind"},

		"a ServiceMonitor of the own namespace":   {manifest: monitoring + "kind: ServiceMonitor\nspec: {namespaceSelector: {matchNames: [prod]}, endpoints: [{port: metrics}]}"},
		"a PodMonitor of all namespaces":          {manifest: monitoring + "kind: PodMonitor\nspec: {namespaceSelector: {any: true}}", want: "spec.namespaceSelector"},
		"a ServiceMonitor of another namespace":   {manifest: monitoring + "kind: ServiceMonitor\nspec: {namespaceSelector: {matchNames: [prod, infra]}}", want: "spec.namespaceSelector"},
		"a ServiceMonitor that sends a token":     {manifest: monitoring + "kind: ServiceMonitor\nspec: {endpoints: [{port: a}, {bearerTokenFile: /token}]}", want: "spec.endpoints[1].bearerTokenFile"},
		"a ServiceMonitor that reads a key":       {manifest: monitoring + "kind: ServiceMonitor\nspec: {endpoints: [{tlsConfig: {keyFile: /key}}]}", want: "spec.endpoints[0].tlsConfig.keyFile"},
		"an Ingress with everyday annotations":    {manifest: "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: x, annotations: {nginx.ingress.kubernetes.io/proxy-body-size: 512m}}}"},
		"an Ingress with a snippet of any prefix": {manifest: "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: x, annotations: {ours.example.com/server-snippet: x}}}", want: "metadata.annotations"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := boundary.Check(acme, testfile.Object(t, test.manifest), !test.cluster)
			switch {
			case got == nil && test.want != "":
				t.Errorf("it may be applied, want a refusal of %s", test.want)
			case got != nil && got.Field != test.want:
				t.Errorf("refused at %s: %s; want %q", got.Field, got.Text, test.want)
			case got != nil && got.Text == "":
				t.Error("the refusal says nothing")
			}
		})
	}
}
