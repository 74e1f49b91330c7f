package plan_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// TestValuesAreCheckedAgainstEveryChartOnTheWay uses that chart 10.5 brings sessionExpireMinutes and drops defaultTheme.
func TestValuesAreCheckedAgainstEveryChartOnTheWay(t *testing.T) {
	facts := build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.2.1", "10.3.0", "10.4.0", "10.4.1", "10.5.0"))}
	const expire = "spec.chart.values.global.appConfig.sessionExpireMinutes"
	cases := map[string]struct {
		ran, to, values string
		class           bool
		// want is the field of each error, with the chart that refuses it, and "on the way" where that is not the target.
		want []string
	}{
		"a value that only the target knows is refused by the chart before it": {
			ran: "10.3.0", to: "10.5.0", values: `{"global":{"appConfig":{"sessionExpireMinutes":60}}}`, want: []string{expire + " 10.4.1 on the way"}},
		"what several charts refuse is told once, of the first": {
			ran: "10.2.1", to: "10.5.0", values: `{"global":{"appConfig":{"sessionExpireMinutes":60}}}`, want: []string{expire + " 10.3.0 on the way"}},
		"the chart that runs is not on the way": {
			ran: "10.4.1", to: "10.5.0", values: `{"global":{"appConfig":{"sessionExpireMinutes":60}}}`},
		"what the target refuses as well is told of the target": {
			ran: "10.2.1", to: "10.5.0", values: `{"global":{"hosts":{"https":"yes"}}}`, want: []string{"spec.chart.values.global.hosts.https 10.5.0"}},
		"a value that the charts before the target still know": {
			ran: "10.2.1", to: "10.5.0", values: `{"global":{"appConfig":{"defaultTheme":2}}}`, want: []string{"spec.chart.values.global.appConfig.defaultTheme 10.5.0"}},
		"a field that the charts before the target do not support yet": {
			ran: "10.2.1", to: "10.5.0", class: true, want: []string{"spec.networking.gatewayClass 10.3.0 on the way"}},
		"values that differ by chart version are derived for each": {ran: "10.2.1", to: "10.5.0"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
				c.Spec.Version, c.Status.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: tc.to}, tc.ran
				if tc.values != "" {
					c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(tc.values)}
				}
				if tc.class {
					c.Spec.Networking = &v2alpha1.Networking{GatewayClass: &v2alpha1.GatewayClass{Name: "envoy"}}
				}
			})
			p, err := plan.Compose(t.Context(), build.Tools(render.Render), gather(t, facts, core), plan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range (finding.Verdict{Faults: p.Faults}).Errors() {
				got = append(got, f.Field+refusedBy(f.Text(), tc.to))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("errors (-want +got):\n%s\n%+v", diff, p.Faults)
			}
		})
	}
}

// refusedBy names the one chart version that a message is about, apart from the target of the upgrade.
func refusedBy(message, target string) string {
	passing := strings.Contains(message, "; the upgrade to "+target+" goes through this chart")
	for _, v := range []string{"10.2.1", "10.3.0", "10.4.1", "10.5.0"} {
		if strings.Contains(message, "gitlab "+v) || strings.Contains(message, "the version is "+v) {
			if passing {
				return " " + v + " on the way"
			}
			return " " + v
		}
	}
	return ""
}
