package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Helm does not run install hooks in an upgrade, so a running release never gets what they add.
func TestAnUpgradeThatNeedsANewInstallHookGetsAWarning(t *testing.T) {
	settingsHook := func(events, data string) string {
		return ConfigMap{Name: "settings", Namespace: "web", Annotations: helmHook(events), Data: data}.YAML()
	}
	// deployment starts to mount the key mode of the ConfigMap settings.
	deployment := PodOwner{
		Kind:    "Deployment",
		Name:    "web",
		PodSpec: Added("volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]"),
	}.YAML()

	RunCases(t, []Case{
		{
			Name: "warns of a new install hook",
			Files: FluxRelease{
				Template:      Added(settingsHook("pre-install", "mode: a")) + deployment,
				WithNamespace: true,
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "ConfigMap web/settings is an install hook",
		},
		{
			Name: "warns of a new key in an install hook",
			Files: FluxRelease{
				Template:      settingsHook("pre-install", "a: b"+Added(", mode: a")) + deployment,
				WithNamespace: true,
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   `its new key "mode"`,
		},
		{
			Name: "warns of a ConfigMap that becomes an install hook",
			Files: FluxRelease{
				Template: ConfigMap{
					Name:      "settings",
					Namespace: "web",
					Metadata:  Added(annotations(helmHook("pre-install"))),
					Data:      "mode: a",
				}.YAML() + deployment,
				WithNamespace: true,
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
		},
		{
			Name: "accepts a key that the install already created",
			Files: FluxRelease{
				Template:      settingsHook("pre-install", "mode: "+Changed("a", "b")) + deployment,
				WithNamespace: true,
			}.Files(),
		},
		{
			Name: "accepts a new hook that upgrades run too",
			Files: FluxRelease{
				Template:      Added(settingsHook("pre-install,pre-upgrade", "mode: a")) + deployment,
				WithNamespace: true,
			}.Files(),
		},
		{
			Name: "accepts a new install hook under Argo CD, which runs it in every sync",
			Files: ArgoRelease{
				Template: Added(settingsHook("pre-install", "mode: a")) + deployment,
				Spec:     AutomatedPrune,
			}.Files(),
		},
	})
}
