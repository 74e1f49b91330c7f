package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A pre-upgrade hook or an early sync wave sees only the objects of the previous revision.
func TestAJobThatRunsBeforeItsConfigMapIsAppliedGetsAWarning(t *testing.T) {
	const mountsModeOfSettings = "volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]"
	settings := ConfigMap{Name: "settings", Namespace: "web", Data: "mode: a"}.YAML()
	upgradedChart := func(template string) Files {
		return FluxRelease{Template: template, WithNamespace: true}.Files().With(Files{
			"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + Changed("1.0.0", "1.0.1") + "\n",
		})
	}
	preUpgradeJob := PodOwner{
		Kind:        "Job",
		Name:        "job",
		Annotations: helmHook("pre-upgrade"),
		PodSpec:     mountsModeOfSettings,
	}.YAML()
	earlyWaveJob := PodOwner{
		Kind:        "Job",
		Name:        "job",
		Annotations: "argocd.argoproj.io/sync-wave: '-1'",
		PodSpec:     mountsModeOfSettings,
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "warns of a hook that needs a new ConfigMap",
			Files:        upgradedChart(EmptyConfigMap("first") + Added(settings+preUpgradeJob)),
			WantFindings: []string{"warning AppliedTooLate"},
			WantOutput:   "the update never finishes",
		},
		{
			Name:  "accepts a hook that needs an existing ConfigMap",
			Files: upgradedChart(settings + Added(preUpgradeJob)),
		},
		{
			Name: "warns of a hook that needs a new key",
			Files: upgradedChart(
				ConfigMap{Name: "settings", Namespace: "web", Data: "a: b" + Added(", mode: a")}.YAML() +
					Added(preUpgradeJob),
			),
			WantFindings: []string{"warning AppliedTooLate"},
			WantOutput:   `key "mode"`,
		},
		{
			Name:         "warns of an early wave that needs a new ConfigMap",
			Files:        ArgoApps{Manifests: EmptyConfigMap("first") + Added(settings+earlyWaveJob)}.Files(),
			WantFindings: []string{"warning AppliedTooLate"},
			WantOutput:   "the update never finishes",
		},
	})
}
