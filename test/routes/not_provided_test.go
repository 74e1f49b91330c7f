package routes_test

import (
	"testing"
)

func TestWebhookWarnsOfObjectsThatThePublishedChartDoesNotRender(t *testing.T) {
	const (
		allowList = `
chart:
  values:
    gatewayApiResources:
      envoy:
        securityPolicySpec: {authorization: {defaultAction: Deny}}`

		securityPolicy = `
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: own, namespace: prod}`

		ingressWithIssuer = `
chart:
  values:
    global:
      ingress:
        enabled: true
        class: nginx
        annotations: {cert-manager.io/cluster-issuer: acme}`

		secretPerIngress = `
chart:
  values:
    gitlab:
      webservice: {ingress: {tls: {secretName: web}}}
      kas: {ingress: {tls: {secretName: agents}}}`

		withTLS             = `chart: {values: {global: {ingress: {tls: {enabled: true}}}}}`
		registryWithStorage = `chart: {values: {registry: {enabled: true, storage: {secret: images}}}}`

		webIngress = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: own, namespace: prod}
spec: {defaultBackend: {service: {name: gitlab-webservice-default}}}`
	)

	tests := []struct {
		name      string
		spec      []string
		inCluster []string
		want      []string
	}{
		{
			name: "refuses an allow-list without a SecurityPolicy",
			spec: []string{sharedGateway, allowList},
			want: []string{"error NotProvided spec.chart.values.gatewayApiResources.envoy.securityPolicySpec"},
		},
		{
			name:      "accepts an allow-list if the user created the SecurityPolicy",
			spec:      []string{sharedGateway, allowList},
			inCluster: []string{securityPolicy},
		},
		{
			name: "warns of two certificates that are issued into one Secret",
			spec: []string{ingressWithIssuer, sshLoadBalancer},
			want: []string{"warning NotProvided spec.chart.values.global.ingress.enabled"},
		},
		{
			name: "accepts a Secret for each Ingress",
			spec: []string{ingressWithIssuer, sshLoadBalancer, secretPerIngress, withTLS},
		},
		{
			name: "warns of a CA that nothing generates",
			spec: []string{ingressWithIssuer, sshLoadBalancer, secretPerIngress},
			want: []string{"warning NotProvided spec.chart.values.gitlab.webservice.ingress.tls.secretName"},
		},
		{
			name:      "warns of a registry if the user routes only the web",
			spec:      []string{registryWithStorage, sshLoadBalancer},
			inCluster: []string{webIngress},
			want:      []string{"warning NoRoute spec.chart.values.registry.enabled"},
		},
	}
	reviewer := newReviewer(t, publishedCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			webhook := asWebhook(reviewer, withClusterObjects(t, tt.inCluster...))

			review := reviewCreate(t, webhook, gitLabCore(t, "10.3.0", append(tt.spec, backupStorage)...))

			expectFindings(t, review.Verdict.Faults, tt.want...)
		})
	}
}
