package plan

import (
	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Migrates returns the GitLab version whose database migrations the plan runs.
// It returns "" if the image tag is not a version, such as "master".
func (p *Plan) Migrates() string {
	// The result is recorded and later compared with unrendered plans, so it must not depend on the render.
	revision := p.Revision()
	revision.Rendered = nil

	gitlabVersion, _ := revision.MigrationsVersion()
	if gitlabVersion == nil {
		return ""
	}
	return gitlabVersion.String()
}

// PinsGitLab reports whether the values select the GitLab version, instead of leaving it to the chart.
func (p *Plan) PinsGitLab() bool {
	_, pinned := p.Revision().MigrationsVersion()
	return pinned
}

// GitLabVersionFaults checks the GitLab version that runs at each step of an upgrade. Values can pin GitLab's images,
// so valid chart versions alone do not rule out a downgrade or skipped migrations.
//
// recordedVersion is the last migrated GitLab version in the version record. If it is empty, the status is used.
// wasPinned reports whether the values before the change pin that version. It may be nil.
func (p *Plan) GitLabVersionFaults(recordedVersion string, wasPinned func() bool) []finding.Fault {
	core, isCore := p.Resource.Object().(*v2alpha1.GitLabCore)
	if !isCore {
		return nil
	}

	hasValues := p.settings != nil && len(p.References) >= len(p.Resource.valuesFrom())
	hasCharts := p.Chart != nil && p.PathErr == nil
	if !hasValues || !hasCharts {
		return nil
	}

	// A chart change without an upgrade path is either a downgrade, which has its own rule, or a single step of a path
	// that is checked as a whole.
	runningChart := core.Status.RanVersion()
	changesChart := runningChart != "" && runningChart != p.Target
	if changesChart && len(p.Path) == 0 {
		return nil
	}

	input := p.ChartInput()
	input.Current.Rendered = nil // The render has only the images of the last step.
	input.Previous.Migrated = lastMigratedVersion(&core.Status, recordedVersion, p.PinsGitLab())
	input.Previous.WasPinned = wasPinned
	if recordedVersion == "" {
		// The status of charts before 10.3 does not show a pin, so this version may have been migrated long ago.
		input.Installer.UpgradeGates = nil
		input.Installer.PatchGates = nil
	}
	return gitlabchart.Check(input, gitlabchart.OfVersions)
}

// GitLabVersionFaults is like Plan.GitLabVersionFaults, for a caller that has not composed a plan.
func (in Inputs) GitLabVersionFaults(recordedVersion string) []finding.Fault {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // Compose reports this error.
	}

	merged := values.Merge(layers...)
	partialPlan := Plan{Inputs: in, Effective: merged, settings: new(settings.New(merged, nil))}
	return partialPlan.GitLabVersionFaults(recordedVersion, nil)
}

// lastMigratedVersion returns the last GitLab version whose migrations may have started, or nil if it is unknown.
func lastMigratedVersion(status *v2alpha1.GitLabCoreStatus, recordedVersion string, pinned bool) *semver.Version {
	if recordedVersion != "" {
		return versioning.OfTag(recordedVersion)
	}
	if step := status.BegunHop(); step != nil && step.GitLabVersion != "" {
		return versioning.OfTag(step.GitLabVersion)
	}
	if status.GitLabVersion != "" {
		return versioning.OfTag(status.GitLabVersion)
	}
	if !pinned {
		return nil
	}

	// A pinned version needs something to be compared with, so estimate it: chart 10.3.1 deploys GitLab 19.3.
	chartVersion := versioning.OfTag(status.Version)
	if chartVersion == nil {
		return nil
	}
	return semver.New(chartVersion.Major()+versioning.MajorsAhead, chartVersion.Minor(), 0, "", "")
}
