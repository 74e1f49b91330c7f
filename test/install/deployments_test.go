package install_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/test/install"
)

func TestValuesForEKSPutOnlyWebhookPodsOnTheHostNetwork(t *testing.T) {
	deployments := renderDeployments(t, manual.Example(t, root+"/docs/operator/install.md", "eks.yaml"))

	if deployments["manager"].Template.Spec.HostNetwork {
		t.Error("manager: hostNetwork = true, want false")
	}

	portOwners := map[int32]string{}
	for _, name := range []string{"webhooks", "releases"} {
		pod := deployments[name].Template.Spec
		checkEqual(t, name+": hostNetwork", pod.HostNetwork, true)
		checkEqual(t, name+": dnsPolicy", pod.DNSPolicy, corev1.DNSClusterFirstWithHostNet)
		// An old pod must free the ports of its node for the new pod.
		checkEqual(t, name+": maxUnavailable", deployments[name].Strategy.RollingUpdate.MaxUnavailable.IntValue(), 1)

		for _, port := range pod.Containers[0].Ports {
			if owner, taken := portOwners[port.ContainerPort]; taken {
				t.Errorf("%s and %s both use port %d, want them able to share a node", owner, name, port.ContainerPort)
			}
			portOwners[port.ContainerPort] = name
		}
	}
}

func TestPodSettingsAreMergedWithTheChartsDefaults(t *testing.T) {
	deployments := renderDeployments(t, `
pods:
  securityContext: {runAsUser: 1000}
  containerSecurityContext: {readOnlyRootFilesystem: false}
  volumes: [{name: shared, emptyDir: {}}]
  volumeMounts: [{name: shared, mountPath: /shared}]
releases:
  volumes: [{name: own, emptyDir: {}}]
  volumeMounts: [{name: own, mountPath: /own}]
  startupProbe: {failureThreshold: 30}
  livenessProbe: {timeoutSeconds: 5}`)

	tests := []struct {
		deployment       string
		wantOwnVolume    bool
		wantStartupProbe bool
	}{
		{deployment: "manager"},
		{deployment: "webhooks"},
		{deployment: "releases", wantOwnVolume: true, wantStartupProbe: true},
	}
	for _, tt := range tests {
		t.Run(tt.deployment, func(t *testing.T) {
			pod := deployments[tt.deployment].Template.Spec
			container := pod.Containers[0]
			mounted := map[string]bool{}
			for _, mount := range container.VolumeMounts {
				mounted[mount.Name] = true
			}

			// The values take effect.
			checkEqual(t, "runAsUser", *pod.SecurityContext.RunAsUser, 1000)
			checkEqual(t, "readOnlyRootFilesystem", *container.SecurityContext.ReadOnlyRootFilesystem, false)
			checkEqual(t, `mounts "shared"`, mounted["shared"], true)
			checkEqual(t, `mounts "own"`, mounted["own"], tt.wantOwnVolume)
			checkEqual(t, "number of mounted volumes", len(mounted), len(pod.Volumes))
			checkEqual(t, "has a startupProbe", container.StartupProbe != nil, tt.wantStartupProbe)

			// The defaults beside them remain.
			checkEqual(t, "runAsNonRoot", *pod.SecurityContext.RunAsNonRoot, true)
			checkEqual(t, "has a seccompProfile", pod.SecurityContext.SeccompProfile != nil, true)
			checkEqual(t, "allowPrivilegeEscalation", *container.SecurityContext.AllowPrivilegeEscalation, false)
			checkEqual(t, "restricts capabilities", container.SecurityContext.Capabilities != nil, true)
		})
	}

	t.Run("a liveness probe with a new timeout keeps its path", func(t *testing.T) {
		probe := deployments["releases"].Template.Spec.Containers[0].LivenessProbe
		checkEqual(t, "timeoutSeconds", probe.TimeoutSeconds, 5)
		checkEqual(t, "httpGet.path", probe.HTTPGet.Path, "/healthz")
	})
}

// The API server waits while the webhooks render a chart.
func TestOnlyTheWebhookPodsRequestMoreCPU(t *testing.T) {
	got := map[string]string{}
	for name, deployment := range renderDeployments(t, "{}") {
		got[name] = deployment.Template.Spec.Containers[0].Resources.Requests.Cpu().String()
	}

	want := map[string]string{"manager": "100m", "releases": "100m", "webhooks": "500m"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("CPU requests (-want +got):\n%s", diff)
	}
}

// renderDeployments returns the three Deployments of the chart, by their names without "portcullis-".
func renderDeployments(t *testing.T, values string) map[string]appsv1.DeploymentSpec {
	t.Helper()
	specs := map[string]appsv1.DeploymentSpec{}
	for _, object := range install.Objects(t, root, withAllPods(t, values)) {
		if object.GetKind() == "Deployment" {
			specs[strings.TrimPrefix(object.GetName(), "portcullis-")] = convert[appsv1.Deployment](t, object).Spec
		}
	}

	want := []string{"manager", "releases", "webhooks"}
	if got := slices.Sorted(maps.Keys(specs)); !slices.Equal(got, want) {
		t.Fatalf("Deployments = %q, want %q", got, want)
	}
	return specs
}

// convert returns an object as its Go type.
func convert[T any](t *testing.T, object *unstructured.Unstructured) T {
	t.Helper()
	var typed T
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &typed); err != nil {
		t.Fatalf("converting %s: %v", object.GetName(), err)
	}
	return typed
}

// checkEqual reports a field that does not have the wanted value.
func checkEqual[T comparable](t *testing.T, field string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", field, got, want)
	}
}
