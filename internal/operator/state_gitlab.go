//go:build bridge

package operator

import (
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/statemetrics"
)

func exportGitLabState(mgr manager.Manager) error {
	return exportState(mgr, []statemetrics.Kind{
		{Name: v2alpha1.KindGitLabCore, List: &v2alpha1.GitLabCoreList{}, State: gitlabState},
		{Name: v2alpha1.KindGitLabSecrets, List: &v2alpha1.GitLabSecretsList{}, State: gitlabState},
		{Name: v2alpha1.KindSiphon, List: &v2alpha1.SiphonList{}, State: gitlabState},
		{Name: v2alpha1.KindOrbit, List: &v2alpha1.OrbitList{}, State: gitlabState},
	})
}

func gitlabState(o client.Object) statemetrics.State {
	switch o := o.(type) {
	case *v2alpha1.GitLabSecrets:
		return statemetrics.State{Conditions: o.Status.Conditions}
	case *v2alpha1.GitLabCore:
		state := releaseState(o.GetReleaseStatus())
		if patch := o.Status.NewerPatch; patch != nil {
			state.NewerPatch = &statemetrics.Patch{Version: patch.Version, GitLabVersion: patch.GitLabVersion}
		}
		if u := o.Status.Upgrade; u != nil {
			state.NextWindow = u.NextWindow
			if u.Step != v2alpha1.UpgradeWindow {
				state.Step = &statemetrics.Step{
					Name:      string(u.Step),
					Version:   u.Version,
					StartedAt: u.StepStartedAt.Time,
				}
			}
		}

		return state
	case plan.Object:
		return releaseState(o.GetReleaseStatus())
	}

	return statemetrics.State{}
}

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
