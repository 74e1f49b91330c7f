//go:build bridge

package operator

import (
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/statemetrics"
)

// exportGitLabState publishes the conditions, versions and upgrade progress of the GitLab kinds as Prometheus metrics.
func exportGitLabState(mgr manager.Manager) error {
	return exportState(mgr, []statemetrics.Kind{
		{Name: v2alpha1.KindGitLabCore, List: &v2alpha1.GitLabCoreList{}, State: gitlabState},
		{Name: v2alpha1.KindGitLabSecrets, List: &v2alpha1.GitLabSecretsList{}, State: gitlabState},
		{Name: v2alpha1.KindSiphon, List: &v2alpha1.SiphonList{}, State: gitlabState},
		{Name: v2alpha1.KindOrbit, List: &v2alpha1.OrbitList{}, State: gitlabState},
	})
}

// gitlabState returns the parts of a resource's status that become metrics.
func gitlabState(obj client.Object) statemetrics.State {
	switch resource := obj.(type) {
	case *v2alpha1.GitLabSecrets:
		return statemetrics.State{Conditions: resource.Status.Conditions}
	case *v2alpha1.GitLabCore:
		return gitlabCoreState(resource)
	case plan.Object: // Siphon and Orbit.
		return releaseState(resource.GetReleaseStatus())
	default:
		return statemetrics.State{}
	}
}

// gitlabCoreState returns the state of the release, with any available patch and the progress of an upgrade.
func gitlabCoreState(core *v2alpha1.GitLabCore) statemetrics.State {
	state := releaseState(core.GetReleaseStatus())
	if patch := core.Status.NewerPatch; patch != nil {
		state.NewerPatch = &statemetrics.Patch{Version: patch.Version, GitLabVersion: patch.GitLabVersion}
	}

	upgrade := core.Status.Upgrade
	if upgrade == nil {
		return state
	}
	state.NextWindow = upgrade.NextWindow

	// Waiting for the maintenance window does not count as a running step.
	if upgrade.Step != v2alpha1.UpgradeWindow {
		state.Step = &statemetrics.Step{
			Name:      string(upgrade.Step),
			Version:   upgrade.Version,
			StartedAt: upgrade.StepStartedAt.Time,
		}
	}
	return state
}

// releaseState returns the state that all kinds with a Helm chart have in common.
func releaseState(status *v2alpha1.ReleaseStatus) statemetrics.State {
	return statemetrics.State{
		Conditions: status.Conditions,
		Release: &statemetrics.Release{
			Phase:         string(status.Phase),
			Version:       status.Version,
			TargetVersion: status.TargetVersion,
			GitLabVersion: status.GitLabVersion,
			Serving:       status.Serving,
		},
	}
}
