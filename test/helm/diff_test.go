package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.

// The diff compares rendered objects, not values. Every case also fails if the password hunter2 is printed.
func TestDiffShowsTheObjectsThatAnUpgradeChanges(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "traces a changed field to its line, and fails with --exit-code",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				echo 'replicas: 3' >v.yaml
				portcullis helm diff shop ./shop -f v.yaml --base HEAD --exit-code`,
			wantExit:   1,
			wantOutput: `spec.replicas +from v.yaml:1`,
		},
		{
			name: "assumes unchanged values if only the running version is given",
			script: `
				echo 'uploads: {enabled: false}' >>v.yaml
				portcullis helm diff shop ./shop -f v.yaml --base-version 1.0.0`,
			wantOutput: `^0 objects changed`,
		},
		{
			name:       "shows no change for the tag of a disabled Job",
			script:     `echo null | portcullis helm diff shop ./shop --set migration.tag=v2 --base-values -`,
			wantOutput: `^0 objects changed`,
		},
		{
			name: "counts a changed password without printing it",
			script: `
				echo 'password: hunter2-old' |
					portcullis helm diff shop ./shop --set password=hunter2-new --base-values -`,
			wantOutput: `^1 object changed`,
		},
	})
}
