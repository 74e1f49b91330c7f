package operator_test

import (
	"cmp"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/v2/loader"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// appliedKinds are those that a switch of GitLab's charts can render, and that the operator applies.
const appliedKinds = `ConfigMap PersistentVolumeClaim Secret Service ServiceAccount
	DaemonSet.apps Deployment.apps StatefulSet.apps CronJob.batch Job.batch PodDisruptionBudget.policy
	HorizontalPodAutoscaler.autoscaling ScaledObject.keda.sh VerticalPodAutoscaler.autoscaling.k8s.io
	Ingress.networking.k8s.io NetworkPolicy.networking.k8s.io CiliumNetworkPolicy.cilium.io
	IngressRouteTCP.traefik.io IngressRouteTCP.traefik.containo.us
	Certificate.cert-manager.io Issuer.cert-manager.io Application.app.k8s.io GitLabSecrets.apps.gitlab.com
	PodMonitor.monitoring.coreos.com PrometheusRule.monitoring.coreos.com ServiceMonitor.monitoring.coreos.com
	Gateway.gateway.networking.k8s.io GatewayClass.gateway.networking.k8s.io BackendTLSPolicy.gateway.networking.k8s.io
	GRPCRoute.gateway.networking.k8s.io HTTPRoute.gateway.networking.k8s.io TCPRoute.gateway.networking.k8s.io
	BackendTrafficPolicy.gateway.envoyproxy.io ClientTrafficPolicy.gateway.envoyproxy.io EnvoyProxy.gateway.envoyproxy.io
	EnvoyPatchPolicy.gateway.envoyproxy.io SecurityPolicy.gateway.envoyproxy.io`

// The other kinds in the charts, by the reason why the role has no right to them.
const (
	neverApplied  = "Role RoleBinding ClusterRole ClusterRoleBinding CustomResourceDefinition List"
	clusterScoped = `IngressClass Namespace PodSecurityPolicy MutatingWebhookConfiguration ValidatingWebhookConfiguration
		ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding`
	ofTestHooks      = "Pod"
	ofBundledTraefik = "IngressRoute TLSOption"
	// Only the exporters of the bundled Prometheus have these, and they can point at any address in the cluster.
	beyondTheNamespace = "Endpoints ScrapeConfig"
)

func TestTheRoleCoversTheKindsThatAreApplied(t *testing.T) {
	rights := granted(t, "manager.yaml")
	maps.Copy(rights, granted(t, "gitlab.yaml"))
	irregular := map[string]string{"Gateway": "gateways", "GitLabSecrets": "gitlabsecrets"}
	for name := range strings.FieldsSeq(appliedKinds) {
		kind := schema.ParseGroupKind(name)
		plural, _ := apimeta.UnsafeGuessKindToResource(kind.WithVersion("v1"))
		resource := path.Join(kind.Group, cmp.Or(irregular[kind.Kind], plural.Resource))
		for verb := range strings.FieldsSeq(rendered) {
			if !slices.Contains(strings.Fields(rights[resource]), verb) {
				t.Errorf("the manager may not %s %s", verb, resource)
			}
		}
	}
}

// The templates are searched and not rendered, so that no switch is forgotten.
func TestThePublishedChartsHaveNoOtherKind(t *testing.T) {
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS names a folder with GitLab's charts")
	}
	known := map[string]bool{}
	for _, list := range []string{appliedKinds, neverApplied, clusterScoped, ofTestHooks, ofBundledTraefik, beyondTheNamespace} {
		for name := range strings.FieldsSeq(list) {
			known[schema.ParseGroupKind(name).Kind] = true
		}
	}
	archives, _ := filepath.Glob(filepath.Join(folder, "gitlab-*.tgz"))
	if len(archives) == 0 {
		t.Fatalf("%s has no chart", folder)
	}
	kindLine := regexp.MustCompile(`(?m)^kind: *"?(\w+)`)
	for _, archive := range archives {
		loaded, err := loader.Load(archive)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range loaded.Raw {
			for _, match := range kindLine.FindAllSubmatch(file.Data, -1) {
				if strings.Contains(file.Name, "templates/") && !known[string(match[1])] {
					t.Errorf("%s: %s can render a %s", filepath.Base(archive), file.Name, match[1])
				}
			}
		}
	}
}
