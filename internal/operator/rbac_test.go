package operator_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

// document is a role or a binding, of the cluster or of a namespace.
type document struct {
	rbacv1.ClusterRole `json:",inline"`
	RoleRef            rbacv1.RoleRef   `json:"roleRef"`
	Subjects           []rbacv1.Subject `json:"subjects"`
}

func documents(t *testing.T, file string) []document {
	t.Helper()
	text, err := os.ReadFile("../../config/rbac/" + file)
	if err != nil {
		t.Fatal(err)
	}
	var out []document
	for part := range strings.SplitSeq(string(text), "\n---\n") {
		var d document
		if err := yaml.UnmarshalStrict([]byte(part), &d); err != nil {
			t.Fatal(err)
		}
		out = append(out, d)
	}
	return out
}

// granted is what a file of roles grants: for each resource, as namespace:group/resource=name with what applies, its
// verbs in order.
func granted(t *testing.T, file string) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, d := range documents(t, file) {
		for _, rule := range d.Rules {
			names := rule.ResourceNames
			if len(names) == 0 {
				names = []string{""}
			}
			for _, group := range rule.APIGroups {
				for _, resource := range rule.Resources {
					for _, name := range names {
						key := strings.TrimPrefix(group+"/"+resource, "/")
						if d.Namespace != "" {
							key = d.Namespace + ":" + key
						}
						if name != "" {
							key += "=" + name
						}
						verbs := append(strings.Fields(out[key]), rule.Verbs...)
						slices.Sort(verbs)
						out[key] = strings.Join(slices.Compact(verbs), " ")
					}
				}
			}
		}
	}
	return out
}

// rendered are the verbs on what charts render and the manager applies, watches and prunes.
const rendered = "create delete get list patch watch"

// TestTheManagersRoleIsNoWiderThanItsWork names every verb of the manager. A verb that is added here has to be argued in
// rbac.go: nothing is updated but the lease, nothing is deleted by collection, and there is no verb on RBAC or definitions.
func TestTheManagersRoleIsNoWiderThanItsWork(t *testing.T) {
	want := map[string]string{
		"pods":                           "list",
		"events":                         "list",
		"cert-manager.io/clusterissuers": "get",
		"events.k8s.io/events":           "create patch",

		"networking.k8s.io/ingressclasses": "get",

		"portcullis-system:events":                                               "create patch",
		"portcullis-system:pods":                                                 "list",
		"portcullis-system:apps/deployments=portcullis-manager":                  "patch",
		"portcullis-system:coordination.k8s.io/leases":                           "create",
		"portcullis-system:coordination.k8s.io/leases=portcullis.portcullis.dev": "get update",
	}
	for group, resources := range map[string]string{
		"":                          "configmaps secrets services serviceaccounts persistentvolumeclaims",
		"apps":                      "deployments statefulsets daemonsets",
		"batch":                     "jobs cronjobs",
		"autoscaling":               "horizontalpodautoscalers",
		"autoscaling.k8s.io":        "verticalpodautoscalers",
		"app.k8s.io":                "applications",
		"cilium.io":                 "ciliumnetworkpolicies",
		"traefik.io":                "ingressroutetcps serverstransports",
		"traefik.containo.us":       "ingressroutetcps serverstransports",
		"keda.sh":                   "scaledobjects",
		"networking.k8s.io":         "ingresses networkpolicies",
		"gateway.networking.k8s.io": "gatewayclasses gateways httproutes grpcroutes tcproutes tlsroutes backendtlspolicies referencegrants",
		"gateway.envoyproxy.io":     "envoyproxies clienttrafficpolicies backendtrafficpolicies securitypolicies envoypatchpolicies",
		"monitoring.coreos.com":     "servicemonitors podmonitors prometheusrules",
		"cert-manager.io":           "issuers certificates",
	} {
		for resource := range strings.FieldsSeq(resources) {
			want[strings.TrimPrefix(group+"/"+resource, "/")] = rendered
		}
	}
	if diff := cmp.Diff(want, granted(t, "manager.yaml")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestThePodsThatAnyoneReachesReadNoSecret names every verb of the pods that serve the webhooks. Of Secrets they have their own
// certificate authority, and they write nothing but what the API server trusts.
func TestThePodsThatAnyoneReachesReadNoSecret(t *testing.T) {
	want := map[string]string{
		"configmaps": "get list", // Only a list finds the version record of a deleted GitLabCore.
		"gateway.networking.k8s.io/gatewayclasses": "get",
		"gateway.networking.k8s.io/gateways":       "get",
		"cert-manager.io/issuers":                  "get",
		"cert-manager.io/clusterissuers":           "get",
		"apps.gitlab.com/gitlabcores":              "get list watch",
		"apps.gitlab.com/siphons":                  "get list watch",
		"apps.gitlab.com/orbits":                   "get list watch",
		"portcullis.dev/releasepolicies":           "get list watch",
		"namespaces":                               "get",
		"admissionregistration.k8s.io/mutatingwebhookconfigurations=portcullis":   "get patch",
		"admissionregistration.k8s.io/validatingwebhookconfigurations=portcullis": "get patch",

		// An update is compared with the live objects that have immutable fields.
		"apps/daemonsets": "list", "apps/deployments": "list", "apps/statefulsets": "list", "batch/jobs": "list",
		"persistentvolumeclaims": "list", "services": "list",

		// An address may be served by a route or a traffic policy that the user made.
		"networking.k8s.io/ingresses": "list", "gateway.networking.k8s.io/httproutes": "list", "gateway.networking.k8s.io/tcproutes": "list",
		"gateway.envoyproxy.io/backendtrafficpolicies": "list", "gateway.envoyproxy.io/clienttrafficpolicies": "list",
		"gateway.envoyproxy.io/securitypolicies": "list",

		// A tenant is warned of a Harbor resource that its connection refuses.
		"harbor.harbor-operator.io/clusterharborconnections": "get",

		// A release that Flux still manages is not adopted.
		"helm.toolkit.fluxcd.io/helmreleases": "list",

		"portcullis-system:secrets":                       "create",
		"portcullis-system:secrets=portcullis-webhook-ca": "get list update watch",
	}
	if diff := cmp.Diff(want, granted(t, "webhooks.yaml")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestTheRoleOfTheGitLabKinds also holds that deploying the operator takes nothing of it back: not one resource is in
// both roles.
func TestTheRoleOfTheGitLabKinds(t *testing.T) {
	want := map[string]string{
		"apps.gitlab.com/gitlabsecrets":        rendered,
		"apps.gitlab.com/gitlabsecrets/status": "patch",
		"helm.toolkit.fluxcd.io/helmreleases":  "list",
		"policy/poddisruptionbudgets":          rendered,
		"portcullis.dev/releasepolicies":       "get list watch",
		"namespaces":                           "get",
	}
	for _, resource := range []string{"gitlabcores", "siphons", "orbits"} {
		want["apps.gitlab.com/"+resource] = "get list patch watch"
		want["apps.gitlab.com/"+resource+"/status"] = "patch"
		want["apps.gitlab.com/"+resource+"/finalizers"] = "update"
	}
	own, deployed := granted(t, "gitlab.yaml"), granted(t, "manager.yaml")
	if diff := cmp.Diff(want, own); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	for resource := range own {
		if _, both := deployed[resource]; both {
			t.Errorf("%s is in the role of the manager as well", resource)
		}
	}
}

func TestEveryRoleIsBoundToItsPods(t *testing.T) {
	bound, want := map[string]bool{}, map[string]bool{}
	for file, account := range map[string]string{
		"manager.yaml": "portcullis-manager", "gitlab.yaml": "portcullis-manager", "harbor.yaml": "portcullis-manager", "webhooks.yaml": "portcullis-webhooks",
	} {
		for _, d := range documents(t, file) {
			if len(d.Rules) > 0 {
				want[strings.Join([]string{d.Namespace, d.Kind, d.Name, "ServiceAccount", "portcullis-system", account}, "/")] = true
			}
			for _, s := range d.Subjects {
				bound[strings.Join([]string{d.Namespace, d.RoleRef.Kind, d.RoleRef.Name, s.Kind, s.Namespace, s.Name}, "/")] = true
			}
		}
	}
	if diff := cmp.Diff(want, bound); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
