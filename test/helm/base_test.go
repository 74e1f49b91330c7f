package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.
// The chart renders a PersistentVolumeClaim from "uploads", and an immutable selector from "tier".

// --base takes the running chart and values from a Git revision.
func TestValidateChecksAnUpgradeFromAGitRevision(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "refuses a value that deletes the claim, and says how to keep it",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				echo 'uploads: {enabled: false}' >>v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantExit:   1,
			wantOutput: `^v.yaml:2:11: error: .*kubectl annotate.*to the reported line`,
		},
		{
			name: "accepts the deletion with an ignore comment",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				echo '# portcullis:ignore DataLoss empty' >>v.yaml
				echo 'uploads: {enabled: false}' >>v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantOutput: `1 ignored`,
		},
		{
			name: "refuses a value that turns the claim into a hook",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				printf 'replicas: 3\nuploads: {hook: true}' >v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantExit:   1,
			wantOutput: `^v.yaml:2:11: error: .*becomes a hook.*; revert`,
		},
		{
			name: "asks to apply a new CRD, which Helm skips in an upgrade",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				mkdir shop/crds
				echo 'apiVersion: apiextensions.k8s.io/v1' >shop/crds/a.yaml
				echo 'kind: CustomResourceDefinition' >>shop/crds/a.yaml
				echo 'metadata: {name: as.example.com}' >>shop/crds/a.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantOutput: `as.example.com; apply these CRDs`,
		},
		{
			name: "refuses the removal of the claim's template",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				rm shop/templates/data.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name: "says so if nothing has changed",
			script: `
				echo 'replicas: 2' >v.yaml
				git_commit
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantOutput: `no change was checked`,
		},
		{
			name: "stops if the values file was never committed",
			script: `
				git_commit
				echo 'uploads: {enabled: false}' >>v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base HEAD`,
			wantExit:   2,
			wantOutput: `HEAD has none of the values files`,
		},
	})
}

// --base-values takes the output of "helm get values", which is "null" for a release without values.
func TestValidateChecksAnUpgradeFromTheRunningValues(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "points to the configuration file for an ignore, as a flag takes no comment",
			script: `
				echo null | portcullis helm validate shop ./shop --set uploads.enabled=false --base-values -`,
			wantExit:   1,
			wantOutput: `"ignores" in .portcullis.yaml`,
		},
		{
			name: "blames a running value that the upgrade omits",
			script: `
				printf 'USER-SUPPLIED VALUES:\ntier: a\n' |
					portcullis helm validate shop ./shop --set replicas=2 --base-values -`,
			wantExit:   1,
			wantOutput: `^stdin:2:1: .*UpdateRefused`,
		},
		{
			name:       "keeps the running values if the upgrade gives none",
			script:     `echo 'tier: a' | portcullis helm validate shop ./shop --base-values - --base-chart ./shop`,
			wantOutput: `Helm keeps the values`,
		},
		{
			name: "refuses an invalid value that a failed upgrade has already recorded",
			script: `
				echo 'memory: 4GB' >v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base-values v.yaml`,
			wantExit:   1,
			wantOutput: `ObjectInvalid`,
		},
		{
			name: "points to helm history if the chart and the values are equal, as in a retry",
			script: `
				echo 'replicas: 2' |
					portcullis helm validate shop ./shop --set replicas=2 --base-values - --base-chart ./shop`,
			wantOutput: `no change was checked.*helm history`,
		},
		{
			name:       "stops if the values are equal, and the running chart is not named",
			script:     `echo 'replicas: 2' | portcullis helm validate shop ./shop --set replicas=2 --base-values -`,
			wantExit:   2,
			wantOutput: `name the running chart with --base-chart \[NotCompared\]`,
		},
		{
			name: "stops there too if it also writes a diff",
			script: `
				echo 'replicas: 2' |
					portcullis helm validate shop ./shop --set replicas=2 --base-values - --report diff-text=diff.txt`,
			wantExit:   2,
			wantOutput: `NotCompared`,
		},
		{
			name: "masks the old and the new value of a file that git-crypt encrypts",
			script: `
				git_commit
				echo 'v.yaml filter=git-crypt' >.gitattributes
				echo 'tier: hunter2-new' >v.yaml
				echo 'tier: hunter2-old' | portcullis helm validate shop ./shop -f v.yaml --base-values -`,
			wantExit:   1,
			wantOutput: `UpdateRefused`,
		},
		{
			name:       "stops on empty input",
			script:     `true | portcullis helm validate shop ./shop --base-values -`,
			wantExit:   2,
			wantOutput: `did helm get values fail`,
		},
	})
}

// --base-version names the running chart. The folder ./shop has version 1.0.0.
func TestValidateChecksAnUpgradeFromAChartVersion(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "still warns of a misspelt key, and says that the running values are unknown",
			script: `
				echo 'replicsa: 2' >v.yaml
				portcullis helm validate shop ./shop -f v.yaml --base-version 1.0.0`,
			wantOutput: `"replicas"(?s:.*)values were not compared`,
		},
		{
			name:       "accepts the version as helm list prints it",
			script:     `portcullis helm validate shop ./shop --base-version shop-1.0.0`,
			wantOutput: `^1 passed`,
		},
		{
			name:       "asks for --base-chart if the version names another chart",
			script:     `portcullis helm validate shop ./shop --base-version web-1.0.0`,
			wantExit:   2,
			wantOutput: `--base-chart`,
		},
		{
			name:       "asks for --base-chart if the folder has another version",
			script:     `portcullis helm validate shop ./shop --base-version 0.9.0`,
			wantExit:   2,
			wantOutput: `--base-chart`,
		},
	})
}
