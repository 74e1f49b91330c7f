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
		"key renamed":            {release(renamedKey, "{<<old|new>>: true}", raised), lost, "before the new chart arrives(?s:.*)first deploy this annotation"},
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

// Flux packages a chart when its version changes, and when a release first asks for it.
func TestOnlyADeployedChartKeepsData(t *testing.T) {
	optional, kept := onlyIf(".Values.claim", dataClaim("")), onlyIf(".Values.claim", dataClaim(keep))
	commit := func(template, version, claim string) Files {
		files := ChartInCluster(filler("web")+template, "values: {claim: "+claim+"}")
		files["apps/web.yaml"] = strings.Replace(files["apps/web.yaml"], "reconcileStrategy: Revision, ", "", 1)
		return files.With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + version + "\n", "apps/more.yaml": filler("more")})
	}
	withoutRelease := func(files Files) Files { return files.With(Files{"apps/web.yaml": ""}) }
	first, annotated := commit(optional, "1.0.0", "true"), commit(kept, "1.0.0", "true")
	for name, c := range map[string]struct {
		revisions []Files
		lost      bool
	}{
		"annotation":          {[]Files{first, annotated, commit(kept, "1.0.0", "false")}, true},
		"condition removed":   {[]Files{first, commit(dataClaim(""), "1.0.0", "true"), commit(dataClaim(""), "1.0.0", "false")}, true},
		"edited again":        {[]Files{first, annotated, commit(kept+"# a", "1.0.0", "true"), commit(kept+"# a", "1.0.0", "false")}, true},
		"raised too late":     {[]Files{first, annotated, commit(kept, "1.0.1", "false")}, true},
		"template removed":    {[]Files{first, annotated, commit("", "1.0.1", "true")}, true},
		"release removed":     {[]Files{first, annotated, withoutRelease(annotated)}, true},
		"raised at once":      {[]Files{first, commit(kept, "1.0.1", "true"), commit(kept, "1.0.1", "false")}, false},
		"the advice":          {[]Files{first, annotated, commit(kept, "1.0.1", "true")}, false},
		"after the advice":    {[]Files{first, annotated, commit(kept, "1.0.1", "true"), commit(kept, "1.0.1", "false")}, false},
		"installed afterward": {[]Files{withoutRelease(first), withoutRelease(annotated), annotated, commit(kept, "1.0.0", "false")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, code := afterCommits(t, "validate", c.revisions...)
			reported := code == 1 && strings.Contains(out, "because the later edits kept its version")
			if reported != c.lost || !c.lost && code != 0 {
				t.Errorf("want a loss: %t; exit code %d:\n%s", c.lost, code, out)
			}
		})
	}
	if out, _ := afterCommits(t, "diff", first, annotated, commit(kept, "1.0.0", "false")); !strings.Contains(out, "removed PersistentVolumeClaim") {
		t.Errorf("want the claim as removed:\n%s", out)
	}
}

func TestACommitStartsAnUpgrade(t *testing.T) {
	template := filler("web") + `{{ if and .Release.IsUpgrade (not .Values.password) }}{{ fail "give the password" }}{{ end }}`
	release := func(strategy, values string) Files {
		files := ChartInCluster(template, "values: {"+values+"}").With(Files{"apps/more.yaml": filler("<<a|b>>")})
		return files.With(Files{"apps/web.yaml": strings.Replace(files["apps/web.yaml"], "Revision", strategy, 1)})
	}
	expectExactly(t, map[string]outcome{
		"any commit":       {release("Revision", ""), "warning RenderFailed", "any other commit fails in the same way"},
		"the strategy":     {release("<<ChartVersion|Revision>>", ""), "error RenderFailed", "every commit starts an upgrade"},
		"a new release":    {release("Revision", "").With(Files{"apps/web.yaml": added(HelmRelease("web", ""))}), "warning RenderFailed", "the next commit fails"},
		"the repair":       {release("Revision", "<<|password: correct-horse>>"), "", ""},
		"only the version": {release("ChartVersion", ""), "", ""},
	})
}
