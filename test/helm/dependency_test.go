package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.

// The advice for a dependency that is missing from charts/ uses only commands and flags that Helm has.
func TestValidateSaysHowToGetAMissingDependency(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "suggests helm dependency build",
			script: `
				echo 'dependencies: [{name: db, version: 1.0.0}]' >>shop/Chart.yaml
				portcullis helm validate shop ./shop`,
			wantExit:   2,
			wantOutput: `helm dependency build`,
		},
		// Plain HTTP is refused before any request, so this case needs no server.
		{
			name: "suggests --plain-http if --dependency-update meets an HTTP repository",
			script: `
				echo 'dependencies: [{name: web, version: 1.2.0, repository: "@own"}]' >>shop/Chart.yaml
				echo 'repositories: [{name: own, url: "http://127.0.0.1:1"}]' >own.yaml
				portcullis helm validate shop ./shop --dependency-update --repository-config own.yaml`,
			wantExit:   2,
			wantOutput: `use --plain-http \[ChartPending\]`,
		},
	})
}
