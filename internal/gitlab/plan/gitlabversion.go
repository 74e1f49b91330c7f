package plan

import (
	"cmp"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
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
	core, ok := in.Resource.Object().(*v2alpha1.GitLabCore)
	if !ok || in.Chart == nil || in.PathErr != nil || len(in.References) < len(in.Resource.valuesFrom()) {
		return nil
	}
	if ran := core.Status.RanVersion(); len(in.Path) == 0 && ran != "" && ran != in.Target {
		return nil // A downgrade of the chart, which has its own rule, or one chart of a path that is checked as a whole.
	}
	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // The plan says so.
	}
	merged := Plan{Inputs: in, Effective: values.Merge(layers...)}
	input := merged.ChartInput()
	_, pinned := input.Current.Migrates()
	input.Previous.Migrated = ranGitLab(&core.Status, migrated, pinned)
	return gitlabchart.Check(input, gitlabchart.OfVersions)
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
	return s.BegunHop() != nil && s.Upgrade.GitLabVersion != "" && s.Upgrade.Version != s.Version && s.Upgrade.Version == hop.Version
}
