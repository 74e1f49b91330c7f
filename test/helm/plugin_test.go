package helm_test

import "testing"

// installPlugin writes a getter that, like helm-secrets, needs the real Helm. It "decrypts" the word SEALED.
const installPlugin = `export HELM_PLUGINS=~/plugins; mkdir -p ~/plugins/secrets
printf 'name: secrets\nversion: 1.0.0\ndownloaders: [{command: get, protocols: [secrets]}]' >~/plugins/secrets/plugin.yaml
printf '#!/bin/sh\n[ "$HELM_BIN" = helm ] && sed s/SEALED/hunter2/ "${4#secrets://}"' >~/plugins/secrets/get
chmod +x ~/plugins/secrets/get; echo 'greeting: SEALED-new' >s.yaml; echo 'replicas: 3' >v.yaml
`

func testPlugins(t *testing.T, command string) {
	t.Helper()
	const (
		release  = " shop ./shop -f v.yaml -f secrets://s.yaml "
		validate = onTerminal + "portcullis helm validate" + release
		diff     = "portcullis helm diff" + release
	)
	for name, c := range map[string]trial{
		"an invalid value":  {"echo 'memory: SEALED' >s.yaml;" + validate, 1, `^s.yaml:1:1: error`},
		"a short value":     {"echo 'replicsa: 42' >s.yaml;" + validate, 0, `replicsa: \[masked\]`},
		"a changed value":   {"echo '{greeting: hunter2-old, replicas: 2}' |" + diff + "--base-values -", 0, `- ?2\n *\+ ?3`},
		"a removed value":   {"echo 'tier: hunter2-old' |" + diff + "--base-values -", 0, `UpdateRefused`},
		"a single value":    {"echo SEALED-new >s.yaml; echo null | portcullis helm diff shop ./shop --set-file greeting=secrets://s.yaml --base-values -", 0, `masked`},
		"an unchanged file": {"commit; echo 'uploads: {enabled: false}' >v.yaml;" + validate + "--base HEAD", 1, `DataLoss`},
		"a changed file":    {"commit; echo 'uploads: {enabled: false}' >s.yaml;" + validate + "--base HEAD", 2, `encrypted.*--base-values`},
		"a failure":         {"rm s.yaml;" + validate, 2, `read s.yaml: plugin "secrets" exited`},
	} {
		c.script = installPlugin + c.script
		t.Run(name, func(t *testing.T) { c.check(t, newShell(t, command)) })
	}
}
