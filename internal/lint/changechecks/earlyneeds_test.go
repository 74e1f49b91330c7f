package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestEarlyNeeds(t *testing.T) {
	const late = "warning AppliedTooLate"
	reads := func(kind, metadata string) string {
		return PodOf(kind, metadata, "volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]")
	}
	settings := InWeb("ConfigMap", "settings", "data: {mode: a}")
	versioned := func(template string) Files {
		return ChartInCluster(template, "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.<<0|1>>\n"})
	}
	expectOfChanges(t, map[string]expectation{
		"upgrade hook":         {versioned(InWeb("ConfigMap", "first", "") + "<<|" + settings + reads("Job", "job"+HelmHook("pre-upgrade", "0")) + ">>"), late, `never finishes`},
		"upgrade hook, before": {versioned(settings + "<<|" + reads("Job", "job"+HelmHook("pre-upgrade", "0")) + ">>"), "", ""},
		"new key for a hook": {versioned(InWeb("ConfigMap", "settings", "data: {a: b<<|, mode: a>>}") + "<<|" + reads("Job", "job"+HelmHook("pre-upgrade", "0")) + ">>"),
			late, `key "mode"`},
		"new object for a wave": {Synced(InWeb("ConfigMap", "first", "")+"<<|"+settings+reads("Job", "job"+InWave("-1"))+">>", ""), late, `never finishes`},
	})
}
