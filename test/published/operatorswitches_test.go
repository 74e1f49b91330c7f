//go:build bridge

package published_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The operator's defaults turn off the Gateway API and the registry, which chart 10 turns on. The test changes each
// default behind these switches in a GitLabCore, and lets Helm's render judge the warnings.
func TestARegistryOrRouteSettingUnderTheOperatorTakesEffectOrGetsAWarning(t *testing.T) {
	if *slipChart == "" {
		t.Skip("-slip-chart names no published chart")
	}

	tests := []struct {
		switchPath string
		sections   []string
		// notJudged are patterns of settings that the test leaves out.
		notJudged []string
		// examples are real settings. The chart drops some of the made-up ones even while the switch is on.
		examples []string
	}{
		{
			switchPath: "global.gatewayApi.enabled",
			sections: []string{
				"global.gatewayApi",
				"gitlab.webservice.gatewayRoute",
				"gitlab.kas.gatewayRoute",
				"gitlab.gitlab-shell.gatewayRoute",
			},
			notJudged: []string{"*.configureCertmanager", "*.installEnvoy"}, // These are switches themselves.
			examples:  []string{"global.gatewayApi.gatewayRef.name", "gitlab.webservice.gatewayRoute.gatewayName"},
		},
		{
			switchPath: "registry.enabled",
			sections:   []string{"global.registry"},
			// These also describe an external registry, or the bucket that backups name.
			notJudged: []string{"*.host", "*.port", "*.api.*", "*.tls.*", "*.tokenIssuer", "*.bucket"},
			examples:  []string{"global.registry.notifications.events.includereferences"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.switchPath, func(t *testing.T) {
			bench := newOperatorBench(t)
			for _, section := range tt.sections {
				at := strings.Split(section, ".")
				defaults, _ := values.At(bench.defaults, at...).(map[string]any)
				bench.collectSettings(defaults, nil, at, []string{tt.switchPath})
			}

			var warned, quiet []changedSetting
			for _, setting := range withoutMatches(bench.settings, tt.notJudged) {
				setting.switches = []string{tt.switchPath}
				switch count := bench.countWarnings(bench.userValuesWith(setting), tt.switchPath); count {
				case 0:
					quiet = append(quiet, setting)
				case 1:
					warned = append(warned, setting)
				default:
					t.Errorf("%s gets %d warnings about its switch, want one", setting, count)
				}
			}
			t.Logf("these settings get a warning: %v, and these get none: %v", warned, quiet)
			if len(warned) == 0 {
				t.Fatal("no setting gets a warning")
			}

			bench.checkNoEffect(t, warned)
			bench.checkNeedNoSwitch(t, quiet)
			for _, example := range tt.examples {
				bench.checkAdviceUnderOperator(t, example, tt.switchPath)
			}
		})
	}
}

// operatorBench is a switchBench whose base is what the operator passes to Helm for some values of a user.
type operatorBench struct {
	*switchBench
	operator   *gate
	userValues map[string]any
}

// newOperatorBench returns a bench for the correct values without those of the Gateway API and the registry.
func newOperatorBench(t *testing.T) operatorBench {
	t.Helper()
	b := operatorBench{switchBench: newSwitchBench(t, "{}"), operator: newGate(t, *slipChart)}

	b.userValues = decodeValues(t, correctValues(t))
	global, _ := b.userValues["global"].(map[string]any)
	delete(global, "gatewayApi")
	delete(global, "registry")
	delete(b.userValues, "registry")

	b.base = b.operator.effective(b.userValues)
	b.settings = nil
	b.renderBase(t)
	return b
}

// userValuesWith returns the user's values with some settings.
func (b operatorBench) userValuesWith(changed ...changedSetting) map[string]any {
	tree := runtime.DeepCopyJSON(b.userValues)
	for _, setting := range changed {
		setValue(tree, setting.path, runtime.DeepCopyJSONValue(setting.value))
	}
	return tree
}

// countWarnings returns how many findings about a GitLabCore tell its user to turn on a switch.
func (b operatorBench) countWarnings(userValues map[string]any, switchPath string) int {
	const noRender = true
	return len(slices.DeleteFunc(b.operator.review(userValues, noRender).faults, func(fault finding.Fault) bool {
		return !strings.HasPrefix(fault.RemedyText(), "set "+switchPath+" to true")
	}))
}

// checkAdviceUnderOperator sets a value, and then writes its switch as the warning advises. Either position has to end
// the warning, and only "true" may bring the value into the render.
func (b operatorBench) checkAdviceUnderOperator(t *testing.T, settingPath, switchPath string) {
	t.Helper()
	const mark = "marked-value"
	userValues := b.userValuesWith(changedSetting{path: strings.Split(settingPath, "."), value: mark})
	if count := b.countWarnings(userValues, switchPath); count != 1 {
		t.Errorf("%s gets %d warnings about its switch, want one", settingPath, count)
	}

	for _, isOn := range []bool{false, true} {
		setValue(userValues, strings.Split(switchPath, "."), isOn)
		if count := b.countWarnings(userValues, switchPath); count > 0 {
			t.Errorf("with %s: %t, %s gets %d warnings, want none", switchPath, isOn, settingPath, count)
		}

		files, err := b.helm.render(b.operator.effective(userValues))
		if err != nil {
			t.Fatalf("with %s: %t: %v", switchPath, isOn, err)
		}
		if isRendered := strings.Contains(b.joinStableFiles(files), mark); isRendered != isOn {
			t.Errorf("with %s: %t, %s is rendered: %t", switchPath, isOn, settingPath, isRendered)
		}
	}
}
