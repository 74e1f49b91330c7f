package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// A HelmRelease sets the list env inline, and takes a value from a ConfigMap. Only a target path that names the whole
// list competes with it.
func TestATargetPathIntoAListShadowsNothing(t *testing.T) {
	files := webChart().with(fluxApplyingApps("prod")).with(repoFiles{
		"web/values.yaml":        "replicas: 1\nenv: []\n",
		"web/templates/env.yaml": "# {{ toJson .Values.env }}",
		"apps/settings.yaml":     configMapInDefault("settings") + "data: {key: b}\n",
	})

	tests := []struct {
		name       string
		targetPath string
		wantOutput outputCheck
	}{
		{
			name:       "accepts a path into the list",
			targetPath: "env[0].value",
			wantOutput: doesNotMatch("ShadowedField"),
		},
		{name: "warns of a path to the whole list", targetPath: "env", wantOutput: matches("ShadowedField")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files["apps/release.yaml"] = webHelmRelease(
				"values: {env: [{name: A, value: a}]}",
				"valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: key, targetPath: '"+tt.targetPath+"'}]",
			)

			files.expectRun(t, "validate .", cli.ExitOK, tt.wantOutput)
		})
	}
}
