package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestUpgradeIsRefusedIfItRemovesTheLastRoute(t *testing.T) {
	const (
		webRemoved = "error RouteRemoved spec.hostname"
		sshRemoved = "error RouteRemoved spec.networking"
		ingressOff = `chart: {values: {global: {ingress: {enabled: false}}}}`
	)

	tests := []struct {
		name           string
		from           string
		to             string
		oldSpec        []string
		newSpec        []string
		externalRoutes string // The annotation that lists the routes that the user provides.
		wantErrors     []string
	}{
		{
			name:       "refuses to lose the Ingress that only chart 9 has by default",
			from:       "9.11.4",
			to:         "10.0.2",
			wantErrors: []string{webRemoved},
		},
		{
			name:       "reports the loss once for an upgrade over several charts",
			from:       "9.11.4",
			to:         "10.1.2",
			wantErrors: []string{webRemoved},
		},
		{
			name:    "accepts an Ingress that is turned on explicitly",
			from:    "9.11.4",
			to:      "10.0.2",
			newSpec: []string{nginxIngress},
		},
		{
			name:    "accepts a Gateway in place of the Ingress",
			from:    "9.11.4",
			to:      "10.0.2",
			newSpec: []string{sharedGateway},
		},
		{
			name:    "accepts an Ingress that is turned off explicitly",
			from:    "9.11.4",
			to:      "10.0.2",
			newSpec: []string{ingressOff},
		},
		{
			name:           "accepts the loss if the user routes the web",
			from:           "9.11.4",
			to:             "10.0.2",
			externalRoutes: "http",
		},
		{
			name: "accepts an instance that had no route",
			from: "10.2.4",
			to:   "10.3.0",
		},
		{
			name:       "refuses to remove the Gateway",
			from:       "10.2.4",
			to:         "10.3.0",
			oldSpec:    []string{sharedGateway},
			wantErrors: []string{webRemoved, sshRemoved},
		},
		{
			name:       "refuses to remove the TCPRoute",
			from:       "10.2.4",
			to:         "10.3.0",
			oldSpec:    []string{sharedGateway},
			newSpec:    []string{sharedGateway, noSSHRoute},
			wantErrors: []string{sshRemoved},
		},
		{
			name:    "accepts a load balancer in place of the TCPRoute",
			from:    "10.2.4",
			to:      "10.3.0",
			oldSpec: []string{sharedGateway},
			newSpec: []string{sharedGateway, noSSHRoute, sshLoadBalancer},
		},
		{
			name:           "accepts the loss of the TCPRoute if the user routes SSH",
			from:           "10.2.4",
			to:             "10.3.0",
			oldSpec:        []string{sharedGateway},
			newSpec:        []string{sharedGateway, noSSHRoute},
			externalRoutes: "http, ssh",
		},
		{
			name:       "refuses an Ingress in place of a Gateway, which loses SSH",
			from:       "10.2.4",
			to:         "10.3.0",
			oldSpec:    []string{sharedGateway},
			newSpec:    []string{nginxIngress},
			wantErrors: []string{sshRemoved},
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				stored := runningCore(t, tt.from, append(tt.oldSpec, backupStorage)...)
				updated := gitLabCore(t, tt.to, append(tt.newSpec, backupStorage)...)
				updated.SetAnnotations(map[string]string{gitlabchart.AnnotationExternalRoutes: tt.externalRoutes})

				review := reviewUpdate(t, reviewer, stored, updated)

				expectFindings(t, review.Verdict.Errors(), tt.wantErrors...)
			})
		}
	})
}

func TestTheReconcilerDoesNotFollowAVersionThatLosesTheRoute(t *testing.T) {
	tests := []struct {
		name     string
		spec     string
		wantStop bool
	}{
		{
			name:     "stops before losing the default Ingress of chart 9",
			wantStop: true,
		},
		{
			name: "proceeds with an explicit Ingress",
			spec: nginxIngress,
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				instance := gitLabCore(t, "10.0.2", backupStorage, tt.spec)
				instance.Object["status"] = map[string]any{"version": "9.11.4"}
				inputs := reviewCreate(t, reviewer, instance).Plan.Inputs

				// The reconciler has no old object, and asks with the inputs of its plan.
				review := reviewRequest(t, reviewer, admit.Request{Inputs: &inputs})

				outcome := review.Decide(t.Context(), admit.Terms{Last: build.Unrecorded{}, HasRun: true}).Outcome
				if got := outcome.Stops(); got != tt.wantStop {
					t.Errorf("Stops() = %t, want %t; outcome: %v", got, tt.wantStop, outcome)
				}
			})
		}
	})
}
