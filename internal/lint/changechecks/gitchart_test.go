package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestGitCharts(t *testing.T) {
	optional := func(condition string) string {
		return filler("web") + "{{ if " + condition + " }}\n" + dataClaim("") + "{{ end }}"
	}
	release := func(template, values, version string) Files {
		files := Flux(template, "values: "+values)
		return files.With(Files{
			"apps/web.yaml":         strings.Replace(files["apps/web.yaml"], "reconcileStrategy: Revision, ", "", 1),
			"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + version + "\n",
		})
	}
	const same, raised = "1.0.0", "<<1.0.0|1.1.0>>"
	renamedKey := optional(".Values.<<old|new>>")
	runStepCases(t, map[string]outcome{
		"not bumped":             {release(ConfigMap("a: <<b|c>>"), "{}", same), notDeployed, "Chart.yaml:3"},
		"only a comment":         {release("{{/* <<a|b>> */}}\n"+ConfigMap("a: b"), "{}", same), "", ""},
		"loss waits for a bump":  {release(filler("web")+removed(dataClaim("")), "{}", same), atRisk + ", " + notDeployed, "once the chart is deployed"},
		"new values, old chart":  {release(renamedKey, "{<<old|new>>: true}", same), lost + ", " + notDeployed, ""},
		"key renamed":            {release(renamedKey, "{<<old|new>>: true}", raised), lost, "before the new chart arrives(?s:.*)first deploy the annotation"},
		"chart takes both keys":  {release(optional("<<.Values.old|or .Values.old .Values.new>>"), "{<<old|new>>: true}", raised), lost, "commit the chart first"},
		"values have both keys":  {release(renamedKey, "{old: true<<|, new: true>>}", raised), lost, "commit the new values first"},
		"unrelated value":        {release(optional(".Values.old")+"<<|\n# b>>", "{old: true, a: <<1|2>>}", raised), "", ""},
		"every revision, racing": {Flux(renamedKey, "values: {<<old|new>>: true}"), lost, "nothing ensures"},
	})

	out, _ := Run(t, release(ConfigMap("a: <<before|after>>, b: '{{ .Values.b }}'"), "{b: <<one|two>>}", same).Write(t), "diff")
	if strings.Contains(out, "data.a") || !strings.Contains(out, "data.b") {
		t.Errorf("want the change of the value, and not that of the chart:\n%s", out)
	}
}
