package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The Applications of a set are deleted with it. In each case, the folder web has a claim.
func TestRemovingAnApplicationSetDeletesTheDataOfItsApplications(t *testing.T) {
	const prunesByOrphaning = "syncPolicy: {automated: {prune: true}, syncOptions: [PrunePropagationPolicy=orphan]}"

	RunCases(t, []Case{
		{
			Name: "refuses a removed set",
			Files: argoRootWithClaimInWeb{
				RootSpec:  AutomatedPrune,
				Manifests: Removed(applicationSet{Name: "all", Elements: "{id: web}", Path: "web"}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "on PersistentVolumeClaim web/data: [^;]*Delete=false",
		},
		{
			Name: "accepts a removed set if the root orphans its Applications",
			Files: argoRootWithClaimInWeb{
				RootSpec:  prunesByOrphaning,
				Manifests: Removed(applicationSet{Name: "all", Elements: "{id: web}", Path: "web"}.YAML()),
			}.Files(),
		},
		{
			Name: "refuses a removed Application with the finalizer even if the root orphans",
			Files: argoRootWithClaimInWeb{
				RootSpec: prunesByOrphaning,
				Manifests: Removed(Application{
					Name:     "web",
					Metadata: ResourcesFinalizer,
					Path:     "web",
					Spec:     AutomatedPrune,
				}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			// create-only restricts the set's controller, but Kubernetes still deletes what a deleted set owns.
			Name: "refuses a removed create-only set",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: Removed(applicationSet{
					Name:     "all",
					Elements: "{id: web}",
					Path:     "web",
					Spec:     "syncPolicy: {applicationsSync: create-only}",
				}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "releases Application argocd/web first",
		},
		{
			Name: "accepts a new path in a create-only set, which updates nothing",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: applicationSet{
					Name:     "all",
					Elements: "{id: web}",
					Path:     Changed("web", "other"),
					Spec:     "syncPolicy: {applicationsSync: create-only}",
				}.YAML(),
			}.Files(),
		},
	})
}
