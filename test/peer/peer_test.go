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

// BenchmarkHelmController has each controller install the same chart with the same values, one after the other on one
// cluster. Then both are left idle. Each ratio is the operator's figure divided by that of helm-controller.
func BenchmarkHelmController(b *testing.B) {
	for _, name := range []string{"MANAGER", "PORTCULLIS", "HELM_CHARTS", "FLUX_PROGRAMS", "KUBECONFIG"} {
		if os.Getenv(name) == "" {
			b.Skip(name + " is not set: run scripts/bench_operator.sh")
		}
	}
	RegisterTestingT(b)
	logf.SetLogger(logr.Discard())

	apiClient, err := client.New(config.GetConfigOrDie(), client.Options{})
	Expect(err).NotTo(HaveOccurred())
	testCluster := cluster{Client: apiClient, b: b}
	values := effectiveValues(b)
	operator := startOperator(b)
	helmController := startFlux(b, testCluster)

	// Measure the installs.
	operatorInstall := testCluster.install(operator, "operator", func(namespace string) *unstructured.Unstructured {
		return testfile.Object(b, fmt.Sprintf(gitLabCore, namespace))
	})
	fluxInstall := testCluster.install(helmController, "flux", func(namespace string) *unstructured.Unstructured {
		release := testfile.Object(b, fmt.Sprintf(helmRelease, namespace))
		Expect(unstructured.SetNestedMap(release.Object, values, "spec", "values")).To(Succeed())
		return release
	})

	deployments := testCluster.deploymentNames("operator-0")
	Expect(deployments).NotTo(BeEmpty(), "the operator must install Deployments")
	Expect(deployments).To(Equal(testCluster.deploymentNames("flux-0")), "both must install the same Deployments")

	// Measure the idle period.
	operatorUsage := operator.startMeasuring()
	fluxUsage := helmController.startMeasuring()
	time.Sleep(*idle)
	operatorIdle := operatorUsage()
	fluxIdle := fluxUsage()

	b.ReportMetric(0, "ns/op") // Hide the default metric.
	reportRatio(b, "install-seconds", operatorInstall.wallSeconds, fluxInstall.wallSeconds)
	reportRatio(b, "install-cpu", operatorInstall.cpuSeconds, fluxInstall.cpuSeconds)
	reportRatio(b, "install-MiB", operatorInstall.peakMiB, fluxInstall.peakMiB)
	reportRatio(b, "install-requests", operatorInstall.apiRequests, fluxInstall.apiRequests)
	reportRatio(b, "idle-cpu", operatorIdle.cpuSeconds, fluxIdle.cpuSeconds)
	reportRatio(b, "idle-requests", operatorIdle.apiRequests, fluxIdle.apiRequests)
}

// reportRatio logs a figure of both controllers, and reports their ratio.
func reportRatio(b *testing.B, name string, operator, helmController float64) {
	b.Helper()
	b.Logf("%-16s operator %8.2f   helm-controller %8.2f", name, operator, helmController)
	b.ReportMetric(operator/helmController, name+"-ratio")
}

// effectiveValues returns the values that the operator gives to the chart for gitLabCore.
func effectiveValues(b *testing.B) map[string]any {
	b.Helper()

	cmd := exec.CommandContext(b.Context(), os.Getenv("PORTCULLIS"), "values", "--show-secrets", "-f", "-")
	cmd.Dir = b.TempDir()
	cmd.Stdin = strings.NewReader(fmt.Sprintf(gitLabCore, "default"))
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred())

	// The parser of objects needs a kind.
	values := testfile.Object(b, string(output)+"kind: Values\n").Object
	delete(values, "kind")
	return values
}

// startOperator starts the manager with as many workers as helm-controller gets.
func startOperator(b *testing.B) controller {
	b.Helper()

	return startController(b, controllerCommand{
		program:     os.Getenv("MANAGER"),
		metricsFlag: "--metrics-bind-address",
		args: []string{
			"--webhook-port=0",
			"--health-probe-bind-address=0",
			"--concurrency=8",
			"--kubeconfig=" + os.Getenv("MANAGER_KUBECONFIG"),
		},
		env: []string{
			"ENABLE_BRIDGE=true",
			"ENABLE_DYNAMIC_CHART_PULL=false",
			"HELM_CHARTS=" + os.Getenv("HELM_CHARTS"),
		},
	})
}

// startFlux returns helm-controller once its chart is ready. The work of source-controller is not counted.
func startFlux(b *testing.B, testCluster cluster) controller {
	b.Helper()

	server, err := flux.NewServer(testCluster.Client, b.TempDir())
	Expect(err).NotTo(HaveOccurred())
	b.Cleanup(server.Close)
	url, err := server.ServeCharts("charts", os.Getenv("HELM_CHARTS"))
	Expect(err).NotTo(HaveOccurred())

	storageAddress := freeAddress(b)
	startController(b, controllerCommand{
		program:     filepath.Join(os.Getenv("FLUX_PROGRAMS"), "source-controller"),
		metricsFlag: "--metrics-addr",
		args: []string{
			"--health-addr=" + freeAddress(b),
			"--storage-path=" + b.TempDir(),
			"--storage-addr=" + storageAddress,
			"--storage-adv-addr=" + storageAddress,
		},
	})

	testCluster.createAndAwaitReady(fmt.Sprintf(`
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: gitlab, namespace: default}
spec: {interval: 1h, url: %q}
`, url))
	testCluster.createAndAwaitReady(`
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmChart
metadata: {name: gitlab, namespace: default}
spec: {interval: 1h, chart: gitlab, version: 10.4.1, sourceRef: {kind: HelmRepository, name: gitlab}}
`)

	return startController(b, controllerCommand{
		program:     filepath.Join(os.Getenv("FLUX_PROGRAMS"), "helm-controller"),
		metricsFlag: "--metrics-addr",
		args:        []string{"--health-addr=" + freeAddress(b), "--concurrent=8"},
	})
}
