package routes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestBothFixesForAMissingIssuerEmailAreAdmitted(t *testing.T) {
	const issuerSwitch = "global.ingress.configureCertmanager"
	withIssuer := []string{nginxIngress, sshLoadBalancer, backupStorage, withChartValue(issuerSwitch, "true")}

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		webhook := asWebhook(reviewer)

		refused := reviewCreate(t, webhook, gitLabCore(t, "10.3.0", withIssuer...))

		faults := withCode(refused.Verdict.Errors(), finding.RenderFailed)
		expectMessage(t, faults, "to use the chart's issuer, set certmanager-issuer.email")
		// The operator has turned off the issuer of the Gateway, which chart 10 turns on.
		expectMessage(t, faults, "yourself, set "+issuerSwitch+" to false")

		fixes := []string{
			withChartValue("certmanager-issuer.email", "admin@example.com"),
			withChartValue(issuerSwitch, "false"),
		}
		for _, fix := range fixes {
			corrected := reviewCreate(t, webhook, gitLabCore(t, "10.3.0", append(withIssuer, fix)...))

			expectAdmitted(t, corrected)
			requireRender(t, corrected)
		}
	})
}

// The operator keeps the Gateway's issuer off only until an email address is set.
func TestTheAdviceToGiveAnEmailAddsNoUnusedIssuer(t *testing.T) {
	const gatewayIssuerSwitch = "global.gatewayApi.configureCertmanager"
	webhook := asWebhook(newReviewer(t, publishedCharts(t)))
	spec := []string{
		nginxIngress, sshLoadBalancer, backupStorage, withChartValue("global.ingress.configureCertmanager", "true"),
	}

	for _, version := range []string{"9.11.4", "10.0.2", "10.3.0"} {
		t.Run(version, func(t *testing.T) {
			skipWithoutChart(t, version)

			refused := reviewCreate(t, webhook, gitLabCore(t, version, spec...))

			followed := append(slices.Clone(spec), withChartValue("certmanager-issuer.email", "admin@example.com"))
			for _, fault := range withCode(refused.Verdict.Errors(), finding.RenderFailed) {
				if strings.Contains(fault.RemedyText(), "email, and set "+gatewayIssuerSwitch+" to false") {
					followed = append(followed, withChartValue(gatewayIssuerSwitch, "false"))
				}
			}
			corrected := reviewCreate(t, webhook, gitLabCore(t, version, followed...))

			expectAdmitted(t, corrected)
			expectRendered(t, corrected, anyComponent, "gitlab-issuer")
			rendered := configurationsByConsumer(corrected.Plan.Rendered.Objects)[anyComponent]
			if strings.Contains(rendered, "gitlab-gw-issuer") {
				t.Error("the chart creates an issuer for a Gateway that does not exist")
			}
		})
	}
}

func TestAHiddenSwitchDoesNotWithholdTheDemandForAnEmail(t *testing.T) {
	configMap := plan.Content{
		Presence: plan.Present,
		Labels:   map[string]string{"operator.gitlab.com/config-source": "true"},
		Data:     map[string]string{"values.yaml": "global: {gatewayApi: {configureCertmanager: true}}"},
	}
	webhook := asWebhook(newReviewer(t, publishedCharts(t)), func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap more": configMap}
	})
	instance := gitLabCore(t, "10.3.0", nginxIngress, sshLoadBalancer, backupStorage,
		withChartValue("global.ingress.configureCertmanager", "true"),
		`chart: {valuesFrom: [{kind: ConfigMap, name: more}]}`)

	faults := withCode(reviewCreate(t, webhook, instance).Verdict.Errors(), finding.RenderFailed)

	expectMessage(t, faults, "You must provide an email")
	expectNoFindingText(t, faults, "gatewayApi")
}

func TestARouteSettingWorksOnceTheGatewayAPIIsTurnedOnAsAdvised(t *testing.T) {
	webhook := asWebhook(newReviewer(t, publishedCharts(t)))
	route := withChartValue("gitlab.webservice.gatewayRoute.gatewayName", "edge")
	spec := []string{nginxIngress, sshLoadBalancer, backupStorage, route}

	for _, version := range []string{"9.11.4", "10.0.2", "10.3.0"} {
		t.Run(version, func(t *testing.T) {
			skipWithoutChart(t, version)
			running := runningCore(t, version, spec...)

			unchanged := reviewUpdate(t, webhook, running, running)

			expectAdmitted(t, unchanged)
			warnings := withCode(unchanged.Verdict.Faults, finding.SettingInvalid, finding.ComponentOff)
			expectFindings(t, warnings, "warning SettingInvalid spec.chart.values.gitlab.webservice.gatewayRoute")
			expectMessage(t, warnings, "set global.gatewayApi.enabled to true")

			corrected := reviewUpdate(t, webhook, running, runningCore(t, version, append(spec, chartGateway)...))

			expectAdmitted(t, corrected)
			expectNoFindings(t, withCode(corrected.Verdict.Faults, finding.SettingInvalid))
			expectRendered(t, corrected, anyComponent, "kind:Gateway name:edge")
		})
	}
}
