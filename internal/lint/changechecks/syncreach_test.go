package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A claim that Argo CD recreates in every sync is an error only for the changes that can make its Application sync.
func TestAChangeThatCanStartASyncLosesAClaimThatEverySyncDeletes(t *testing.T) {
	const (
		usesRevision         = "helm: {parameters: [{name: commit, value: $ARGOCD_APP_REVISION}]}"
		appliesOutOfSyncOnly = "syncPolicy: {automated: {prune: true}, syncOptions: [ApplyOutOfSyncOnly=true]}"
		neverPrunes          = "syncPolicy: {automated: {} }"
	)
	forcedClaim := annotatedClaim(forceAndReplace)
	hookClaim := annotatedClaim("argocd.argoproj.io/hook: Sync")

	type web struct{ sourceOptions, spec string }
	// The change edits only the Application blog. The Application web has the forced claim.
	besideEditedBlog := func(w web) Files {
		return ArgoRelease{Template: forcedClaim, Spec: w.spec}.Files().With(Files{
			"apps/web.yaml": Application{
				Name:   "web",
				Path:   "charts/web",
				Source: w.sourceOptions,
				Spec:   w.spec,
			}.YAML(),
			"apps/blog.yaml":          Application{Name: "blog", Path: "blog", Spec: AutomatedPrune}.YAML(),
			"blog/kustomization.yaml": "resources: [all.yaml]\n",
			"blog/all.yaml":           ConfigMap{Data: "a: " + Changed("b", "c")}.YAML(),
		})
	}

	switchFromChartToFolder := func(template, spec string) Files {
		return ArgoRelease{Template: template, Spec: spec}.Files().With(Files{
			"apps/web.yaml": Application{Name: "web", Path: Changed("charts/web", "next"), Spec: spec}.YAML(),
			"next/all.yaml": EmptyConfigMap("next"),
		})
	}

	RunCases(t, []Case{
		{
			Name:  "accepts an empty change",
			Files: ArgoRelease{Template: forcedClaim, Spec: AutomatedPrune}.Files(),
		},
		{
			Name: "refuses a new label on the Application",
			Files: ArgoRelease{
				Template: forcedClaim,
				Name:     "web" + Added(", labels: {a: b}"),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses to turn automated sync on",
			Files:        ArgoRelease{Template: forcedClaim, Spec: Added(AutomatedPrune)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a renamed Application, whose objects are all out of sync",
			Files: ArgoRelease{
				Template: forcedClaim,
				Name:     Changed("web", "shop"),
				Spec:     appliesOutOfSyncOnly,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "warns of an edit of another Application",
			Files:        besideEditedBlog(web{spec: AutomatedPrune}),
			WantFindings: []string{"warning RecreatedOnSync"},
			WantOutput:   "unless its Application stays in sync",
		},
		{
			Name:  "accepts an edit of another Application under manual sync",
			Files: besideEditedBlog(web{sourceOptions: usesRevision}),
		},
		{
			Name:         "refuses an edit of another Application if the chart gets the revision",
			Files:        besideEditedBlog(web{sourceOptions: usesRevision, spec: AutomatedPrune}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the Application uses $ARGOCD_APP_REVISION",
		},
		{
			// The Application may sync the chart once more before it gets its new path.
			Name:         "refuses a new path without pruning",
			Files:        switchFromChartToFolder(forcedClaim, neverPrunes),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true deletes it in every sync",
		},
		{
			Name:         "refuses a new path with pruning",
			Files:        switchFromChartToFolder(forcedClaim, AutomatedPrune),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the release no longer renders it; to keep it",
		},
		{
			Name:         "refuses a new path that leaves a hook claim behind",
			Files:        switchFromChartToFolder(hookClaim, neverPrunes),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Argo CD deletes in every sync",
		},
	})
}
