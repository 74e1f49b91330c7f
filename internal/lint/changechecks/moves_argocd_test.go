package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Nothing orders the syncs of two Applications, so the old owner may delete the claim in the folder web first.
func TestAHandoverBetweenApplicationsIsDataLoss(t *testing.T) {
	const (
		webElement   = "{id: web}, "
		otherElement = "{id: other}, "
	)
	moveClaimTo := func(newOwner string) Files {
		return argoRootWithClaimInWeb{
			RootSpec:  AutomatedPrune,
			Manifests: Application{Name: "web", Path: "web", Spec: AutomatedPrune}.YAML() + newOwner,
		}.Files().With(Files{
			"web/all.yaml":   EmptyConfigMap("web") + Removed(dataClaim),
			"other/all.yaml": EmptyConfigMap("other") + Added(dataClaim),
		})
	}
	newOwner := Application{Name: "other", Path: "other", Spec: AutomatedPrune}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses a claim that moves to another Application",
			Files:        moveClaimTo(newOwner),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "argocd/other takes it over first",
		},
		{
			Name:         "refuses a claim that moves to another cluster",
			Files:        moveClaimTo(withDestination(newOwner, "name: edge")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name: "refuses an Application that moves to another set",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: applicationSet{Name: "a", Elements: otherElement + Removed(webElement)}.YAML() +
					applicationSet{Name: "b", Elements: Added(webElement)}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "does not take over the Application of another",
		},
		{
			Name: "refuses an Application that moves out of a set",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: applicationSet{Name: "a", Elements: otherElement + Removed(webElement)}.YAML() +
					Added(Application{Name: "web", Path: "web", Spec: AutomatedPrune}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "whatever else applies them",
		},
		{
			Name: "refuses an Application that moves into a set",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: applicationSet{Name: "a", Elements: otherElement + Added(webElement)}.YAML() +
					Removed(Application{
						Name:     "web",
						Metadata: ResourcesFinalizer,
						Path:     "web",
						Spec:     AutomatedPrune,
					}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "does not have its new spec yet",
		},
		{
			Name: "refuses a claim that moves to a new root",
			Files: Files{
				"root.yaml": Application{
					Name: Changed("a", "b"),
					Path: Changed("a", "b"),
					Spec: AutomatedPrune,
				}.YAML(),
				"a/all.yaml": EmptyConfigMap("a") + Removed(dataClaim),
				"b/all.yaml": Added(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "argocd/a applies this commit before it is removed",
		},
		{
			// No Application applies claim.yaml, so some other tool may prune the claim.
			Name:         "warns of the removal of a copy with no known owner",
			Files:        ArgoApps{Manifests: dataClaim}.Files().With(Files{"claim.yaml": Removed(dataClaim)}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "unless the tool that applies it does not prune",
		},
	})
}
