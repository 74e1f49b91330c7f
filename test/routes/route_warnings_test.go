package routes_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

func TestWebhookWarnsOfAMissingRouteWhenItFirstGoesMissing(t *testing.T) {
	const (
		otherTimeZone = `chart: {values: {global: {time_zone: Europe/Berlin}}}`

		envoyClass = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge}
spec: {controllerName: gateway.envoyproxy.io/gatewayclass-controller}`

		ciliumClass = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge}
spec: {controllerName: io.cilium/gateway-controller}`

		gatewayWithListeners = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: shared, namespace: prod}
spec:
  gatewayClassName: edge
  listeners:
    - {name: gitlab-web, protocol: HTTPS, port: 443}
    - {name: kas-web, protocol: HTTPS, port: 443}
    - {name: gitlab-ssh, protocol: TCP, port: 22}`

		trafficPolicy = `
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata: {name: own, namespace: prod}
spec:
  targetRefs: [{kind: Gateway, name: shared}]
  path: {escapedSlashesAction: KeepUnchanged}`

		webRoute = `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: own, namespace: prod}
spec:
  hostnames: [gitlab.example.com]
  rules: [{backendRefs: [{name: gitlab-webservice-default}]}]`

		sshService = `
apiVersion: v1
kind: Service
metadata: {name: own, namespace: prod}
spec: {type: LoadBalancer, selector: {app: gitlab-shell}}`
	)

	tests := []struct {
		name      string
		oldSpec   []string // Nil for a new instance.
		newSpec   []string
		inCluster []string
		want      []string
	}{
		{
			name:    "warns of a new instance without a route for SSH",
			newSpec: []string{nginxIngress},
			want:    []string{"warning NoRoute spec.networking"},
		},
		{
			name:    "does not repeat the warning on an unrelated edit",
			oldSpec: []string{nginxIngress},
			newSpec: []string{nginxIngress, otherTimeZone},
		},
		{
			name:    "warns of an edit that removes the route for SSH",
			oldSpec: []string{nginxIngress, sshLoadBalancer},
			newSpec: []string{nginxIngress},
			want:    []string{"warning NoRoute spec.networking"},
		},
		{
			name:      "counts the user's load balancer as a route for SSH",
			newSpec:   []string{nginxIngress},
			inCluster: []string{sshService},
		},
		{
			name:      "counts the user's routes for the web and for SSH",
			inCluster: []string{webRoute, sshService},
		},
		{
			name:      "does not count a route for another host",
			inCluster: []string{strings.Replace(webRoute, "gitlab.example", "wiki.example", 1)},
			want:      []string{"warning NoRoute spec.hostname"},
		},
		{
			name:      "warns of an Envoy Gateway without a traffic policy",
			newSpec:   []string{sharedGateway},
			inCluster: []string{envoyClass, gatewayWithListeners},
			want:      []string{"warning NotProvided spec.networking.gateway.name"},
		},
		{
			name:      "accepts an Envoy Gateway with a traffic policy",
			newSpec:   []string{sharedGateway},
			inCluster: []string{envoyClass, gatewayWithListeners, trafficPolicy},
		},
		{
			name:      "does not count the policy of another Gateway",
			newSpec:   []string{sharedGateway},
			inCluster: []string{envoyClass, gatewayWithListeners, strings.Replace(trafficPolicy, "shared", "other", 1)},
			want:      []string{"warning NotProvided spec.networking.gateway.name"},
		},
		{
			name:      "asks another controller for no policy",
			newSpec:   []string{sharedGateway},
			inCluster: []string{ciliumClass, gatewayWithListeners},
		},
		{
			name:      "warns if the Gateway lacks the listener that a route names",
			newSpec:   []string{sharedGateway},
			inCluster: []string{ciliumClass, strings.Replace(gatewayWithListeners, "gitlab-web", "https", 1)},
			want:      []string{"warning RouteNotAccepted spec.networking.gateway.name"},
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				webhook := asWebhook(reviewer, withClusterObjects(t, tt.inCluster...))
				request := admit.Request{New: gitLabCore(t, "10.3.0", append(tt.newSpec, backupStorage)...)}
				if tt.oldSpec != nil {
					request.Old = runningCore(t, "10.3.0", append(tt.oldSpec, backupStorage)...)
				}

				review := reviewRequest(t, webhook, request)

				expectFindings(t, review.Verdict.Faults, tt.want...)
			})
		}
	})
}
