package install_test

import (
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/test/install"
)

func TestChartRefusesSettingsThatCannotWork(t *testing.T) {
	tests := []struct {
		name      string
		values    string
		wantError string
	}{
		{
			name:      "a memory limit below the manager's need",
			values:    "manager: {resources: {limits: {memory: 1Gi}}}",
			wantError: "manager.resources.limits.memory is 1Gi, but the pods need 1936Mi",
		},
		{
			name:      "a decimal memory limit just below the webhooks' need",
			values:    "webhooks: {resources: {limits: {memory: 2G}}}",
			wantError: "lower webhooks.renderWorkers",
		},
		{
			name:      "more render workers than the memory limit allows",
			values:    "webhooks: {args: [--render-workers=3], resources: {limits: {memory: 2Gi}}}",
			wantError: "need 2704Mi",
		},
		{
			name:      "one port for the webhook and the metrics",
			values:    "webhooks: {ports: {webhook: 8080}}",
			wantError: "webhooks.ports: metrics and webhook are both 8080",
		},
		{
			name:      "a privileged port",
			values:    "webhooks: {ports: {webhook: 443}}",
			wantError: "/webhooks/ports/webhook",
		},
		{
			name:      "the kubelet's port on the host network",
			values:    "webhooks: {hostNetwork: true, ports: {webhook: 10250}}",
			wantError: "belongs to the kubelet",
		},
		{
			name:      "a port flag that contradicts the port value",
			values:    "webhooks: {args: [--webhook-port=10250], ports: {webhook: 10260}}",
			wantError: "but webhooks.ports.webhook is 10260",
		},
		{
			name:      "two Deployments with the same ports on the host network",
			values:    "{webhooks: {hostNetwork: true}, releases: {hostNetwork: true}}",
			wantError: "with hostNetwork, port 8080 is also one of",
		},
		{
			name:      "a memory request above the default limit",
			values:    "webhooks: {resources: {requests: {memory: 3Gi}}}",
			wantError: "the memory request 3Gi is above its limit 1936Mi",
		},
		{
			name:      "a liveness probe that needs two successes",
			values:    "manager: {livenessProbe: {successThreshold: 2}}",
			wantError: "manager.livenessProbe.successThreshold must be 1",
		},
		{
			name:      "webhook pods without a webhook port",
			values:    "webhooks: {args: [--webhook-port=0]}",
			wantError: "set webhooks.ports.webhook",
		},
		{
			name:      "webhooks that listen on loopback",
			values:    "webhooks: {args: [--webhook-host=127.0.0.1]}",
			wantError: "on loopback",
		},
		{
			name:      "probes that listen on loopback",
			values:    "manager: {args: ['--health-probe-bind-address=127.0.0.1:8081']}",
			wantError: "set manager.ports.probes",
		},
		{
			name:      "a flag and its value in one argument",
			values:    "manager: {args: ['--concurrency 4']}",
			wantError: `manager.args: unknown flag "concurrency 4"`,
		},
		{
			name:      "an unknown flag",
			values:    "releases: {args: [--zap-level=debug]}",
			wantError: `releases.args: unknown flag "zap-level"`,
		},
		{
			name:      "a number out of range",
			values:    "manager: {args: [--concurrency=0]}",
			wantError: "manager.args: --concurrency must be 1 to 100",
		},
		{
			name:      "a port in place of an address",
			values:    "manager: {args: [--metrics-bind-address=9090]}",
			wantError: "is not an address such as :8080",
		},
		{
			name:      "a certificate for metrics with TLS turned off",
			values:    "manager: {args: [--metrics-secure=false, --metrics-cert-dir=/tls]}",
			wantError: "needs monitoring.secure.enabled",
		},
		{
			name:      "a flag without its value",
			values:    "manager: {args: [--concurrency]}",
			wantError: "manager.args: --concurrency has no value",
		},
		{
			name:      "a manager without controllers",
			values:    "manager: {args: [--controllers=false]}",
			wantError: "nothing to run",
		},
		{
			name:      "a certificate for metrics without secure monitoring",
			values:    "webhooks: {args: [--metrics-cert-dir=/tls]}",
			wantError: "needs monitoring.secure.enabled",
		},
		{
			name:      "a separate value after a boolean flag",
			values:    "releases: {args: [--zap-devel, 'true']}",
			wantError: `releases.args: unknown flag "true"`,
		},
		{
			name:      "GOMEMLIMIT in the units of Kubernetes",
			values:    "env: [{name: GOMEMLIMIT, value: 1Gi}]",
			wantError: "env: GOMEMLIMIT must be a size in the units of Go",
		},
		{
			name:      "a chart repository over plain HTTP",
			values:    "env: [{name: DYNAMIC_CHART_REPOSITORY, value: 'http://charts.example.com'}]",
			wantError: "DYNAMIC_CHART_ALLOW_HTTP=true allows",
		},
		{
			name:      "an invalid namespace name",
			values:    "watchNamespaces: [team.a]",
			wantError: "/watchNamespaces/0",
		},
		{
			name:      "a pod that runs as root despite runAsNonRoot",
			values:    "pods: {securityContext: {runAsUser: 0}}",
			wantError: "runAsUser 0 and runAsNonRoot",
		},
		{
			name:      "a container that runs as root despite runAsNonRoot",
			values:    "pods: {containerSecurityContext: {runAsUser: 0}, securityContext: {fsGroup: 1}}",
			wantError: "runAsUser 0 and runAsNonRoot",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := install.Render(t, root, withAllPods(t, tt.values))

			if err == nil || !strings.Contains(err.Error(), tt.wantError) {
				t.Errorf("Render(%s) error = %v, want it to contain %q", tt.values, err, tt.wantError)
			}
		})
	}
}

func TestChartAcceptsUnusualSettingsThatWork(t *testing.T) {
	tests := []struct {
		name   string
		values string
	}{
		{
			name:   "exactly the memory that the manager needs",
			values: "manager: {resources: {limits: {memory: 1936Mi}}}",
		},
		{
			name:   "less memory with one render worker",
			values: "manager: {args: [--render-workers=1], resources: {limits: {memory: 1168Mi}}}",
		},
		{
			name:   "no metrics",
			values: "manager: {args: [--metrics-bind-address=0]}",
		},
		{
			name:   "metrics on loopback",
			values: "manager: {args: ['--metrics-bind-address=127.0.0.1:8080']}",
		},
		{
			name:   "a webhook port that is set only by its flag",
			values: "webhooks: {args: [--webhook-port=10250]}",
		},
		{
			name: "a separate flag value, a single dash, and little memory for releases",
			values: `
releases:
  args: [--zap-log-level, debug, -concurrency=2]
  resources: {limits: {memory: 200Mi}}`,
		},
		{
			name:   "a variable, a bare boolean flag, and a list with a space",
			values: "manager: {args: ['--concurrency=$(N)', --metrics-secure, '--watch-namespaces=a, b']}",
		},
		{
			name: "plain HTTP that is allowed, and an empty variable",
			values: `
env:
- {name: DYNAMIC_CHART_REPOSITORY, value: 'http://a'}
- {name: DYNAMIC_CHART_ALLOW_HTTP, value: 'true'}
- {name: DYNAMIC_CHART_VERIFY, value: ''}`,
		},
		{
			name:   "GOMEMLIMIT from the memory limit",
			values: "env: [{name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}]",
		},
		{
			name:   "root with runAsNonRoot turned off",
			values: "pods: {securityContext: {runAsUser: 0, runAsNonRoot: false}}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := install.Render(t, root, withAllPods(t, tt.values)); err != nil {
				t.Errorf("Render(%s) error = %v, want none", tt.values, err)
			}
		})
	}
}

// withAllPods parses values, and turns on every Deployment of the chart.
func withAllPods(t *testing.T, text string) map[string]any {
	t.Helper()
	values, err := chartutil.ReadValues([]byte(text))
	if err != nil {
		t.Fatalf("parsing the values: %v", err)
	}
	return chartutil.MergeTables(values, map[string]any{
		"gitlab":   map[string]any{"enabled": true, "definitions": false},
		"releases": map[string]any{"enabled": true},
	})
}
