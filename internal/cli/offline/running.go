//go:build bridge

package offline

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// keepRunningMinor prevents a false downgrade when a GitLabCore follows a version that is older than the running one,
// for example after its version type changes from Latest to Previous.
//
// The operator keeps such an instance on its running minor, which it reads from status.version. A file in Git has no
// status, so the returned request has a copy of the resource with that field set. extraVersions then names the
// running chart, which the review needs. Any other request is returned unchanged.
func (k *Checker) keepRunningMinor(req lint.Request) (adjusted lint.Request, extraVersions []v2alpha1.VersionSpec) {
	if req.RunningChart == "" || req.Object.GetKind() != v2alpha1.KindGitLabCore {
		return req, nil
	}

	extraVersions = []v2alpha1.VersionSpec{{Type: v2alpha1.VersionStatic, Version: req.RunningChart}}
	if !k.followsOlderChart(req, extraVersions) {
		return req, nil
	}

	req.Object = req.Object.DeepCopy()
	req.Object.Object["status"] = map[string]any{"version": req.RunningChart}
	return req, extraVersions
}

// followsOlderChart reports whether an automatic version type selects an older chart than the running one.
// It returns false if the version cannot be resolved, because the review reports that error.
func (k *Checker) followsOlderChart(req lint.Request, extraVersions []v2alpha1.VersionSpec) bool {
	spec := versionSpecOf(req.Object)
	if spec.Type == v2alpha1.VersionStatic {
		return false
	}

	charts, err := k.chartSourceFor(req.Object, extraVersions)
	if err != nil {
		return false
	}

	available, _ := charts.Versions(gitLabChart) // Without versions, Follow fails below.
	selected, err := version.Follow(spec, available, version.Running{})
	if err != nil {
		return false
	}

	return versioning.Older(selected, req.RunningChart)
}
