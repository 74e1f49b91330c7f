package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// Once spec.networking names a Gateway, the chart stops rendering its own, "gitlab-gw", and the operator prunes it.
func TestUpdateIsRefusedIfItPrunesTheGatewayThatItNames(t *testing.T) {
	const (
		namesChartGateway = `networking: {gateway: {name: gitlab-gw}}`

		keepAnnotation = `
chart:
  values:
    gatewayApiResources:
      gateway: {annotations: {helm.sh/resource-policy: keep}}`

		usersGateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gitlab-gw, namespace: prod}`
	)

	tests := []struct {
		name       string
		oldSpec    []string
		newSpec    []string
		inCluster  []string
		wantErrors []string
	}{
		{
			name:       "refuses to name the chart's Gateway",
			oldSpec:    []string{chartGateway},
			newSpec:    []string{namesChartGateway},
			wantErrors: []string{"error RouteRemoved spec.networking.gateway.name"},
		},
		{
			name:    "accepts a move to another Gateway",
			oldSpec: []string{chartGateway},
			newSpec: []string{sharedGateway},
		},
		{
			name:    "accepts the chart's Gateway if it was annotated to be kept",
			oldSpec: []string{chartGateway, keepAnnotation},
			newSpec: []string{namesChartGateway},
		},
		{
			name:      "accepts the name if the user has created such a Gateway",
			oldSpec:   []string{chartGateway},
			newSpec:   []string{namesChartGateway},
			inCluster: []string{usersGateway},
		},
		{
			name:    "accepts a Gateway that was the user's all along",
			oldSpec: []string{namesChartGateway},
			newSpec: []string{namesChartGateway, sshLoadBalancer},
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				webhook := asWebhook(reviewer, withClusterObjects(t, tt.inCluster...))
				stored := runningCore(t, "10.3.0", append(tt.oldSpec, backupStorage)...)
				updated := gitLabCore(t, "10.3.0", append(tt.newSpec, backupStorage)...)

				review := reviewUpdate(t, webhook, stored, updated)

				expectFindings(t, review.Verdict.Errors(), tt.wantErrors...)
			})
		}
	})
}

func TestGatewayGetsTheInstancesClassOnlyIfThatClassWillExist(t *testing.T) {
	tests := []struct {
		name           string
		spec           string
		classInCluster plan.Presence
		wantClass      string
	}{
		{
			name:           "keeps the chart's default for values imported from Helm",
			classInCluster: plan.Missing,
			wantClass:      "gitlab-gw",
		},
		{
			name:           "uses the class that the chart renders",
			spec:           `chart: {values: {gatewayApiResources: {class: {enabled: true}}}}`,
			classInCluster: plan.Missing,
			wantClass:      "prod.gitlab",
		},
		{
			name:           "uses the class that comes with Envoy's objects",
			spec:           `chart: {values: {global: {gatewayApi: {configureEnvoy: true}}}}`,
			classInCluster: plan.Missing,
			wantClass:      "prod.gitlab",
		},
		{
			name:           "uses the class that an administrator created",
			classInCluster: plan.Present,
			wantClass:      "prod.gitlab",
		},
	}
	catalogue := standInCharts(t)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts := build.Facts{
				Charts: catalogue,
				Named:  map[string]plan.Presence{"GatewayClass prod.gitlab": tt.classInCluster},
			}
			reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

			review := reviewCreate(t, reviewer, gitLabCore(t, "10.4.1", chartGateway, tt.spec))

			expectAdmitted(t, review)
			expectOnGateway(t, review, "{.metadata.name}", "gitlab-gw")
			expectOnGateway(t, review, "{.spec.gatewayClassName}", tt.wantClass)
		})
	}
}
