package install_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/test/install"
)

const installPage = root + "/docs/operator/install.md"

// withAllPods reads values, and turns on every Deployment.
func withAllPods(t *testing.T, text string) map[string]any {
	t.Helper()
	values, err := chartutil.ReadValues([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return chartutil.MergeTables(values, map[string]any{"gitlab": map[string]any{"enabled": true, "definitions": false}, "releases": map[string]any{"enabled": true}})
}

func deployments(t *testing.T, text string) map[string]appsv1.DeploymentSpec {
	t.Helper()
	out := map[string]appsv1.DeploymentSpec{}
	for _, o := range install.Objects(t, root, withAllPods(t, text)) {
		if o.GetKind() == "Deployment" {
			var d appsv1.Deployment
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &d); err != nil {
				t.Fatal(err)
			}
			out[strings.TrimPrefix(d.Name, "portcullis-")] = d.Spec
		}
	}
	return out
}

func TestSettingsThatCannotWorkAreRefusedWithTheirValue(t *testing.T) {
	for values, want := range map[string]string{
		"manager: {resources: {limits: {memory: 1Gi}}}":                                   "manager.resources.limits.memory is 1Gi, but the pods need 1936Mi",
		"webhooks: {resources: {limits: {memory: 2G}}}":                                   "lower webhooks.renderWorkers",
		"webhooks: {args: [--render-workers=3], resources: {limits: {memory: 2Gi}}}":      "need 2704Mi",
		"webhooks: {ports: {webhook: 8080}}":                                              "webhooks.ports: metrics and webhook are both 8080",
		"webhooks: {ports: {webhook: 443}}":                                               "/webhooks/ports/webhook",
		"webhooks: {hostNetwork: true, ports: {webhook: 10250}}":                          "belongs to the kubelet",
		"webhooks: {args: [--webhook-port=10250], ports: {webhook: 10260}}":               "but webhooks.ports.webhook is 10260",
		"{webhooks: {hostNetwork: true}, releases: {hostNetwork: true}}":                  "with hostNetwork, port 8080 is also one of",
		"webhooks: {resources: {requests: {memory: 3Gi}}}":                                "the memory request 3Gi is above its limit 1936Mi",
		"manager: {livenessProbe: {successThreshold: 2}}":                                 "manager.livenessProbe.successThreshold must be 1",
		"webhooks: {args: [--webhook-port=0]}":                                            "set webhooks.ports.webhook",
		"webhooks: {args: [--webhook-host=127.0.0.1]}":                                    "on loopback",
		"manager: {args: ['--health-probe-bind-address=127.0.0.1:8081']}":                 "set manager.ports.probes",
		"manager: {args: ['--concurrency 4']}":                                            `manager.args: unknown flag "concurrency 4"`,
		"releases: {args: [--zap-level=debug]}":                                           `releases.args: unknown flag "zap-level"`,
		"manager: {args: [--concurrency=0]}":                                              "manager.args: --concurrency must be 1 to 100",
		"manager: {args: [--metrics-bind-address=9090]}":                                  "is not an address such as :8080",
		"manager: {args: [--metrics-secure=false, --metrics-cert-dir=/tls]}":              "needs monitoring.secure.enabled",
		"manager: {args: [--concurrency]}":                                                "manager.args: --concurrency has no value",
		"manager: {args: [--controllers=false]}":                                          "nothing to run",
		"webhooks: {args: [--metrics-cert-dir=/tls]}":                                     "needs monitoring.secure.enabled",
		"releases: {args: [--zap-devel, 'true']}":                                         `releases.args: unknown flag "true"`,
		"env: [{name: GOMEMLIMIT, value: 1Gi}]":                                           "env: GOMEMLIMIT must be a size in the units of Go",
		"env: [{name: DYNAMIC_CHART_REPOSITORY, value: 'http://charts.example.com'}]":     "DYNAMIC_CHART_ALLOW_HTTP=true allows",
		"watchNamespaces: [team.a]":                                                       "/watchNamespaces/0",
		"pods: {securityContext: {runAsUser: 0}}":                                         "runAsUser 0 and runAsNonRoot",
		"pods: {containerSecurityContext: {runAsUser: 0}, securityContext: {fsGroup: 1}}": "runAsUser 0 and runAsNonRoot",
	} {
		if _, err := install.Render(t, root, withAllPods(t, values)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", values, err, want)
		}
	}
}

func TestUnusualSettingsThatWorkAreAccepted(t *testing.T) {
	for _, values := range []string{
		"manager: {resources: {limits: {memory: 1936Mi}}}",
		"manager: {args: [--render-workers=1], resources: {limits: {memory: 1168Mi}}}",
		"manager: {args: [--metrics-bind-address=0]}",
		"manager: {args: ['--metrics-bind-address=127.0.0.1:8080']}",
		"webhooks: {args: [--webhook-port=10250]}",
		"releases: {args: [--zap-log-level, debug, -concurrency=2], resources: {limits: {memory: 200Mi}}}",
		"manager: {args: ['--concurrency=$(N)', --metrics-secure, '--watch-namespaces=a, b']}",
		"env: [{name: DYNAMIC_CHART_REPOSITORY, value: 'http://a'}, {name: DYNAMIC_CHART_ALLOW_HTTP, value: 'true'}, {name: DYNAMIC_CHART_VERIFY, value: ''}]",
		"env: [{name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}]",
		"pods: {securityContext: {runAsUser: 0, runAsNonRoot: false}}",
	} {
		if _, err := install.Render(t, root, withAllPods(t, values)); err != nil {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestTheValuesForEKSPutOnlyWebhooksOnTheirNodesAndLetThemRollOut(t *testing.T) {
	taken := map[int32]bool{}
	for name, d := range deployments(t, manual.Example(t, installPage, "eks.yaml")) {
		pod := d.Template.Spec
		if pod.HostNetwork != (name != "manager") {
			t.Errorf("%s: hostNetwork is %t", name, pod.HostNetwork)
		}
		if !pod.HostNetwork {
			continue
		}
		if pod.DNSPolicy != corev1.DNSClusterFirstWithHostNet || d.Strategy.RollingUpdate.MaxUnavailable.IntValue() != 1 {
			t.Errorf("%s: the DNS policy is %q, and the strategy %v", name, pod.DNSPolicy, d.Strategy)
		}
		for _, port := range pod.Containers[0].Ports {
			if taken[port.ContainerPort] {
				t.Errorf("%s cannot share a node: port %d is taken", name, port.ContainerPort)
			}
			taken[port.ContainerPort] = true
		}
	}
}

func TestSettingsOfThePodsAreAddedToTheChartsOwn(t *testing.T) {
	all := deployments(t, `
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
	for name, d := range all {
		pod, container := d.Template.Spec, d.Template.Spec.Containers[0]
		if s := pod.SecurityContext; *s.RunAsUser != 1000 || !*s.RunAsNonRoot || s.SeccompProfile == nil {
			t.Errorf("%s: the pod has %v", name, s)
		}
		if s := container.SecurityContext; *s.ReadOnlyRootFilesystem || *s.AllowPrivilegeEscalation || s.Capabilities == nil {
			t.Errorf("%s: the container has %v", name, s)
		}
		mounted := map[string]bool{}
		for _, mount := range container.VolumeMounts {
			mounted[mount.Name] = true
		}
		if own := name == "releases"; !mounted["shared"] || mounted["own"] != own || len(pod.Volumes) != len(mounted) || (container.StartupProbe != nil) != own {
			t.Errorf("%s mounts %v of %d volumes, and has the startup probe %v", name, mounted, len(pod.Volumes), container.StartupProbe)
		}
	}
	if probe := all["releases"].Template.Spec.Containers[0].LivenessProbe; probe.TimeoutSeconds != 5 || probe.HTTPGet.Path != "/healthz" {
		t.Errorf("the liveness probe is %v", probe)
	}
}

func TestOnlyPodsThatRenderForTheAPIServerRequestMoreCPU(t *testing.T) {
	got := map[string]string{}
	for name, d := range deployments(t, "{}") {
		got[name] = d.Template.Spec.Containers[0].Resources.Requests.Cpu().String()
	}
	if diff := cmp.Diff(map[string]string{"manager": "100m", "releases": "100m", "webhooks": "500m"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// helm upgrade --reuse-values renders the new templates with the defaults of the old chart.
func TestTheDefaultsOfAnEarlierChartGiveTheSameObjects(t *testing.T) {
	want, err := install.Render(t, root, withAllPods(t, "{}"))
	if err != nil {
		t.Fatal(err)
	}
	chart, err := loader.LoadDir(install.Folder(root))
	if err != nil {
		t.Fatal(err)
	}
	if chart.Values, err = chartutil.ReadValuesFile("testdata/earlier-defaults.yaml"); err != nil {
		t.Fatal(err)
	}
	release := chartutil.ReleaseOptions{Name: "portcullis", Namespace: install.Namespace}
	values, err := chartutil.ToRenderValues(chart, withAllPods(t, "{}"), release, chartutil.DefaultCapabilities)
	if err != nil {
		t.Fatal(err)
	}
	got, err := engine.Render(chart, values)
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-new +earlier):\n%s", err, diff)
	}
}
