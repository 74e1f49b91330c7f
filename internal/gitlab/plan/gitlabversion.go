package plan

import (
	"cmp"
	"fmt"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// image is the GitLab version that a component runs with one chart.
type image struct {
	// version is nil where the tag is no version.
	version *semver.Version
	// origin is the value that selects it, if pinned; otherwise the chart does, and it is the field of the chart version.
	origin values.Origin
	pinned bool
	// hidden says that the audience may be unable to read the value.
	hidden bool
}

func (i image) String() string {
	if i.hidden {
		return "the version of this value"
	}
	return i.version.String()
}

// imageOf selects the tag as the chart does: that of the component, else global.gitlabVersion, else the chart's own version.
func (in Inputs) imageOf(e values.Effective, component string, hop Hop) image {
	for _, at := range []values.Path{{"gitlab", component, "image", "tag"}, {"global", "gitlabVersion"}} {
		if value, found := e.Lookup(at); found && value != nil && value != "" {
			origin := e.Origin(at)
			hidden := origin.Sensitive || in.Audience == AnyCaller && origin.In.Reference != ""
			return image{version: version.OfTag(fmt.Sprint(value)), origin: origin, pinned: true, hidden: hidden}
		}
	}
	out := image{origin: values.Origin{Field: in.versionField()}}
	if hop.Chart != nil {
		out.version = version.OfTag(hop.Chart.AppVersion)
	}
	return out
}

// Migrates returns the GitLab version whose migrations the plan runs, empty where its image tag is no version.
func (p *Plan) Migrates() string {
	if v := p.imageOf(p.Effective, "migrations", Hop{Chart: p.Chart}).version; v != nil {
		return v.String()
	}
	return ""
}

// PinsGitLab reports whether a value, rather than the chart, selects that version.
func (p *Plan) PinsGitLab() bool { return p.imageOf(p.Effective, "migrations", Hop{}).pinned }

// GitLabVersionFaults applies the floor and the minor-by-minor rule to the GitLab version that runs with each chart on the way,
// which values can set apart from the chart's. Migrated is that of the version record, empty to go by the status.
func (in Inputs) GitLabVersionFaults(migrated string) []finding.Fault {
	core, ok := in.Resource.Object().(*v2alpha1.GitLabCore)
	if !ok || in.Chart == nil || in.PathErr != nil || len(in.References) < len(in.Resource.valuesFrom()) {
		return nil
	}
	hops := in.Path
	if ran := core.Status.RanVersion(); len(hops) == 0 && ran != "" && ran != in.Target {
		return nil // A downgrade of the chart, which has its own rule, or one chart of a path that is checked as a whole.
	} else if len(hops) == 0 {
		hops = []Hop{{Version: in.Target, Chart: in.Chart}}
	}
	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // The plan says so.
	}
	e := values.Merge(layers...)
	from := ranGitLab(&core.Status, migrated, in.imageOf(e, "migrations", Hop{}).pinned)
	var out []finding.Fault
	for n, hop := range hops {
		to := in.imageOf(e, "migrations", hop)
		if hop.Chart == nil || in.Incomplete() && !to.pinned {
			return out // What is not read yet may select another version.
		}
		resumes := n == 0 && resumesHop(&core.Status, hop)
		if out = append(in.stepFaults(from, to, hop, resumes), in.mixedFaults(e, to, hop)...); finding.Refused(out) {
			break
		}
		from = to.version
	}
	return finding.Soften(out, finding.Because("this may change with the values that were not read"), func(f finding.Fault) bool {
		return in.Incomplete() && f.Source.Reference != ""
	})
}

// ranGitLab returns the last GitLab version whose migrations may have started, nil where none is known.
func ranGitLab(s *v2alpha1.GitLabCoreStatus, migrated string, pinned bool) *semver.Version {
	begun := ""
	if hop := s.BegunHop(); hop != nil {
		begun = hop.GitLabVersion
	}
	if known := cmp.Or(migrated, begun, s.GitLabVersion); known != "" || !pinned {
		return version.OfTag(known)
	}
	if chart := version.OfTag(s.Version); chart != nil {
		return semver.New(chart.Major()+version.MajorsAhead, chart.Minor(), 0, "", "")
	}
	return nil
}

// resumesHop reports whether a hop is one that has begun and not ended.
func resumesHop(s *v2alpha1.GitLabCoreStatus, hop Hop) bool {
	return s.BegunHop() != nil && s.Upgrade.GitLabVersion != "" && s.Upgrade.Version != s.Version && s.Upgrade.Version == hop.Version
}

func (i image) fault(severity finding.Severity, code finding.Code, hop Hop, message, remedy string) finding.Fault {
	return finding.Fault{Severity: severity, Code: code, Message: message, Value: finding.Digest(fmt.Sprint(i.version, hop.Version))}.
		Advise(remedy).At(i.origin)
}

// stepFaults compares the migrations of a hop with the state of the database before it.
func (in Inputs) stepFaults(from *semver.Version, to image, hop Hop, resumes bool) []finding.Fault {
	one := func(severity finding.Severity, code finding.Code, message, remedy string) []finding.Fault {
		return []finding.Fault{to.fault(severity, code, hop, message, remedy)}
	}
	if to.version == nil && to.pinned {
		return one(finding.Warning, finding.VersionUnresolved, "this tag is not a GitLab version, so downgrades and skipped minors are not detected",
			"use a tag that begins with the version, such as v19.3.0-custom")
	}
	if from == nil || to.version == nil {
		return nil
	}
	switch skipped := version.SkippedMinor(from, to.version); {
	case to.version.LessThan(from) && to.pinned:
		return one(finding.Error, finding.VersionDowngrade, fmt.Sprintf("cannot downgrade GitLab from %s to %s", from, to),
			fmt.Sprintf("use %s or later", from))
	case to.version.LessThan(from):
		return one(finding.Error, finding.VersionDowngrade, fmt.Sprintf("cannot downgrade GitLab from %s to %s, which chart %s deploys", from, to, hop.Version),
			fmt.Sprintf("keep global.gitlabVersion at %s until the chart deploys that version", from))
	case skipped != nil:
		remedy := fmt.Sprintf("set global.gitlabVersion to the latest %s.x first", minor(skipped))
		if to.pinned {
			remedy = fmt.Sprintf("go to the latest %s.x first", minor(skipped))
		}
		if to.pinned && len(in.Path) > 1 {
			remedy = "remove this value, so that each chart on the way runs its own version, or " + remedy
		}
		return one(finding.Error, finding.UpgradePathBroken, fmt.Sprintf(
			"GitLab must be upgraded one minor at a time, but with chart %s it would go from %s to %s", hop.Version, from, to), remedy)
	case version.SameMinor(from, to.version):
	case resumes:
		return one(finding.Error, finding.UpgradePathBroken, fmt.Sprintf("the upgrade to GitLab %s has not finished, so %s cannot follow yet", from, to),
			"wait until status.version is "+hop.Version)
	case len(in.Path) == 0:
		found := one(finding.Warning, finding.UpgradePathBroken, fmt.Sprintf(
			"GitLab goes from %s to %s with the same chart, so the operator applies it at once, without window, preflight or backup", from, to),
			"raise spec.version in the same change")
		found[0].Transition = true
		return found
	}
	return nil
}

// mixedFaults reports the components whose code is not that of the migrations. Another patch works, and the toolbox serves nothing.
func (in Inputs) mixedFaults(e values.Effective, migrations image, hop Hop) []finding.Fault {
	var out []finding.Fault
	for _, component := range []string{"webservice", "sidekiq", "toolbox"} {
		own := in.imageOf(e, component, hop)
		if enabled, found := e.Lookup(values.Path{"gitlab", component, "enabled"}); found && enabled == false || !own.differsFrom(migrations) {
			continue
		}
		severity, code, at := finding.Warning, finding.UpgradePathBroken, own
		if component != "toolbox" && !version.SameMinor(own.version, migrations.version) {
			severity = finding.Error
		}
		if own.version.LessThan(migrations.version) {
			code = finding.VersionDowngrade
		}
		if tag, found := e.Lookup(values.Path{"gitlab", component, "image", "tag"}); !found || tag == nil || tag == "" {
			at = migrations
		}
		f := at.fault(severity, code, hop, fmt.Sprintf("with chart %s, %s would run GitLab %s, but the migrations would run %s", hop.Version, component, own, migrations),
			"give all components the same version: remove their image tags, and set global.gitlabVersion if you need to pin it")
		if len(out) == 0 || out[len(out)-1].Field != f.Field {
			out = append(out, f)
		}
	}
	return out
}

func (i image) differsFrom(other image) bool {
	return i.version != nil && other.version != nil && !i.version.Equal(other.version)
}

func minor(v *semver.Version) string { return fmt.Sprintf("%d.%d", v.Major(), v.Minor()) }
