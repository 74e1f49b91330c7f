package changes_test

import (
	"cmp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const (
	prodCommonLabels   = "commonLabels: {env: prod}\n"
	prodTemplateLabels = "labels: [{pairs: {env: prod}, includeTemplates: true}]\n"
)

// A Service matches the pods of a chart if it does in the output of kustomize build --enable-helm.
func TestKustomizeLabelsReachTheObjectsOfAChart(t *testing.T) {
	// With Kustomize 5.8, only the destination keeps the chart's objects apart from those of the other overlay.
	testApplication := Application{Name: "test", Path: "test"}.YAML()
	testApplication = strings.Replace(testApplication, "namespace: web", "namespace: test", 1)

	runCasesWithoutBase(t, []Case{
		{
			Name:  "commonLabels reach the pods",
			Files: labelledChart{overlay: prodCommonLabels}.files(),
		},
		{
			Name:  "labels with includeSelectors reach the pods",
			Files: labelledChart{overlay: "labels: [{pairs: {env: prod}, includeSelectors: true}]\n"}.files(),
		},
		{
			Name:  "labels with includeTemplates reach the pods",
			Files: labelledChart{overlay: prodTemplateLabels, selector: "app: web, env: prod"}.files(),
		},
		{
			Name:  "the labels of a component reach the pods",
			Files: labelledChart{overlay: "components: [../team]\n"}.files(),
		},
		{
			Name:  "the labels of the base reach the pods",
			Files: labelledChart{base: prodCommonLabels, selector: "app: web, env: prod"}.files(),
		},
		{
			Name:  "the label of the overlay wins over that of the base",
			Files: labelledChart{overlay: prodCommonLabels, base: "commonLabels: {env: base}\n"}.files(),
		},
		{
			Name: "each of two overlays gives its own label",
			Files: labelledChart{overlay: prodCommonLabels}.files().With(Files{
				"test.yaml":         testApplication,
				"test/service.yaml": serviceSelecting("app: web"),
				"test/kustomization.yaml": `namespace: test
resources: [../base, service.yaml]
commonLabels: {env: test}
`,
			}),
		},
		{
			Name: "a label with a Kustomize var is not invalid",
			Files: labelledChart{overlay: `labels: [{pairs: {env: $(ENV)}}]
vars: [{name: ENV, objref: {apiVersion: v1, kind: Service, name: web}}]
`}.files(),
		},
		{
			Name:         "a misspelled selector matches nothing",
			Files:        labelledChart{overlay: prodCommonLabels, selector: "app: wbe"}.files(),
			WantFindings: []string{"warning SelectorUnmatched"},
		},
		{
			Name: "labels of metadata alone do not reach the pods",
			Files: labelledChart{
				overlay:  "labels: [{pairs: {env: prod}}]\n",
				selector: "app: web, env: prod",
			}.files(),
			WantFindings: []string{"warning SelectorUnmatched"},
		},
		{
			Name: "a label that the overlay replaces no longer matches",
			Files: labelledChart{
				overlay:  prodTemplateLabels,
				base:     "commonLabels: {env: base}\n",
				selector: "app: web, env: base",
			}.files(),
			WantFindings: []string{"warning SelectorUnmatched"},
		},
		{
			Name: "the labels of a sibling folder do not reach the pods",
			Files: labelledChart{}.files().With(Files{
				"prod/kustomization.yaml":    "namespace: web\nresources: [../base, ../service]\n",
				"prod/service.yaml":          "", // Leaves the file out.
				"service/kustomization.yaml": "resources: [service.yaml]\n" + prodCommonLabels,
				"service/service.yaml":       serviceSelecting("app: web"),
			}),
			WantFindings: []string{"warning SelectorUnmatched"},
		},
	})
}

// Kustomize writes commonLabels into the selector of a Deployment, which is immutable.
func TestChangingACommonLabelOfAChartIsRefused(t *testing.T) {
	const refusedSelector = `error: .*Deployment.*spec.selector.*UpdateRefused`
	const labelTransformer = `apiVersion: builtin
kind: LabelTransformer
metadata: {name: env}
labels: {env: prod}
fieldSpecs:
- {kind: Deployment, path: spec/selector/matchLabels}
- {kind: Deployment, path: spec/template/metadata/labels}
`
	// This patch has matchLabels, but not those of the Deployment's selector.
	addedSpreadPatch := Added(`patches:
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      template:
        spec:
          topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}
`)
	changedLabel := "commonLabels: {env: " + Changed("prod", "live") + "}\n"
	movedLabel := labelledChart{overlay: Added(prodCommonLabels), base: Removed(prodCommonLabels)}.files()

	RunCases(t, []Case{
		{
			Name:         "refuses a changed label",
			Files:        labelledChart{overlay: changedLabel}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantMatch:    refusedSelector,
		},
		{
			Name: "refuses it although another overlay patches matchLabels",
			Files: labelledChart{overlay: changedLabel}.files().With(Files{
				"test.yaml":               Application{Name: "test", Path: "test"}.YAML(),
				"test/kustomization.yaml": "namespace: test\nresources: [../base]\n" + addedSpreadPatch,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantMatch:    refusedSelector,
		},
		{
			Name:         "refuses it although the same overlay patches matchLabels",
			Files:        labelledChart{overlay: changedLabel + addedSpreadPatch}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantMatch:    refusedSelector,
		},
		{
			Name:  "accepts the patch if the labels stay",
			Files: labelledChart{overlay: prodCommonLabels + addedSpreadPatch}.files(),
		},
		{
			Name:  "accepts a label that moves from the base to the overlay",
			Files: movedLabel,
		},
		{
			Name:  "accepts that move without an Application",
			Files: withoutPath(movedLabel, "app.yaml"),
		},
		{
			Name: "accepts the removal of the Application",
			Files: labelledChart{overlay: prodCommonLabels}.files().With(Files{
				"app.yaml": Removed(Application{Name: "web", Path: "prod"}.YAML()),
			}),
			WantNoMatch: "UpdateRefused",
		},
		{
			Name: "accepts a label that moves to a transformer",
			Files: labelledChart{
				overlay: Changed(prodCommonLabels, "transformers: [labels.yaml]\n"),
			}.files().With(Files{"prod/labels.yaml": Added(labelTransformer)}),
			WantNoMatch: "UpdateRefused",
		},
	})
}

// labelledChart is a Service in the overlay prod, and a Deployment with the label app: web in a chart of its base.
// No label names the chart, since a selector that does is taken to match.
type labelledChart struct {
	overlay  string // Further fields of the overlay's kustomization.
	base     string // Further fields of the base's kustomization.
	selector string // That of the Service. It defaults to app: web.
}

// files returns the repository, with an Application of the overlay.
func (c labelledChart) files() Files {
	return Files{
		"app.yaml":                     Application{Name: "web", Path: "prod"}.YAML(),
		"base/kustomization.yaml":      "helmCharts: [{name: store, releaseName: store}]\n" + c.base,
		"base/charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/templates/pods.yaml": Workload{
			Kind:     "Deployment",
			Name:     "web",
			AppLabel: "web",
			Image:    "web:1",
		}.YAML(),
		"prod/kustomization.yaml": "namespace: web\nresources: [../base, service.yaml]\n" + c.overlay,
		"prod/service.yaml":       serviceSelecting(cmp.Or(c.selector, "app: web")),
		"team/kustomization.yaml": "kind: Component\ncommonLabels: {team: shop}\n",
	}
}

// serviceSelecting returns the Service web with a selector.
func serviceSelecting(labels string) string {
	return Object{Kind: "Service", Name: "web", Body: "spec: {selector: {" + labels + "}, ports: [{port: 80}]}"}.YAML()
}
