//go:build bridge

package offline

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// keepRunningMinor gives a GitLabCore the status of its running chart, if its version type selects an older chart.
// The operator keeps such an instance on its minor. The second result names the chart that the review then needs.
func (k *Checker) keepRunningMinor(req lint.Request) (lint.Request, []v2alpha1.VersionSpec) {
	if req.RunningChart == "" || req.Object.GetKind() != v2alpha1.KindGitLabCore {
		return req, nil
	}

	running := []v2alpha1.VersionSpec{{Type: v2alpha1.VersionStatic, Version: req.RunningChart}}
	if !k.followsOlderChart(req, running) {
		return req, nil
	}

	req.Object = req.Object.DeepCopy()
	req.Object.Object["status"] = map[string]any{"version": req.RunningChart}

	return req, running
}

// followsOlderChart is false if the version cannot be resolved. The review reports that error.
func (k *Checker) followsOlderChart(req lint.Request, running []v2alpha1.VersionSpec) bool {
	spec := versionOf(req.Object)
	if spec.Type == v2alpha1.VersionStatic {
		return false
	}

	charts, err := k.chartsFor(req.Object, running)
	if err != nil {
		return false
	}

	released, _ := charts.Versions(gitLabChart) // Without versions, Follow fails.
	selected, err := version.Follow(spec, released, version.Running{})

	return err == nil && versioning.Older(selected, req.RunningChart)
}
