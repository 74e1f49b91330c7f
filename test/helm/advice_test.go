package helm_test

import (
	"strings"
	"testing"
)

// The suggested command must work: it has to find the invalid quantity 4GB in the values file.
// No output may repeat the password hunter2, which sh.expect checks.
func TestWrongInvocationSuggestsAWorkingCommand(t *testing.T) {
	sh := newShell(t)
	sh.mustRun(t, "echo 'memory: 4GB' | tee values.yaml 'my values.yaml'")
	placeholders := strings.NewReplacer("RELEASE", "shop", "CHART", "./shop")

	tests := []struct {
		name  string
		typed string
	}{
		{
			name:  "helm upgrade instead of helm validate",
			typed: "portcullis helm upgrade --install shop ./shop -f values.yaml --set password=hunter2",
		},
		{
			name:  "upgrade without helm",
			typed: "portcullis upgrade --install shop ./shop -f values.yaml",
		},
		{
			name:  "a Helm command after validate",
			typed: "portcullis validate helm upgrade --install shop ./shop -f values.yaml",
		},
		{
			name:  "upgrade after helm validate",
			typed: "portcullis helm validate upgrade --install shop ./shop -f values.yaml",
		},
		{
			name:  "the chart as a flag",
			typed: "portcullis helm validate shop --chart ./shop -f values.yaml",
		},
		{
			name:  "the chart as a flag, without helm",
			typed: "portcullis validate --chart ./shop values.yaml",
		},
		{
			name:  "a file name with a space, without -f",
			typed: "portcullis helm validate shop ./shop 'my values.yaml' --set password=hunter2",
		},
		{
			name:  "no release name and no -f",
			typed: "portcullis helm validate ./shop values.yaml",
		},
		{
			name:  "a second assignment without --set",
			typed: "portcullis helm validate ./shop --set user=shop password=hunter2 values.yaml",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			suggestion := sh.capture(t, scriptCase{
				script:     tt.typed,
				wantExit:   2,
				wantOutput: `\n  (portcullis .*)`,
			})

			sh.expect(t, scriptCase{
				script:     placeholders.Replace(suggestion),
				wantExit:   1,
				wantOutput: `values.yaml:1:1: error: .*4GB`,
			})
		})
	}
}

// Exit code 0 alone would look like a pass.
func TestValidateSaysWhyNothingWasChecked(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "suggests helm validate for a values file",
			script: `
				echo 'uploads: {enabled: false}' >>v.yaml
				portcullis validate v.yaml`,
			wantOutput: `nothing was checked: .* helm validate RELEASE CHART -f v.yaml`,
		},
		{
			name: "says that the base is the current revision",
			script: `
				echo '{apiVersion: v1, kind: Namespace, metadata: {name: a}}' >a.yaml
				git_commit
				portcullis validate --base HEAD .`,
			wantOutput: `nothing was checked: .*current revision`,
		},
	})
}
