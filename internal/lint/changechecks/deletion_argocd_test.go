package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD deletes a claim when it prunes it, and when it deletes an Application that has the resources finalizer.
func TestAChangeThatMakesArgoCDDeleteAClaimIsDataLoss(t *testing.T) {
	setWithoutElementB := func(spec string) Files {
		return WebChart(Claim{Name: "'{{ .Release.Name }}'"}.YAML()).With(Files{
			"set.yaml": Object{
				APIVersion: "argoproj.io/v1alpha1",
				Kind:       "ApplicationSet",
				Name:       "web",
				Namespace:  "argocd",
				Body: "spec: {generators: [{list: {elements: [{id: a}" + Removed(", {id: b}") +
					"]}}], template: {metadata: {name: '{{id}}'}, spec: " + Application{Path: "charts/web"}.SpecYAML() +
					"}, " + spec + "}",
			}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a removed claim under automated pruning",
			Files:        ArgoRelease{Template: ConfigMap{}.YAML() + Removed(dataClaim), Spec: AutomatedPrune}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "argocd.argoproj.io/sync-options: Prune=false,Delete=false",
		},
		{
			Name:         "refuses a removed claim under manual sync",
			Files:        ArgoRelease{Template: Removed(dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a removed claim with Prune=false",
			Files: ArgoRelease{
				Template: Removed(Claim{Name: "data", Annotations: syncOptions("Prune=false")}.YAML()),
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			// Argo CD ignores that policy when it prunes.
			Name: "refuses a removed claim that has only Helm's keep policy",
			Files: ArgoRelease{
				Template: ConfigMap{}.YAML() + Removed(Claim{Name: "data", Annotations: helmKeepPolicy}.YAML()),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts a removed CRD, which Argo CD does not prune",
			Files: ArgoRelease{Template: Removed(DiskCRD{Group: "example.com"}.YAML()), Spec: AutomatedPrune}.Files(),
		},
		{
			Name: "refuses a renamed Application with the finalizer",
			Files: ArgoRelease{
				Template: dataClaim,
				Name:     Changed("web", "shop"),
				Metadata: ResourcesFinalizer,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/web.yaml:4", // The line of the Application's name.
		},
		{
			Name:  "accepts a renamed Application without the finalizer",
			Files: ArgoRelease{Template: dataClaim, Name: Changed("web", "shop"), Spec: AutomatedPrune}.Files(),
		},
		{
			Name: "accepts a folder that moves along with the path",
			Files: Files{
				"app.yaml": Application{
					Name: "web",
					Path: Changed("a", "b"),
					Spec: AutomatedPrune,
				}.YAML(),
				Changed("a/claim.yaml", "b/claim.yaml"):                 dataClaim,
				Changed("a/kustomization.yaml", "b/kustomization.yaml"): "resources: [claim.yaml]",
			},
		},
		{
			Name: "refuses a claim removed from a plain directory",
			Files: Files{
				"app.yaml":   Application{Name: "web", Path: "a", Spec: AutomatedPrune}.YAML(),
				"a/all.yaml": Namespace("shop") + Removed(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a claim that moves from a folder to a chart",
			Files: WebChart(dataClaim).With(Files{
				"app.yaml":   Application{Name: "web", Path: Changed("a", "charts/web"), Spec: AutomatedPrune}.YAML(),
				"a/all.yaml": Removed(dataClaim),
			}),
		},
		{
			Name:         "refuses an element removed from an ApplicationSet",
			Files:        setWithoutElementB(""),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "set.yaml:5", // The line of the list of elements.
		},
		{
			Name:  "accepts a removed element if the set preserves resources",
			Files: setWithoutElementB("syncPolicy: {preserveResourcesOnDeletion: true}"),
		},
		{
			Name: "accepts a rendered Application that moves from a chart to a folder",
			Files: WebChart(dataClaim).With(Files{
				"root.yaml":              pruningRootApplication("charts/root"),
				"charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
				"charts/root/templates/web.yaml": Application{
					Name: "web",
					Path: Changed("charts/web", "a"),
					Spec: AutomatedPrune,
				}.YAML(),
				"a/claim.yaml": Added(dataClaim),
			}),
		},
		{
			Name: "refuses a removed claim below an unchanged app of apps",
			Files: WebChart(ConfigMap{}.YAML() + Removed(dataClaim)).With(Files{
				"root.yaml":              pruningRootApplication("charts/root"),
				"charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
				"charts/root/templates/web.yaml": Application{
					Name: "web",
					Path: "charts/web",
					Spec: AutomatedPrune,
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
