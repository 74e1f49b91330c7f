package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestUpgrades(t *testing.T) {
	const (
		changed      = "values: {a: <<1|2>>}"
		loss         = "error DataLoss"
		mayLose      = "warning DataLoss"
		refused      = "error UpdateRefused"
		mayBeRefused = "warning UpdateRefused"
		ownSecret    = `{{ $old := lookup "v1" "Secret" .Release.Namespace "auth" }}`
	)
	claim := Claim("data", "1Gi", "")
	jobHook := func(more string) string {
		return Job("j"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"+more), "")
	}
	invalid := func(metadata string) string { return strings.Replace(fixedJob(metadata), "Never", "never", 1) }
	schema := Files{"charts/web/values.schema.json": `{"properties": {"a": {"type": "integer"}}}`}
	expectOutcomes(t, map[string]outcome{
		"claim at install":            {Flux(onlyIf(".Release.IsInstall", claim), changed), loss, "apps/web.yaml:7"},
		"claim at revision 1":         {Flux(onlyIf("eq .Release.Revision 1", claim), changed), loss, ""},
		"claim unless it exists":      {Flux(onlyIf(`not (lookup "v1" "PersistentVolumeClaim" "web" "data")`, claim), changed), mayLose, ""},
		"interval starts no upgrade":  {Flux(onlyIf(".Release.IsInstall", claim), "timeout: <<1m|2m>>"), "", ""},
		"suspended":                   {Flux(onlyIf(".Release.IsInstall", claim), "suspend: true\n  "+changed), "", ""},
		"claim at upgrade stays":      {Flux(onlyIf(".Release.IsUpgrade", claim), changed), "", ""},
		"claim at upgrade removed":    {Flux(onlyIf(".Release.IsUpgrade", removed(claim)), ""), mayLose, "first upgrade"},
		"Argo CD only installs":       {Argo(onlyIf(".Release.IsInstall", claim)+ConfigMap("a: <<b|c>>"), "web", prune), "", ""},
		"Argo CD keeps revision 1":    {Argo(Job("'j-{{ .Release.Revision }}'", ""), "web", prune), refused, ""},
		"revision inside a name":      {Flux(Job("'db-r{{ .Release.Revision }}-migrate-job'", ""), ""), "", ""},
		"date inside a name":          {Flux(Job(`'db-{{ date "20060102" now }}-migrate-job'`, ""), ""), "", ""},
		"revision in a Job":           {Flux(strings.Replace(fixedJob("j"), "a:1", "a:{{ .Release.Revision }}", 1), changed), refused, ""},
		"clock in a Job":              {Flux(strings.Replace(fixedJob("j"), "a:1", `a:{{ date "20060102" now }}`, 1), changed), refused, ""},
		"revision in a Deployment":    {Flux(Workload("Deployment", "web", "a", "a:{{ .Release.Revision }}", ""), changed), "", ""},
		"Job of upgrades":             {Flux(onlyIf(".Release.IsUpgrade", Job("j", "")), ""), mayBeRefused, "first upgrade"},
		"invalid on upgrade":          {Flux(onlyIf(".Release.IsUpgrade", invalid("j")), changed), "error ObjectInvalid", "apps/web.yaml:7"},
		"invalid on install":          {Flux("<<|"+invalid("j"+annotations("helm.sh/hook: pre-install"))+">>", ""), "warning ObjectInvalid", "new cluster"},
		"install fails":               {Flux(claim+onlyIf("and .Release.IsInstall (eq (int .Values.a) 2)", `{{ fail "no" }}`), changed), "warning RenderFailed", "new cluster"},
		"upgrade finds its Secret":    {Flux(ownSecret+onlyIf("and .Release.IsUpgrade (not $old.data)", `{{ fail "no" }}`)+Object("v1", "Secret", "auth", "stringData: {a: b}"), changed), "", ""},
		"upgrade needs a live Secret": {Flux(ownSecret+onlyIf("and .Release.IsUpgrade (not $old)", `{{ fail "no" }}`), changed), "", "compared as installs"},
		"upgrade with unknown values": {Flux(onlyIf(".Release.IsUpgrade", `{{ fail "no" }}`), changed+"\n  valuesFrom: [{kind: Secret, name: more}]"), "warning RenderFailed", ""},
		"hook that is not deleted":    {Flux(jobHook(", helm.sh/hook-delete-policy: hook-failed"), ""), refused, ""},
		"hook that is deleted":        {Flux(jobHook(""), ""), "", ""},
		"hooks share a name":          {Flux(fixedJob("j")+"<<|"+fixedJob("j"+annotations("helm.sh/hook: pre-delete"))+">>", "postRenderStrategy: combined"), "error PostRenderFailed", ""},
		"hooks kept apart":            {Flux(fixedJob("j")+"<<|"+fixedJob("j"+annotations("helm.sh/hook: pre-delete"))+">>", "postRenderStrategy: separate"), "", ""},
		"preserved value":             {Flux(onlyIf(".Values.claim", claim), "upgrade: {preserveValues: true}\n  <<values: {claim: true}|>>"), "", ""},
		"preserved value turned off":  {Flux(onlyIf(".Values.claim", claim), "upgrade: {preserveValues: true}\n  values: {claim: <<true|false>>}"), "error DataLoss", ""},
		"schema off for upgrades":     {Flux(claim, "upgrade: {disableSchemaValidation: true}\n  values: {a: <<1|x>>}").With(schema), "warning SchemaViolation", ""},
		"schema on for the install": {Flux(claim, "").With(schema).With(Files{
			"apps/ns.yaml": Object("v1", "Namespace", "web", ""), "apps/web.yaml": "<<|" + HelmRelease("web", "upgrade: {disableSchemaValidation: true}\n  values: {a: x}") + ">>",
		}), "error SchemaViolation", ""},
	})
}
