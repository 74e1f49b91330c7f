package plan

import (
	"cmp"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Migrates returns the GitLab version whose migrations the plan runs, empty where its image tag is no version.
func (p *Plan) Migrates() string {
	revision := p.Revision()
	revision.Rendered = nil // The record is compared with plans that are not rendered yet.
	if v, _ := revision.Migrates(); v != nil {
		return v.String()
	}
	return ""
}

// PinsGitLab reports whether a value, rather than the chart, selects that version.
func (p *Plan) PinsGitLab() bool {
	_, pinned := p.Revision().Migrates()
	return pinned
}

// GitLabVersionFaults checks the GitLab version that runs with each chart on the way. Migrated is that of the version
// record, empty to go by the status.
func (in Inputs) GitLabVersionFaults(migrated string) []finding.Fault {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // The plan says so.
	}
	merged := values.Merge(layers...)
	p := Plan{Inputs: in, Effective: merged, settings: new(settings.New(merged, nil))}
	return p.GitLabVersionFaults(migrated)
}

// GitLabVersionFaults is the method of Inputs, with the values that the plan has merged.
func (p *Plan) GitLabVersionFaults(migrated string) []finding.Fault {
	core, ok := p.Resource.Object().(*v2alpha1.GitLabCore)
	if !ok || p.settings == nil || p.Chart == nil || p.PathErr != nil ||
		len(p.References) < len(p.Resource.valuesFrom()) {
		return nil
	}
	if ran := core.Status.RanVersion(); len(p.Path) == 0 && ran != "" && ran != p.Target {
		return nil // A downgrade of the chart, which has its own rule, or one chart of a path that is checked as a whole.
	}
	in := p.ChartInput()
	in.Current.Rendered = nil // It has the images of the last step only.
	in.Previous.Migrated = ranGitLab(&core.Status, migrated, p.PinsGitLab())
	return gitlabchart.Check(in, gitlabchart.OfVersions)
}

// ranGitLab returns the last GitLab version whose migrations may have started, nil where none is known.
func ranGitLab(s *v2alpha1.GitLabCoreStatus, migrated string, pinned bool) *semver.Version {
	begun := ""
	if hop := s.BegunHop(); hop != nil {
		begun = hop.GitLabVersion
	}
	if known := cmp.Or(migrated, begun, s.GitLabVersion); known != "" || !pinned {
		return versioning.OfTag(known)
	}
	if chart := versioning.OfTag(s.Version); chart != nil {
		return semver.New(chart.Major()+versioning.MajorsAhead, chart.Minor(), 0, "", "")
	}
	return nil
}

// resumesHop reports whether a hop is one that has begun and not ended.
func resumesHop(s *v2alpha1.GitLabCoreStatus, hop Hop) bool {
	return s.BegunHop() != nil && s.Upgrade.GitLabVersion != "" && s.Upgrade.Version != s.Version &&
		s.Upgrade.Version == hop.Version
}
