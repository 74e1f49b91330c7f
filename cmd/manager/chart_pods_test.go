package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/test/install"
)

// Some of the random values are mistakes. The operator's chart must either refuse them or render a pod that works.
func TestValuesThatTheChartAcceptsGivePodsThatStartAndAreReachable(t *testing.T) {
	const seeds, minAccepted, maxAccepted = 60, 10, 50
	accepted := 0

	for seed := range uint64(seeds) {
		component, valuesYAML := randomChartValues(seed)
		values, err := chartutil.ReadValues([]byte(valuesYAML))
		if err != nil {
			t.Fatalf("seed %d: parsing the values: %v", seed, err)
		}
		rendered, err := install.Render(t, "../..", values)
		if err != nil {
			continue // The chart refuses these values.
		}
		accepted++

		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Log(valuesYAML)
			var deployment appsv1.Deployment
			var policy networkingv1.NetworkPolicy
			decodeKind(t, rendered["portcullis/templates/"+component+".yaml"], "Deployment", &deployment)
			decodeKind(t, rendered["portcullis/templates/network-policy.yaml"], "NetworkPolicy", &policy)
			container := deployment.Spec.Template.Spec.Containers[0]

			addresses := checkManagerStarts(t, container)
			checkRequestsWithinLimits(t, container.Resources)
			checkPortsReachable(t, container.Ports, addresses, policy)
		})
	}

	if accepted < minAccepted || accepted > maxAccepted {
		t.Errorf("the chart accepts %d of %d seeds, want %d to %d", accepted, seeds, minAccepted, maxAccepted)
	}
}

// randomChartValues returns values for one of the chart's two Deployments. An empty choice leaves the default.
func randomChartValues(seed uint64) (component, valuesYAML string) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }

	component = pick("manager", "webhooks")
	args := []string{
		"",
		"--render-workers=1",
		"--render-workers=3",
		"--metrics-bind-address=:9090",
		"--health-probe-bind-address=0.0.0.0:9091",
		"--concurency=2", // Misspelled on purpose.
	}
	ports := []string{"", "metrics: 9090", "probes: 9090", "probes: 8080"}
	if component == "webhooks" {
		args = append(args, "--webhook-port=10250", "--webhook-port=8081", "--webhook-port=0")
		ports = append(ports, "webhook: 10250", "webhook: 10260")
	}
	cpu := []string{"", "cpu: 200m, ", "cpu: 0.25, ", "cpu: 2, "}
	memory := []string{"", "", "memory: 1Gi", "memory: 1168Mi", "memory: 2G", "memory: 1.9Gi", "memory: 3000000000"}

	return component, fmt.Sprintf(`
gitlab: {enabled: true, definitions: false}
%s:
  renderWorkers: %s
  args: [%s]
  ports: {%s}
  resources: {limits: {%s%s}}
`, component, pick("1", "2"), pick(args...), pick(ports...), pick(cpu...), pick(memory...))
}

// checkManagerStarts checks that the manager accepts the arguments and the memory limit of a container.
// It returns the addresses on which the manager would listen, by the name of the port.
func checkManagerStarts(t *testing.T, container corev1.Container) map[string]string {
	t.Helper()

	env := map[string]string{envBridge: "true", envCharts: t.TempDir(), envPull: "false"}
	parsed, err := readSettings(container.Args, lookupIn(env))
	if err != nil {
		t.Fatalf("the manager refuses the arguments %q: %v", container.Args, err)
	}
	if err := parsed.fits(container.Resources.Limits.Memory().Value()); err != nil {
		t.Errorf("the manager refuses the memory limit: %v", err)
	}

	return map[string]string{
		"webhook": fmt.Sprint(":", parsed.options.Webhooks.Port),
		"metrics": parsed.options.MetricsAddress,
		"probes":  parsed.options.HealthAddress,
	}
}

// checkRequestsWithinLimits checks that each limit has a request that is no higher.
func checkRequestsWithinLimits(t *testing.T, resources corev1.ResourceRequirements) {
	t.Helper()

	for name, limit := range resources.Limits {
		if request := resources.Requests[name]; request.IsZero() || request.Cmp(limit) > 0 {
			t.Errorf("request of %s = %s, want above 0 and at most %s", name, &request, &limit)
		}
	}
}

// checkPortsReachable checks that each port is unique, is listened on, and is open in the NetworkPolicy.
func checkPortsReachable(
	t *testing.T,
	ports []corev1.ContainerPort,
	addresses map[string]string,
	policy networkingv1.NetworkPolicy,
) {
	t.Helper()

	var open []int32
	for _, rule := range policy.Spec.Ingress {
		for _, port := range rule.Ports {
			open = append(open, port.Port.IntVal)
		}
	}

	taken := map[int32]bool{}
	for _, port := range ports {
		number := port.ContainerPort
		if got := addresses[port.Name]; !strings.HasSuffix(got, fmt.Sprint(":", number)) {
			t.Errorf("the manager serves %s on %q, want port %d", port.Name, got, number)
		}
		if taken[number] {
			t.Errorf("port %d of %s is declared twice", number, port.Name)
		}
		taken[number] = true

		// A NetworkPolicy does not block the kubelet's probes.
		if port.Name != "probes" && !slices.Contains(open, number) {
			t.Errorf("the NetworkPolicy opens %v, want port %d of %s among them", open, number, port.Name)
		}
	}
}

// decodeKind decodes the first object of a kind in a YAML stream.
func decodeKind(t *testing.T, stream, kind string, into any) {
	t.Helper()
	for _, o := range install.Decode(t, []byte(stream)) {
		if o.GetKind() == kind {
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, into); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("there is no %s", kind)
}
