package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The first upgrade deletes an object that the chart renders only at install.
func TestAnUpgradeWarnsOfANeededObjectThatOnlyTheInstallRenders(t *testing.T) {
	deployment := PodOwner{
		Kind:    "Deployment",
		Name:    "server",
		PodSpec: "volumes: [{name: s, configMap: {name: settings}}]",
	}.YAML()
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade, though no template needs the value.
	settings := Object{Kind: "ConfigMap", Name: "settings"}.YAML()
	keptSettings := Object{Kind: "ConfigMap", Name: "settings", Annotations: helmKeepPolicy}.YAML()

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "warns of a ConfigMap that a Deployment mounts",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsInstall", settings) + deployment,
				Spec:     changedValues,
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "the chart renders ConfigMap web/settings only at install",
		},
		{
			Name: "accepts a mounted ConfigMap with the keep policy",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsInstall", keptSettings) + deployment,
				Spec:     changedValues,
			}.Files(),
		},
		{
			Name:  "accepts a ConfigMap that nothing uses",
			Files: FluxRelease{Template: renderedIf(".Release.IsInstall", settings), Spec: changedValues}.Files(),
		},
	})
}
