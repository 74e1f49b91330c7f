package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.
// The plugin "decrypts" SEALED to hunter2, and every case fails if hunter2 is printed.

// A report on a terminal quotes source lines, so it is the one that could reveal a decrypted value.
func TestValidateReadsValuesThroughAGetterPlugin(t *testing.T) {
	runInNewShells(t, newShellWithSecretsPlugin, []scriptCase{
		{
			name: "locates an invalid value in the encrypted file",
			script: `
				echo 'memory: SEALED' >s.yaml
				export PORTCULLIS_FORCE_TTY=1 NO_COLOR=1
				portcullis helm validate shop ./shop -f v.yaml -f secrets://s.yaml`,
			wantExit:   1,
			wantOutput: `^s.yaml:1:1: error`,
		},
		{
			name: "masks even a short value",
			script: `
				echo 'replicsa: 42' >s.yaml
				export PORTCULLIS_FORCE_TTY=1 NO_COLOR=1
				portcullis helm validate shop ./shop -f v.yaml -f secrets://s.yaml`,
			wantOutput: `replicsa: \[masked\]`,
		},
		{
			name: "checks an upgrade if the encrypted file is unchanged",
			script: `
				git_commit
				echo 'uploads: {enabled: false}' >v.yaml
				export PORTCULLIS_FORCE_TTY=1 NO_COLOR=1
				portcullis helm validate shop ./shop -f v.yaml -f secrets://s.yaml --base HEAD`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name: "asks for --base-values if the encrypted file has changed",
			script: `
				git_commit
				echo 'uploads: {enabled: false}' >s.yaml
				export PORTCULLIS_FORCE_TTY=1 NO_COLOR=1
				portcullis helm validate shop ./shop -f v.yaml -f secrets://s.yaml --base HEAD`,
			wantExit:   2,
			wantOutput: `encrypted.*--base-values`,
		},
		{
			name: "stops if the plugin fails",
			script: `
				rm s.yaml
				export PORTCULLIS_FORCE_TTY=1 NO_COLOR=1
				portcullis helm validate shop ./shop -f v.yaml -f secrets://s.yaml`,
			wantExit:   2,
			wantOutput: `read s.yaml: plugin "secrets" exited`,
		},
	})
}

// The running values are plain text, but may have come from the encrypted file too.
func TestDiffHidesValuesOfAGetterPlugin(t *testing.T) {
	runInNewShells(t, newShellWithSecretsPlugin, []scriptCase{
		{
			name: "shows the changed replicas, but not the changed secret",
			script: `
				echo '{greeting: hunter2-old, replicas: 2}' |
					portcullis helm diff shop ./shop -f v.yaml -f secrets://s.yaml --base-values -`,
			wantOutput: `- ?2\n *\+ ?3`,
		},
		{
			name: "reports the effect of a removed value without printing it",
			script: `
				echo 'tier: hunter2-old' |
					portcullis helm diff shop ./shop -f v.yaml -f secrets://s.yaml --base-values -`,
			wantOutput: `UpdateRefused`,
		},
		{
			name: "masks a value of --set-file",
			script: `
				echo SEALED-new >s.yaml
				echo null | portcullis helm diff shop ./shop --set-file greeting=secrets://s.yaml --base-values -`,
			wantOutput: `masked`,
		},
	})
}

// newShellWithSecretsPlugin returns a shell with a getter for secrets://, the encrypted s.yaml and the plain v.yaml.
func newShellWithSecretsPlugin(tb testing.TB) shell {
	tb.Helper()

	sh := newShell(tb)
	sh.write(tb, "s.yaml", []byte("greeting: SEALED-new\n"))
	sh.write(tb, "v.yaml", []byte("replicas: 3\n"))

	// Like helm-secrets, the getter needs HELM_BIN to name the real Helm.
	sh.setenv("HELM_PLUGINS", tb.TempDir())
	sh.mustRun(tb, `
mkdir "$HELM_PLUGINS/secrets" && cd "$HELM_PLUGINS/secrets"
cat >plugin.yaml <<'END'
name: secrets
version: 1.0.0
downloaders: [{command: get, protocols: [secrets]}]
END
cat >get <<'END'
#!/bin/sh
[ "$HELM_BIN" = helm ] && sed s/SEALED/hunter2/ "${4#secrets://}"
END
chmod +x get`)

	return sh
}
