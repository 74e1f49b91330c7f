package changes_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// An edit that affects objects from an unavailable source exits with 2. An edit that cannot affect them passes.
func TestAnEditThatAffectsAnUnavailableSourceDoesNotPass(t *testing.T) {
	overlayEdits := []textEdit{
		{file: "apps/kustomization.yaml", from: "newTag: '2'", to: "newTag: '3'"},
		{file: "apps/kustomization.yaml", from: "components: [../part]\n", to: ""},
		{file: "part/size.yaml", from: "2Gi", to: "3Gi"},
		{file: "base/kustomization.yaml", from: "resources", to: "namePrefix: a-\nresources"},
		{file: "apps/kustomization.yaml", from: "../base, ", to: ""},
	}
	editsOfLocalObjects := []textEdit{
		{file: "apps/settings.yaml", from: "one", to: "two"},
		{file: "apps/settings-patch.yaml", from: "one", to: "two"},
	}

	tests := []struct {
		name          string
		files         Files
		missing       []missingInput // The listed edits lack the first, and random edits each in turn.
		wantUnchecked []textEdit
		wantPassed    []textEdit
	}{
		{
			name:    "charts of Flux",
			files:   fluxReleasesOfPublishedCharts(),
			missing: []missingInput{theCharts},
			wantUnchecked: []textEdit{
				{file: "apps/a.yaml", from: "1.0.0", to: "2.0.0"},
				{file: "apps/b.yaml", from: "1.0.0", to: "2.0.0"},
			},
			wantPassed: []textEdit{
				{file: "apps/a.yaml", from: "1h", to: "2h"},
				{file: "apps/a.yaml", from: "1m", to: "2m"},
				{file: "apps/c.yaml", from: "1h", to: "2h"},
			},
		},
		{
			name: "a remote base under Flux",
			files: overlayOfRemoteBase().With(Files{
				"clusters/prod/sync.yaml": FluxBootstrap("prod") +
					Kustomization{
						Name: "apps",
						Path: "./apps",
						Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}",
					}.YAML(),
				"clusters/prod/vars.yaml": ConfigMap{
					Name:      "vars",
					Namespace: "flux-system",
					Data:      "zone: north",
				}.YAML(),
			}),
			missing: []missingInput{theVendor},
			wantUnchecked: append(
				[]textEdit{{file: "clusters/prod/vars.yaml", from: "north", to: "south"}},
				overlayEdits...,
			),
			wantPassed: editsOfLocalObjects,
		},
		{
			name:          "a remote base under Argo CD",
			files:         overlayOfRemoteBase().With(Files{"app.yaml": pruningApplication("web", "apps")}),
			missing:       []missingInput{theVendor},
			wantUnchecked: overlayEdits,
			wantPassed:    editsOfLocalObjects,
		},
		{
			name:    "charts and values of Argo CD",
			files:   applicationsWithValuesFiles(),
			missing: []missingInput{theRemote, theCharts},
			wantUnchecked: []textEdit{
				{file: "values/a.yaml", from: "one", to: "two"},
				{file: "values/b.yaml", from: "one", to: "two"},
				{file: "charts/web/templates/all.yaml", from: "one", to: "two"},
			},
			wantPassed: []textEdit{{file: "values/other.yaml", from: "one", to: "two"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			for _, edit := range tt.wantUnchecked {
				output, exitCode := diffWithout(t, edit.scenario(tt.files), nothing)
				g.Expect(showsDifference(output, exitCode)).To(
					BeTrue(),
					"want %+v to have an effect:\n%s",
					edit,
					output,
				)

				output, exitCode = diffWithout(t, edit.scenario(tt.files), tt.missing[0])
				g.Expect(exitCode).To(Equal(cli.ExitFailure), "%+v without %s:\n%s", edit, tt.missing[0], output)
			}

			for _, edit := range tt.wantPassed {
				output, exitCode := diffWithout(t, edit.scenario(tt.files), tt.missing[0])
				g.Expect(exitCode).To(Equal(cli.ExitOK), "%+v without %s:\n%s", edit, tt.missing[0], output)
			}

			for seed := range *hiddenSeeds {
				edited, description := seeded.EditBlindly(seed, flux.Files(tt.files))
				scenario := judge.Scenario{
					Name:      fmt.Sprint("seed ", seed),
					Why:       description,
					Old:       flux.Files(tt.files),
					New:       edited,
					Published: publishedCharts(),
				}
				expectChangeIsNotHidden(t, scenario, tt.missing...)
			}
		})
	}
}

// textEdit replaces the first occurrence of a text in a file.
type textEdit struct{ file, from, to string }

// scenario returns the files before and after the edit.
func (e textEdit) scenario(files Files) judge.Scenario {
	edited := files.With(Files{e.file: strings.Replace(files[e.file], e.from, e.to, 1)})

	return judge.Scenario{Old: flux.Files(files), New: flux.Files(edited), Published: publishedCharts()}
}

// publishedCharts returns two versions of the chart web, which render different ConfigMaps.
func publishedCharts() flux.Files {
	published := flux.Files{}
	for _, version := range []string{"1.0.0", "2.0.0"} {
		published["web-"+version+"/Chart.yaml"] = "apiVersion: v2\nname: web\nversion: " + version + "\n"
		published["web-"+version+"/templates/all.yaml"] = ConfigMap{
			Name: "'{{ .Release.Name }}'",
			Data: "a: '{{ .Values.a }}', v: v" + version,
		}.YAML()
	}

	return published
}

// fluxReleasesOfPublishedCharts returns the release a of an OCIRepository, and the release b of a HelmChart.
func fluxReleasesOfPublishedCharts() Files {
	source := func(kind, name, spec string) string {
		return Object{
			APIVersion: "source.toolkit.fluxcd.io/v1",
			Kind:       kind,
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {interval: 1h, " + spec + "}",
		}.YAML()
	}
	release := func(name, kind string) string {
		return Object{
			APIVersion: "helm.toolkit.fluxcd.io/v2",
			Kind:       "HelmRelease",
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {interval: 1m, chartRef: {kind: " + kind + ", name: " + name + "}}",
		}.YAML()
	}

	return FluxCluster(Files{
		"apps/a.yaml": release("a", "OCIRepository") +
			source("OCIRepository", "a", "url: 'oci://registry.example.com/web', ref: {tag: 1.0.0}"),
		"apps/b.yaml": release("b", "HelmChart") +
			source("HelmChart", "b", "chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: c}"),
		"apps/c.yaml": source("HelmRepository", "c", "url: 'https://charts.example.com'"),
	})
}

// overlayOfRemoteBase returns the overlay apps, which customizes the objects of vendorURL and a local ConfigMap.
func overlayOfRemoteBase() Files {
	return Files{
		"apps/kustomization.yaml": `namespace: web
resources: [../base, settings.yaml]
components: [../part]
images: [{name: till, newTag: '2'}]
` +
			"patches: [{path: settings-patch.yaml}]\n",
		"apps/settings.yaml":       ConfigMap{Data: "a: one"}.YAML(),
		"apps/settings-patch.yaml": ConfigMap{Data: "b: one"}.YAML(),
		"base/kustomization.yaml":  "resources: ['" + vendorURL + "//deploy?ref=main']\n",
		"part/kustomization.yaml": `kind: Component
patches: [{path: size.yaml, target: {kind: PersistentVolumeClaim}}]
`,
		"part/size.yaml": "- {op: replace, path: /spec/resources/requests/storage, value: 2Gi}\n",
	}
}

// applicationsWithValuesFiles returns the Application a of a local chart, and the Application b of a published one.
func applicationsWithValuesFiles() Files {
	const (
		localChart     = "{repoURL: '" + ownURL + "', path: charts/web, helm: {valueFiles: [../../values/a.yaml]}}"
		ownValues      = "{repoURL: '" + ownURL + "', ref: own}"
		publishedChart = "{repoURL: 'https://charts.example.com', chart: web, targetRevision: 1.0.0, " +
			"helm: {valueFiles: [$own/values/b*.yaml]}}"
	)
	app := func(name, sources string) string {
		return Object{
			APIVersion: "argoproj.io/v1alpha1",
			Kind:       "Application",
			Name:       name,
			Namespace:  "argocd",
			Body: "spec: {project: default, destination: {name: in-cluster, namespace: web}, sources: [" +
				sources + "]}",
		}.YAML()
	}

	return WebChart(ConfigMap{Data: "a: '{{ .Values.a }}', b: one"}.YAML()).With(Files{
		"argocd/a.yaml":     app("a", localChart),
		"argocd/b.yaml":     app("b", publishedChart+", "+ownValues),
		"values/a.yaml":     "a: one\n",
		"values/b.yaml":     "a: one\n",
		"values/other.yaml": "a: one\n",
	})
}
