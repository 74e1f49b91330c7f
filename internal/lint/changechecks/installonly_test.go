package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestObjectsOfTheInstall(t *testing.T) {
	user := PodOf("Deployment", "server", "volumes: [{name: s, configMap: {name: settings}}]")
	once := func(metadata string) string {
		return onlyIf(".Release.IsInstall", Object("v1", "ConfigMap", "settings"+metadata, ""))
	}
	const changed = "values: {a: <<1|2>>}"
	expectOutcomes(t, map[string]outcome{
		"needed":     {Flux(once("")+user, changed), "warning ReferenceMissing", "only at install"},
		"kept":       {Flux(once(keep)+user, changed), "", ""},
		"not needed": {Flux(once(""), changed), "", ""},
	})
}
