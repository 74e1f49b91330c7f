package operator_test

import (
	"cmp"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/v2/loader"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/test/additions"
)

// appliedKinds has, by API group, the kinds that GitLab's charts can render and that the operator applies.
var appliedKinds = map[string][]string{
	"":                   {"ConfigMap", "PersistentVolumeClaim", "Secret", "Service", "ServiceAccount"},
	"app.k8s.io":         {"Application"},
	"apps":               {"DaemonSet", "Deployment", "StatefulSet"},
	"apps.gitlab.com":    {"GitLabSecrets"},
	"autoscaling":        {"HorizontalPodAutoscaler"},
	"autoscaling.k8s.io": {"VerticalPodAutoscaler"},
	"batch":              {"CronJob", "Job"},
	"cert-manager.io":    {"Certificate", "Issuer"},
	"cilium.io":          {"CiliumNetworkPolicy"},
	"gateway.envoyproxy.io": {
		"BackendTrafficPolicy",
		"ClientTrafficPolicy",
		"EnvoyProxy",
		"EnvoyPatchPolicy",
		"SecurityPolicy",
	},
	"gateway.networking.k8s.io": {"Gateway", "GatewayClass", "BackendTLSPolicy", "GRPCRoute", "HTTPRoute", "TCPRoute"},
	"keda.sh":                   {"ScaledObject"},
	"monitoring.coreos.com":     {"PodMonitor", "PrometheusRule", "ServiceMonitor"},
	"networking.k8s.io":         {"Ingress", "NetworkPolicy"},
	"policy":                    {"PodDisruptionBudget"},
	"traefik.containo.us":       {"IngressRouteTCP", "ServersTransport"},
	"traefik.io":                {"IngressRouteTCP", "ServersTransport"},
}

// excludedKinds are the other kinds in the charts. The role has no right to them.
var excludedKinds = []string{
	// Never applied.
	"Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding", "CustomResourceDefinition", "List",
	// Cluster-scoped.
	"IngressClass", "Namespace", "PodSecurityPolicy", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
	// Only in test hooks.
	"Pod",
	// Only in the bundled Traefik.
	"IngressRoute", "TLSOption",
	// Only in the exporters of the bundled Prometheus. They can point at any address in the cluster.
	"Endpoints", "ScrapeConfig",
}

func TestTheRoleCoversTheKindsThatAreApplied(t *testing.T) {
	verbsByResource := granted(t, "manager.yaml")
	maps.Copy(verbsByResource, granted(t, "gitlab.yaml"))
	wantVerbs := strings.Fields(rendered) // What it takes to apply and prune a rendered object.

	for group, kinds := range appliedKinds {
		for _, kind := range kinds {
			resource := path.Join(group, pluralOf(kind))
			got := strings.Fields(verbsByResource[resource])

			for _, want := range wantVerbs {
				if !slices.Contains(got, want) {
					t.Errorf("verbs on %s = %q, want %q among them", resource, got, want)
				}
			}
		}
	}
}

func TestThePublishedChartsHaveNoOtherKind(t *testing.T) {
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("set PUBLISHED_CHARTS to a folder with GitLab's charts")
	}
	archives, err := filepath.Glob(filepath.Join(folder, "gitlab-*.tgz"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("found no chart in %s; error: %v", folder, err)
	}

	known := slices.Clone(excludedKinds)
	for _, kinds := range appliedKinds {
		known = append(known, kinds...)
	}

	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			for kind, template := range templatesByKind(t, archive) {
				if !slices.Contains(known, kind) {
					t.Errorf("%s can render a %s; add it to appliedKinds or excludedKinds", template, kind)
				}
			}
		})
	}
}

// templatesByKind returns one template for each kind in a chart. It searches the text, so that no switch hides a kind.
func templatesByKind(t *testing.T, archive string) map[string]string {
	t.Helper()

	loaded, err := loader.Load(archive)
	if err != nil {
		t.Fatalf("loading the chart: %v", err)
	}

	templates := map[string]string{}
	for _, file := range loaded.Raw {
		if !strings.Contains(file.Name, "templates/") {
			continue
		}
		for kind := range additions.KindsIn(string(file.Data)) {
			if isComputed := strings.HasPrefix(kind, "{{"); !isComputed {
				templates[kind] = file.Name
			}
		}
	}
	if len(templates) == 0 {
		t.Fatal("found no kind in the templates")
	}

	return templates
}

// pluralOf returns the name of a kind in an RBAC rule.
func pluralOf(kind string) string {
	irregular := map[string]string{"Gateway": "gateways", "GitLabSecrets": "gitlabsecrets"}
	regular, _ := apimeta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: kind})

	return cmp.Or(irregular[kind], regular.Resource)
}
