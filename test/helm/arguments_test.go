package helm_test

import "testing"

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.

// A user can paste the arguments of "helm upgrade" unchanged.
func TestValidateAcceptsTheArgumentsOfHelmUpgrade(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "accepts the flags that control the rollout",
			script: `
				portcullis helm validate shop ./shop --install --wait --timeout 600s --create-namespace -n shop`,
			wantOutput: `^1 passed, 0 failed`,
		},
		{
			name: "accepts the flags that connect to the cluster",
			script: `
				portcullis helm validate shop ./shop \
					--kube-token hunter2 --kube-as-user ci --kube-insecure-skip-tls-verify`,
			wantOutput: `^1 passed`,
		},
		{
			name: "accepts a chart archive of any name",
			script: `
				COPYFILE_DISABLE=1 tar czf s.tar.gz shop
				portcullis helm validate shop s.tar.gz`,
			wantOutput: `^1 passed`,
		},
	})
}

// Each case sets the invalid tier=1, because the error shows the namespace of the release.
func TestValidateChoosesTheNamespaceLikeHelm(t *testing.T) {
	const kubeconfig = `
current-context: a
clusters:
  - {name: c, cluster: {server: "https://cluster.invalid"}}
contexts:
  - {name: a, context: {cluster: c, namespace: prod}}
  - {name: b, context: {cluster: c, namespace: test}}
`
	newShellWithKubeconfig := func(tb testing.TB) shell {
		tb.Helper()

		sh := newShell(tb)
		sh.write(tb, "kubeconfig", []byte(kubeconfig))
		return sh
	}

	runInNewShells(t, newShellWithKubeconfig, []scriptCase{
		{
			name:       "uses the current context, and skips a missing file in KUBECONFIG",
			script:     `KUBECONFIG=none:kubeconfig portcullis helm validate shop ./shop --set tier=1`,
			wantExit:   1,
			wantOutput: `Release prod/shop`,
		},
		{
			name:       "uses the context of --kube-context",
			script:     `portcullis helm validate shop ./shop --set tier=1 --kubeconfig kubeconfig --kube-context b`,
			wantExit:   1,
			wantOutput: `Release test/shop`,
		},
		{
			name:       "prefers -n to the context",
			script:     `portcullis helm validate shop ./shop --set tier=1 --kubeconfig kubeconfig -n own`,
			wantExit:   1,
			wantOutput: `Release own/shop`,
		},
	})
}
