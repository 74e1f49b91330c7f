//go:build bridge

package published_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A component's maps "ingress" and "gatewayRoute" follow a global switch. Chart 10 leaves the first off by default,
// and chart 9 the second. The test changes each default in these maps, and lets Helm's render judge the warnings.
func TestARouteSettingTakesEffectOrGetsAWarning(t *testing.T) {
	if *slipChart == "" {
		t.Skip("-slip-chart names no published chart")
	}

	bench := newSwitchBench(t, `
global: {ingress: null, gatewayApi: {enabled: null}, pages: {enabled: true}}
registry: {enabled: true}`)
	key, globalSwitch := "ingress", "global.ingress.enabled"
	if values.At(bench.defaults, "global", "ingress", "enabled") == true {
		key, globalSwitch = "gatewayRoute", "global.gatewayApi.enabled"
	}

	components := []string{"gitlab.webservice", "gitlab.kas", "gitlab.gitlab-pages", "gitlab.gitlab-shell", "registry"}
	bench.settings = nil
	for _, component := range components {
		at := append(strings.Split(component, "."), key)
		defaults, _ := values.At(bench.defaults, at...).(map[string]any)
		bench.collectSettings(defaults, nil, at, []string{globalSwitch})
	}

	var warned, quiet []changedSetting
	for _, setting := range bench.settings {
		switch {
		case slices.Contains(setting.path, "configureCertmanager"):
			// Its default is null, and the chart fails on the text that the bench puts there.
		case slices.Contains(bench.advisedSwitches(setting), globalSwitch):
			warned = append(warned, setting)
		default:
			quiet = append(quiet, setting)
		}
	}
	t.Logf("%d settings get a warning, and these get none: %v", len(warned), quiet)
	if len(warned) == 0 {
		t.Fatal("no setting gets a warning")
	}

	bench.checkNoEffect(t, warned)
	// A certificate's Secret takes effect without an Ingress only under keys that have no default.
	bench.checkNeedNoSwitch(t, withoutMatches(quiet, []string{"*.ingress.tls"}))
	bench.checkAdvice(t, groupBySwitch(warned))
}
