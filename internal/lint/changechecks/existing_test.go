package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestOldFindings(t *testing.T) {
	pullPolicy := Workload("Deployment", "web", "a", "a:{{ .Values.tag }}', imagePullPolicy: '{{ .Values.policy }}", "")
	expectExactly(t, map[string]outcome{
		"old finding":       {Bumped(Flux(pullPolicy, "<<|# moved\n  >>values: {tag: <<a|b>>, policy: always}"), "{tag: a, policy: Always}"), "", ""},
		"another bad value": {Bumped(Flux(pullPolicy, "values: {policy: <<always|never>>}"), "{tag: a, policy: Always}"), "error ObjectInvalid", ""},
	})
}

func TestOldGapsAndWarningsStayOld(t *testing.T) {
	const lookup = `{{ if not (lookup "v1" "Secret" "web" "a") }}{{ fail "no" }}{{ end }}`
	newCRD := Files{"apps/crd.yaml": added(CRD("example.com", ""))}
	moved := func(template, values string) Files {
		return ChartInCluster(template, "<<values: "+values+"|valuesFrom: [{kind: ConfigMap, name: values}]>>").With(Files{
			"apps/values.yaml": added(InWeb("ConfigMap", "values", "data: {values.yaml: '"+values+"'}")), "charts/web/values.yaml": "policy: Always\n",
		})
	}
	server := Workload("Deployment", "web", "a", "a:1', imagePullPolicy: '{{ .Values.policy }}", "")
	for name, v := range map[string]verdict{
		"gap beside a new CRD":   {ChartInCluster(lookup, "").With(newCRD), 0, "not checked in the base either", anyFinding},
		"gap of an edited one":   {ChartInCluster(lookup, "values: {a: <<1|2>>}").With(newCRD), 2, "RenderSkipped", ""},
		"error from a new CRD":   {ChartInCluster(`{{ if .Capabilities.APIVersions.Has "example.com/v1" }}{{ fail "no" }}{{ end }}`, "").With(newCRD), 1, "RenderFailed", ""},
		"rendered problem moves": {moved(server, "{policy: always}"), 0, "1 existing", anyFinding},
		"unknown value moves":    {moved(server, "{polcy: Never}"), 0, "1 existing", anyFinding},
	} {
		t.Run(name, v.check)
	}
}
