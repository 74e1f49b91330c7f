//go:build e2e && linux

// Package peer_test compares the operator with Flux's helm-controller. scripts/bench_operator.sh runs it.
package peer_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/flux"
)

var (
	instances = flag.Int("instances", 200, "how many instances each controller installs")
	idle      = flag.Duration("idle", 10*time.Minute, "how long they are left alone afterwards")
)

// gitLabCore is a small instance without hooks and Secrets, which the two controllers would handle differently.
const gitLabCore = `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: %[1]s}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  postgresql: {host: postgresql.%[1]s.svc, passwordSecretRef: {name: services, key: password}}
  redis: {host: redis, passwordSecretRef: {name: services, key: password}}
  objectStorage: {connectionSecretRef: {name: services, key: connection}}
  chart:
    values:
      shared-secrets: {enabled: false}
      prometheus: {install: false}
      global:
        gatewayApi: {enabled: false, configureCertmanager: false}
        ingress: {enabled: true, configureCertmanager: false, tls: {secretName: tls}}
      gitlab:
        toolbox: {enabled: false}
        gitaly: {persistence: {enabled: false}}
`

// helmRelease corrects drift as often as the operator does. All releases share one HelmChart.
const helmRelease = `
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: gitlab, namespace: %s}
spec:
  interval: 30s
  timeout: 30m
  driftDetection: {mode: enabled}
  chartRef: {kind: HelmChart, name: gitlab, namespace: default}
  install: {crds: Skip}
`

type cluster struct {
	client.Client
	b *testing.B
}

// BenchmarkHelmController has each controller install the same chart with the same values, one controller after the other on one
// cluster. Then both are left alone. Each ratio is the operator's figure divided by that of helm-controller.
func BenchmarkHelmController(b *testing.B) {
	for _, name := range []string{"MANAGER", "PORTCULLIS", "HELM_CHARTS", "FLUX_PROGRAMS", "KUBECONFIG"} {
		if os.Getenv(name) == "" {
			b.Skip(name + " is not set: run scripts/bench_operator.sh")
		}
	}
	RegisterTestingT(b)
	logf.SetLogger(logr.Discard())
	connected, err := client.New(config.GetConfigOrDie(), client.Options{})
	Expect(err).NotTo(HaveOccurred())
	c := cluster{connected, b}
	values := effectiveValues(b)
	operator := start(b, os.Getenv("MANAGER"), "--metrics-bind-address",
		[]string{"ENABLE_BRIDGE=true", "ENABLE_DYNAMIC_CHART_PULL=false", "HELM_CHARTS=" + os.Getenv("HELM_CHARTS")},
		"--webhook-port=0", "--health-probe-bind-address=0", "--concurrency=8", "--kubeconfig="+os.Getenv("MANAGER_KUBECONFIG"))
	helm := c.startFlux()

	ours := c.install(operator, "operator", func(namespace string) *unstructured.Unstructured {
		return testfile.Object(b, fmt.Sprintf(gitLabCore, namespace))
	})
	theirs := c.install(helm, "flux", func(namespace string) *unstructured.Unstructured {
		release := testfile.Object(b, fmt.Sprintf(helmRelease, namespace))
		Expect(unstructured.SetNestedMap(release.Object, values, "spec", "values")).To(Succeed())
		return release
	})
	Expect(c.deployments("operator-0")).To(And(Not(BeEmpty()), Equal(c.deployments("flux-0"))), "both install the same")
	oursSince, theirsSince := operator.measure(), helm.measure()
	time.Sleep(*idle)
	oursIdle, theirsIdle := oursSince(), theirsSince()

	b.ReportMetric(0, "ns/op")
	for _, row := range []struct {
		name         string
		ours, theirs float64
	}{
		{"install-seconds", ours.seconds, theirs.seconds}, {"install-cpu", ours.cpu, theirs.cpu},
		{"install-MiB", ours.memory, theirs.memory}, {"install-requests", ours.requests, theirs.requests},
		{"idle-cpu", oursIdle.cpu, theirsIdle.cpu}, {"idle-requests", oursIdle.requests, theirsIdle.requests},
	} {
		b.Logf("%-16s operator %8.2f   helm-controller %8.2f", row.name, row.ours, row.theirs)
		b.ReportMetric(row.ours/row.theirs, row.name+"-ratio")
	}
}

// effectiveValues are those that the operator gives to the chart.
func effectiveValues(b *testing.B) map[string]any {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), os.Getenv("PORTCULLIS"), "values", "--show-secrets", "-f", "-")
	cmd.Dir, cmd.Stdin, cmd.Stderr = b.TempDir(), strings.NewReader(fmt.Sprintf(gitLabCore, "default")), os.Stderr
	out, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred())
	values := testfile.Object(b, string(out)+"kind: Values\n").Object
	delete(values, "kind")
	return values
}

// startFlux returns helm-controller once its chart is ready. The work of source-controller is not counted.
func (c cluster) startFlux() controller {
	b, storage := c.b, freeAddress(c.b)
	server, err := flux.NewServer(c.Client, b.TempDir())
	Expect(err).NotTo(HaveOccurred())
	b.Cleanup(server.Close)
	url, err := server.ServeCharts("charts", os.Getenv("HELM_CHARTS"))
	Expect(err).NotTo(HaveOccurred())
	start(b, filepath.Join(os.Getenv("FLUX_PROGRAMS"), "source-controller"), "--metrics-addr", nil,
		"--health-addr="+freeAddress(b), "--storage-path="+b.TempDir(), "--storage-addr="+storage, "--storage-adv-addr="+storage)
	const source = "{apiVersion: source.toolkit.fluxcd.io/v1, kind: %s, metadata: {name: gitlab, namespace: default}, spec: {interval: 1h, %s}}"
	for _, text := range []string{
		fmt.Sprintf(source, "HelmRepository", "url: '"+url+"'"),
		fmt.Sprintf(source, "HelmChart", "chart: gitlab, version: 10.4.1, sourceRef: {kind: HelmRepository, name: gitlab}"),
	} {
		o := testfile.Object(b, text)
		Expect(c.Create(b.Context(), o)).To(Succeed())
		Eventually(c.ready, 2*time.Minute, 200*time.Millisecond).WithArguments(o).Should(Equal(1))
	}
	return start(b, filepath.Join(os.Getenv("FLUX_PROGRAMS"), "helm-controller"), "--metrics-addr", nil, "--health-addr="+freeAddress(b), "--concurrent=8")
}

// install creates all instances at once, each in a namespace of its own, and waits until they are Ready.
func (c cluster) install(by controller, prefix string, resource func(namespace string) *unstructured.Unstructured) usage {
	resources := make([]*unstructured.Unstructured, *instances)
	for i := range resources {
		resources[i] = resource(fmt.Sprintf("%s-%d", prefix, i))
		for _, text := range []string{
			"{apiVersion: v1, kind: Namespace, metadata: {name: %s}}",
			"{apiVersion: v1, kind: Secret, metadata: {name: services, namespace: %s}, stringData: {password: a, connection: b}}",
		} {
			Expect(c.Create(c.b.Context(), testfile.Object(c.b, fmt.Sprintf(text, resources[i].GetNamespace())))).To(Succeed())
		}
	}
	since, peak := by.measure(), 0.0
	for _, o := range resources {
		Expect(c.Create(c.b.Context(), o)).To(Succeed())
	}
	Eventually(func() (int, error) {
		peak = max(peak, by.memory())
		return c.ready(resources[0])
	}, 2*time.Minute+time.Duration(*instances)*20*time.Second, 500*time.Millisecond).Should(Equal(*instances), prefix)
	used := since()
	used.memory = peak
	return used
}

// ready counts the resources of a kind that are Ready.
func (c cluster) ready(like *unstructured.Unstructured) (int, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(like.GroupVersionKind())
	err := c.List(c.b.Context(), list)
	count := 0
	for _, o := range list.Items {
		conditions, _, _ := unstructured.NestedSlice(o.Object, "status", "conditions")
		for _, condition := range conditions {
			switch fields, _ := condition.(map[string]any); {
			case fields["status"] != "True":
			case fields["type"] == "Ready":
				count++
			case fields["type"] == "Stalled":
				return 0, StopTrying(fmt.Sprint(o.GetKind(), " is stalled: ", fields["message"]))
			}
		}
	}
	return count, err
}

func (c cluster) deployments(namespace string) []string {
	list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "apps/v1", "kind": "DeploymentList"}}
	Expect(c.List(c.b.Context(), list, client.InNamespace(namespace))).To(Succeed())
	var names []string
	for _, o := range list.Items {
		names = append(names, o.GetName())
	}
	return names
}
