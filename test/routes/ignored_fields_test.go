package routes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The chart prefers global.psql.main to the values that spec.postgresql sets, whose host here is "postgresql".
func TestAMainDatabaseThatReplacesTheFieldGetsAWarning(t *testing.T) {
	tests := []struct {
		name     string
		psqlMain string
		want     []string
	}{
		{
			name:     "another host",
			psqlMain: "{host: other}",
			want:     []string{"warning ShadowedField spec.chart.values.global.psql.main.host"},
		},
		{
			name:     "another Secret",
			psqlMain: "{password: {secret: other, key: password}}",
			want:     []string{"warning ShadowedField spec.chart.values.global.psql.main.password.secret"},
		},
		{
			name:     "the same host",
			psqlMain: "{host: postgresql}",
		},
		{
			name:     "a setting that the field lacks",
			psqlMain: "{port: 5433}",
		},
	}
	reviewer := newReviewer(t, standInCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			instance := gitLabCore(t, "10.3.0", withChartValue("global.psql.main", tt.psqlMain))
			review := reviewCreate(t, reviewer, instance)

			expectFindings(t, withCode(review.Verdict.Faults, finding.ShadowedField), tt.want...)
		})
	}
}

func TestAChartThatIgnoresTheGatewayIsAdvisedAnIngress(t *testing.T) {
	const version = "9.8.2"
	skipWithoutChart(t, version)
	reviewer := newReviewer(t, publishedCharts(t))

	for _, networking := range []string{sharedGateway, `networking: {gatewayClass: {name: envoy}}`} {
		instance := gitLabCore(t, version, backupStorage, sshLoadBalancer, networking)
		faults := reviewCreate(t, reviewer, instance).Verdict.Faults
		got := fmt.Sprint(withCode(faults, finding.FeatureNeedsVersion))
		if !strings.Contains(got, "global.ingress.class") {
			t.Errorf("with %s: findings = %s, want them to advise an Ingress", networking, got)
		}
	}

	advised := withChartValue("global.ingress", "{class: edge, tls: {secretName: tls}}")
	repaired := reviewCreate(t, reviewer, gitLabCore(t, version, backupStorage, sshLoadBalancer, advised))
	expectNoFindings(t, withCode(repaired.Verdict.Faults, finding.FeatureNeedsVersion, finding.NoRoute))
	expectRendered(t, repaired, "webservice", "ingressClassName:edge")
}

func TestOpenBaoOnAnOldChartIsAdvisedToCopyItsTablesBeforeTheUpgrade(t *testing.T) {
	const version = "9.10.0"
	skipWithoutChart(t, version)

	review := reviewCreate(t, newReviewer(t, publishedCharts(t)), gitLabCore(t, version, withOpenBao()...))

	faults := withCode(review.Verdict.Faults, finding.FeatureNeedsVersion)
	expectFindingText(t, faults, "first copy its tables")
	expectNoFindingText(t, faults, "upgrade first")
}
