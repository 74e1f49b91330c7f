package routes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestAMainDatabaseThatReplacesTheFieldGetsAWarning(t *testing.T) {
	const atMain = "warning ShadowedField spec.chart.values.global.psql.main."
	tests := []struct {
		name, main string
		want       []string
	}{
		{name: "another host", main: "{host: other}", want: []string{atMain + "host"}},
		{
			name: "another Secret",
			main: "{password: {secret: other, key: password}}",
			want: []string{atMain + "password.secret"},
		},
		{name: "the same host", main: "{host: postgresql}"},
		{name: "a setting that the field lacks", main: "{port: 5433}"},
	}
	r := reviewerOf(t, standIns(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			found := review(t, r, nil, core(t, "10.3.0", withChartValue("global.psql.main", tt.main)))

			expectVerdict(t, withCode(found.Verdict.Faults, finding.ShadowedField), tt.want...)
		})
	}
}

func TestAChartThatIgnoresTheGatewayIsAdvisedAnIngress(t *testing.T) {
	const version = "9.8.2"
	skipWithoutChart(t, version)
	r := reviewerOf(t, published(t))

	for _, networking := range []string{gateway, `networking: {gatewayClass: {name: envoy}}`} {
		faults := review(t, r, nil, core(t, version, backups, exposed, networking)).Verdict.Faults
		got := fmt.Sprint(withCode(faults, finding.FeatureNeedsVersion))
		if !strings.Contains(got, "global.ingress.class") {
			t.Errorf("with %s: findings = %s, want them to advise an Ingress", networking, got)
		}
	}

	advised := withChartValue("global.ingress", "{class: edge, tls: {secretName: tls}}")
	repaired := review(t, r, nil, core(t, version, backups, exposed, advised))
	expectVerdict(t, withCode(repaired.Verdict.Faults, finding.FeatureNeedsVersion, finding.NoRoute))
	expectRendered(t, repaired, "webservice", "ingressClassName:edge")
}

func TestOpenBaoOnAnOldChartIsAdvisedToCopyItsTablesBeforeTheUpgrade(t *testing.T) {
	const version = "9.10.0"
	skipWithoutChart(t, version)

	found := review(t, reviewerOf(t, published(t)), nil, core(t, version, withOpenBao()...))

	got := fmt.Sprint(withCode(found.Verdict.Faults, finding.FeatureNeedsVersion))
	if !strings.Contains(got, "first copy its tables") || strings.Contains(got, "upgrade first") {
		t.Errorf("findings = %s, want them to advise the copy before the upgrade", got)
	}
}
