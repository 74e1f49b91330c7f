package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.

// Helm 4 refuses to install a chart with an unknown apiVersion. Helm 3 did not, so a running release may have one.
func TestValidateRefusesAnUnknownChartAPIVersionLikeHelm4(t *testing.T) {
	runInNewShells(t, newShellWithSetAPIVersion, []scriptCase{
		{
			name: "refuses v3 in a folder",
			script: `
				set_api_version v3
				portcullis helm validate shop ./shop`,
			wantExit:   1,
			wantOutput: `set apiVersion: v2 in its Chart.yaml`,
		},
		{
			name: "refuses a Kubernetes apiVersion in an archive",
			script: `
				set_api_version apps/v1
				COPYFILE_DISABLE=1 tar czf shop.tgz shop
				portcullis helm validate shop ./shop.tgz`,
			wantExit:   1,
			wantOutput: `set apiVersion: v2 in its Chart.yaml`,
		},
		{
			name: "accepts an empty apiVersion",
			script: `
				set_api_version ''
				portcullis helm validate shop ./shop`,
			wantOutput: `^1 passed`,
		},
		{
			name: "accepts v3 in a subchart",
			script: `
				set_api_version v3
				cp -R shop sub && rm -r sub/templates
				mkdir shop/charts && mv sub shop/charts
				set_api_version v2
				portcullis helm validate shop ./shop`,
			wantOutput: `^1 passed`,
		},
		{
			name: "refuses an upgrade that keeps v3",
			script: `
				set_api_version v3
				git_commit
				portcullis helm validate shop ./shop --base HEAD --set replicas=2`,
			wantExit:   1,
			wantOutput: `set apiVersion: v2 in its Chart.yaml`,
		},
		{
			name: "accepts an upgrade from v3 to v2",
			script: `
				set_api_version v3
				git_commit
				set_api_version v2
				portcullis helm validate shop ./shop --base HEAD`,
			wantOutput: `^1 passed`,
		},
		{
			name: "still finds a deleted claim in an upgrade from v3",
			script: `
				set_api_version v3
				git_commit
				set_api_version v2
				rm shop/templates/data.yaml
				portcullis helm validate shop ./shop --base HEAD`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
	})
}

// newShellWithSetAPIVersion returns a shell with the function set_api_version, which rewrites shop/Chart.yaml.
func newShellWithSetAPIVersion(tb testing.TB) shell {
	tb.Helper()

	sh := newShell(tb)
	sh.functions += `
set_api_version() { printf 'apiVersion: %s\nname: shop\nversion: 1.0.0\n' "$1" >shop/Chart.yaml; }
`
	return sh
}
