package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRemediation(t *testing.T) {
	const (
		loss         = "error DataLoss"
		mayLose      = "warning DataLoss"
		refused      = "error UpdateRefused"
		mayBeRefused = "warning UpdateRefused"
	)
	claim := Claim("data", "1Gi", "")
	selector := Workload("Deployment", "web", "<<a|b>>", "a", "")
	remediation := func(settings string) string { return "upgrade: {remediation: {" + settings + "}}" }
	expectOutcomes(t, map[string]outcome{
		"remediation without retries": {Flux(claim+selector, remediation("strategy: uninstall")), refused, ""},
		"remediation without data":    {Flux(Claim("data"+keep, "1Gi", "")+selector, remediation("strategy: uninstall, retries: 1")), mayBeRefused, "installs it again"},
		"last failure remediated":     {Flux(claim+selector, remediation("strategy: uninstall, remediateLastFailure: true")), loss + ", " + refused, ""},
		"remediation turned on":       {Flux(claim, remediation("strategy: <<rollback|uninstall>>, retries: 1")), mayLose, "apps/web.yaml:7"},
	})
}

func TestWhichFailuresAreRemediated(t *testing.T) {
	const uninstalls = "upgrade: {remediation: {strategy: uninstall, remediateLastFailure: true}}"
	invalid := func(metadata string) string { return added(strings.Replace(fixedJob(metadata), "Never", "never", 1)) }
	runStepCases(t, map[string]outcome{
		"no failure":           {Flux(dataClaim("")+filler("<<a|b>>"), uninstalls), "", ""},
		"invalid object":       {Flux(dataClaim("")+invalid("j"), uninstalls), lost, "then uninstalls.*portcullis:ignore"},
		"invalid install hook": {Flux(dataClaim("")+invalid("j"+annotations("helm.sh/hook: pre-install")), uninstalls), "", ""},
		"uncertain refusal":    {Flux(dataClaim("")+Job("j", "ttlSecondsAfterFinished: 60"), uninstalls), atRisk + ", warning UpdateRefused", "upgrade succeeds"},
		"refused crds folder": {Flux(dataClaim(""), uninstalls).With(Files{
			"charts/web/crds/a.yaml": strings.Replace(CRD("example.com", ""), "Namespaced", "<<Namespaced|Cluster>>", 1),
		}), "warning UpdateRefused", ""},
		"the upgrade does not render": {Flux(dataClaim("")+invalid("j")+onlyIf(".Release.IsUpgrade", `{{ fail "no" }}`+"\n"), uninstalls), "", ""},
		"invalid only in an upgrade":  {Flux(dataClaim("")+onlyIf(".Release.IsUpgrade", invalid("j")+"\n"), uninstalls), lost, ""},
		"beside a crds folder":        {Flux(dataClaim("")+invalid("j"), uninstalls).With(Files{"charts/web/crds/a.yaml": CRD("example.com", "")}), lost, ""},
		"refused only server-side": {Flux(dataClaim("")+InWeb("ConfigMap", "a", added("extra: 1")), uninstalls).With(Files{
			".portcullis.yaml": `{version: 1, fluxVersion: "2.9"}`,
		}), atRisk, "(?s)unless the upgrade succeeds.*before 2.8"},
		"another error":         {Flux(dataClaim(""), uninstalls+"\n  values: {a: <<1|2>>}").With(Files{"apps/a.yaml": added(HelmRelease("a", ""))}), "", "error: .*OwnerConflict"},
		"a reinstall fails too": {Flux(invalid("j")+filler("a"), "upgrade: {remediation: {strategy: uninstall, retries: 1}}"), "", "error: .*ObjectInvalid"},
		"perhaps invalid":       {Flux(dataClaim("")+InWeb("ConfigMap", "a", added("extra: 1")), uninstalls), "", "warning: .*ObjectInvalid"},
		"refused by the schema": {Flux(dataClaim("")+ConfigMap("a: '{{ .Values.a }}'"), uninstalls+"\n  install: {disableSchemaValidation: true}\n  values: {a: <<1|x>>}").With(Files{
			"charts/web/values.schema.json": `{"properties": {"a": {"type": "integer"}}}`,
		}), "error SchemaViolation", ""},
		"a rollback cures nothing": {Flux(Workload("Deployment", "web", "<<a|b>>", "a", ""), "upgrade: {remediation: {retries: 1}}"), "error UpdateRefused", ""},
		"a reinstall keeps the CRDs": {Flux(filler("a"), "upgrade: {crds: CreateReplace, remediation: {strategy: uninstall, retries: 1}}").With(Files{
			"charts/web/crds/a.yaml": strings.Replace(CRD("example.com", ""), "Namespaced", "<<Namespaced|Cluster>>", 1),
		}), "error UpdateRefused", ""},
	})
}
