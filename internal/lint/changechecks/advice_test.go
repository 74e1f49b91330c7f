package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The advice on an immutable field gives the commands that get the update through. Each case is named after what the
// advice proposes. The image of a Job is immutable.
func TestAdviceOnARefusedUpdateGivesTheCommandOfTheDeployingTool(t *testing.T) {
	const deleteThenRetry = "until the update has failed; (3) delete the object: kubectl delete job j -n web; " +
		"(4) retry the update: "
	changedJob := JobWithChangedImage{Name: "j", Namespace: "web"}.YAML()
	switchedToRecreate := Workload{
		Kind:      "Deployment",
		Name:      "web",
		Namespace: "web",
		AppLabel:  "a",
		Image:     "a",
		Spec:      Added("strategy: {type: Recreate}"),
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "reconciles a Kustomization",
			Files:        fluxManifest{Manifest: changedJob, KustomizationSpec: "prune: true"}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   deleteThenRetry + "flux reconcile kustomization apps -n flux-system;",
		},
		{
			Name:         "reconciles a HelmRelease by force",
			Files:        FluxRelease{Template: changedJob}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   deleteThenRetry + "flux reconcile helmrelease web -n web --force [",
		},
		{
			Name:         "syncs and prunes an automated Application",
			Files:        ArgoRelease{Template: changedJob, Spec: AutomatedPrune}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   deleteThenRetry + "argocd app sync argocd/web --prune;",
		},
		{
			Name:         "syncs a manual Application without pruning",
			Files:        ArgoRelease{Template: changedJob, Spec: "syncPolicy: {}"}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   deleteThenRetry + "argocd app sync argocd/web;",
		},
		{
			Name:         "patches a Deployment instead of deleting it",
			Files:        fluxManifest{Manifest: switchedToRecreate, KustomizationSpec: "prune: true"}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "has failed; (3) patch the object: kubectl patch deployment web -n web -p",
		},
	})
}
