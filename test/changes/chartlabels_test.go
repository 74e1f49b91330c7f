package changes

import (
	"strings"
	"testing"
)

// labelledChart returns a Service in the overlay prod, and the Deployment that it selects in a chart of its base. No label
// names the chart, since a selector that does is taken to match.
func labelledChart(overlay, base, app string) Files {
	return Files{
		"base/kustomization.yaml":               "helmCharts: [{name: store, releaseName: store}]\n" + base,
		"base/charts/store/Chart.yaml":          "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/templates/pods.yaml": Workload("Deployment", "web", "web", "web:1", ""),
		"prod/kustomization.yaml":               "namespace: web\nresources: [../base, service.yaml]\n" + overlay,
		"prod/service.yaml":                     Object("v1", "Service", "web", "spec: {selector: {app: "+app+"}, ports: [{port: 80}]}"),
		"team/kustomization.yaml":               "kind: Component\ncommonLabels: {team: shop}\n",
	}
}

// The results agree with those of kustomize build --enable-helm.
func TestKustomizeLabelsReachTheObjectsOfAChart(t *testing.T) {
	const common, templates = "commonLabels: {env: prod}\n", "labels: [{pairs: {env: prod}, includeTemplates: true}]\n"
	second := labelledChart(common, "", "web")
	second["test/kustomization.yaml"] = "namespace: test\nresources: [../base, service.yaml]\ncommonLabels: {env: test}\n"
	second["test/service.yaml"], second["test.yaml"] = second["prod/service.yaml"], Application("test", "test", "")
	for name, c := range map[string]struct {
		files     Files
		unmatched bool
	}{
		"commonLabels":             {labelledChart(common, "", "web"), false},
		"includeSelectors":         {labelledChart("labels: [{pairs: {env: prod}, includeSelectors: true}]\n", "", "web"), false},
		"includeTemplates":         {labelledChart(templates, "", "web, env: prod"), false},
		"a component":              {labelledChart("components: [../team]\n", "", "web"), false},
		"the chart's own file":     {labelledChart("", common, "web, env: prod"), false},
		"the overlay wins":         {labelledChart(common, "commonLabels: {env: base}\n", "web"), false},
		"two overlays":             {second, false},
		"a wrong selector":         {labelledChart(common, "", "wbe"), true},
		"labels of metadata alone": {labelledChart("labels: [{pairs: {env: prod}}]\n", "", "web, env: prod"), true},
		"a label that is replaced": {labelledChart(templates, "commonLabels: {env: base}\n", "web, env: base"), true},
		"labels of a sibling": {labelledChart("", "", "web").With(Files{
			"prod/kustomization.yaml":    "namespace: web\nresources: [../base, ../service]\n",
			"prod/service.yaml":          "",
			"service/kustomization.yaml": "resources: [service.yaml]\n" + common,
			"service/service.yaml":       second["prod/service.yaml"],
		}), true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := runOnNew(t, c.files.With(Files{"app.yaml": Application("web", "prod", "")}), nil, "validate", ".")
			if strings.Contains(out, "[SelectorUnmatched]") != c.unmatched || strings.Contains(out, "error:") {
				t.Errorf("want an unmatched selector: %v\n%s", c.unmatched, out)
			}
		})
	}
}

func TestALabelWithAVarIsNotInvalidInAChart(t *testing.T) {
	files := labelledChart("labels: [{pairs: {env: $(ENV)}}]\nvars: [{name: ENV, objref: {apiVersion: v1, kind: Service, name: web}}]\n", "", "web")
	if out := runOnNew(t, files.With(Files{"app.yaml": Application("web", "prod", "")}), nil, "validate", "."); Findings(out) != "" {
		t.Errorf("want no finding:\n%s", out)
	}
}

const refusedSelector = `error: .*Deployment.*spec.selector.*UpdateRefused`

func TestAPatchWithMatchLabelsHidesNoChangedSelector(t *testing.T) {
	const changed = "commonLabels: {env: <<prod|live>>}\n"
	const spread = "<<|patches:\n- patch: |\n    apiVersion: apps/v1\n    kind: Deployment\n    metadata: {name: web}\n" +
		"    spec: {template: {spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway,\n" +
		"      labelSelector: {matchLabels: {app: web}}}]}}}\n>>"
	applied := Files{"app.yaml": Application("web", "prod", "")}
	other := applied.With(Files{"test.yaml": Application("test", "test", ""), "test/kustomization.yaml": "namespace: test\nresources: [../base]\n" + spread})
	for name, v := range map[string]verdict{
		"in another overlay":    {labelledChart(changed, "", "web").With(other), 1, refusedSelector, ""},
		"in the same overlay":   {labelledChart(changed+spread, "", "web").With(applied), 1, refusedSelector, ""},
		"with labels that stay": {labelledChart("commonLabels: {env: prod}\n"+spread, "", "web").With(applied), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestALabelOfAnOverlayChangesTheSelectorOfAChart(t *testing.T) {
	const common = "commonLabels: {env: prod}\n"
	applied := Files{"app.yaml": Application("web", "prod", "")}
	moved := labelledChart("<<|"+common+">>", "<<"+common+"|>>", "web")
	transformed := labelledChart("<<"+common+"|transformers: [labels.yaml]\n>>", "", "web").With(Files{
		"prod/labels.yaml": "<<|apiVersion: builtin\nkind: LabelTransformer\nmetadata: {name: env}\nlabels: {env: prod}\nfieldSpecs:\n" +
			"- {kind: Deployment, path: spec/selector/matchLabels}\n- {kind: Deployment, path: spec/template/metadata/labels}\n>>",
	})
	for name, v := range map[string]verdict{
		"a changed label":                     {labelledChart("commonLabels: {env: <<prod|live>>}\n", "", "web").With(applied), 1, refusedSelector, ""},
		"a label that moves to the overlay":   {moved.With(applied), 0, "", anyFinding},
		"the same without an Application":     {moved, 0, "", anyFinding},
		"a removed Application":               {labelledChart(common, "", "web").With(Files{"app.yaml": "<<" + Application("web", "prod", "") + "|>>"}), 0, "", "UpdateRefused"},
		"a label that moves to a transformer": {transformed.With(applied), 0, "", "UpdateRefused"},
	} {
		t.Run(name, v.check)
	}
}
