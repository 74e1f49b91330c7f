package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chartutil"
	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/install"
)

func TestTheChartKnowsEveryFlag(t *testing.T) {
	var want []string
	(&settings{}).flags().VisitAll(func(f *flag.Flag) { want = append(want, f.Name) })
	listed := slices.Sorted(strings.FieldsSeq(testfile.Text(t, "../../charts/portcullis/files/flags.txt")))
	if diff := cmp.Diff(want, listed); diff != "" {
		t.Errorf("charts/portcullis/files/flags.txt, -flags +file:\n%s", diff)
	}
}

func TestTheChartRefusesTheValuesOfFlagsAndVariablesThatTheManagerRefuses(t *testing.T) {
	var formats map[string]struct {
		Pattern string
		Names   []string
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../charts/portcullis/files/formats.yaml")), &formats); err != nil {
		t.Fatal(err)
	}
	patterns := map[string][]*regexp.Regexp{}
	for _, format := range formats {
		for _, name := range format.Names {
			patterns[name] = append(patterns[name], regexp.MustCompile("^(?:"+format.Pattern+")$"))
		}
	}
	names := []string{envBridge, envServiceAccount, envNamespace, envPull, envRepository, envPullHTTP, envPullVerify, envCacheTTL}
	(&settings{}).flags().VisitAll(func(f *flag.Flag) { names = append(names, f.Name) })
	// The chart cannot know which files a pod has.
	files := []string{"kubeconfig", "metrics-cert-dir", "webhook-cert-dir", "webhook-client-ca"}
	values := strings.Fields(`true False yes 0 1 100 101 -1 1.5 65535 65536 0s 30s 1h30m 1.5h -5m 1d 10M Adopt adopt json Console debug INFO warn
		nano nanos millis iso8601 RFC3339 team-a team.a Team a,b a,,b a;b example.com:443 *.example.com https://example.com/a oci://example.com/a https:///a`)
	environment := map[string]string{envCharts: t.TempDir(), envCacheDirectory: t.TempDir()}
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return slices.Contains(files, name) }) {
		for _, value := range values {
			var args []string
			if name == strings.ToLower(name) {
				args = []string{"--" + name + "=" + value}
			}
			environment[name] = value
			_, err := readSettings(args, func(name string) (string, bool) { v, set := environment[name]; return v, set })
			delete(environment, name)
			refused := slices.ContainsFunc(patterns[name], func(p *regexp.Regexp) bool { return !p.MatchString(value) })
			if refused != (err != nil) {
				t.Errorf("%s=%s: the chart refuses it: %t; the manager: %v", name, value, refused, err)
			}
		}
	}
}

// Whatever the chart accepts, its pods start with, and are reached at the ports that they listen on.
func TestThePodsOfAcceptedValuesStartAndAreReached(t *testing.T) {
	accepted := 0
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		key := pick("manager", "webhooks")
		flags := []string{"", "--render-workers=1", "--render-workers=3", "--metrics-bind-address=:9090", "--health-probe-bind-address=0.0.0.0:9091", "--concurency=2"}
		ports := []string{"", "metrics: 9090", "probes: 9090", "probes: 8080"}
		if key == "webhooks" {
			flags = append(flags, "--webhook-port=10250", "--webhook-port=8081", "--webhook-port=0")
			ports = append(ports, "webhook: 10250", "webhook: 10260")
		}
		text := fmt.Sprintf("{gitlab: {enabled: true, definitions: false}, %s: {renderWorkers: %s, args: [%s], ports: {%s}, resources: {limits: {%s%s}}}}",
			key, pick("1", "2"), pick(flags...), pick(ports...), pick("", "cpu: 200m, ", "cpu: 0.25, ", "cpu: 2, "),
			pick("", "", "memory: 1Gi", "memory: 1168Mi", "memory: 2G", "memory: 1.9Gi", "memory: 3000000000"))
		values, err := chartutil.ReadValues([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		rendered, err := install.Render(t, "../..", values)
		if err != nil {
			continue
		}
		accepted++
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Log(text)
			var deployment appsv1.Deployment
			var policy networkingv1.NetworkPolicy
			decode(t, rendered["portcullis/templates/"+key+".yaml"], "Deployment", &deployment)
			decode(t, rendered["portcullis/templates/network-policy.yaml"], "NetworkPolicy", &policy)
			startsAndIsReached(t, deployment, policy)
		})
	}
	if accepted < 10 || accepted > 50 {
		t.Errorf("the chart accepts %d of 60 sets of values", accepted)
	}
}

func startsAndIsReached(t *testing.T, deployment appsv1.Deployment, policy networkingv1.NetworkPolicy) {
	t.Helper()
	container := deployment.Spec.Template.Spec.Containers[0]
	environment := map[string]string{envBridge: "true", envCharts: t.TempDir(), envPull: "false"}
	s, err := readSettings(container.Args, func(name string) (string, bool) { v, set := environment[name]; return v, set })
	if err != nil {
		t.Fatal(err)
	}
	if err := s.fits(container.Resources.Limits.Memory().Value()); err != nil {
		t.Error(err)
	}
	for name, limit := range container.Resources.Limits {
		if request := container.Resources.Requests[name]; request.Cmp(limit) > 0 || request.Equal(resource.Quantity{}) {
			t.Errorf("the request of %s is %s, and its limit %s", name, &request, &limit)
		}
	}
	var open []int32
	for _, rule := range policy.Spec.Ingress {
		for _, port := range rule.Ports {
			open = append(open, port.Port.IntVal)
		}
	}
	listens := map[string]string{"webhook": fmt.Sprint(":", s.options.Webhooks.Port), "metrics": s.options.MetricsAddress, "probes": s.options.HealthAddress}
	taken := map[int32]bool{}
	for _, port := range container.Ports {
		if !strings.HasSuffix(listens[port.Name], fmt.Sprint(":", port.ContainerPort)) || taken[port.ContainerPort] {
			t.Errorf("the port %s is %d, and the manager listens on %v", port.Name, port.ContainerPort, listens)
		}
		taken[port.ContainerPort] = true
		if port.Name != "probes" && !slices.Contains(open, port.ContainerPort) {
			t.Errorf("the NetworkPolicy opens %v, but not the port %s", open, port.Name)
		}
	}
}

func decode(t *testing.T, stream, kind string, into any) {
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
