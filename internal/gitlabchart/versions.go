package gitlabchart

import (
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// image is the GitLab version that a component runs with one chart.
type image struct {
	// version is nil where the tag is no version.
	version *semver.Version
	// origin is the value that selects it, if pinned; otherwise the chart does, and it is the field
	// of the chart version.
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

func (i image) fault(severity finding.Severity, code finding.Code, step Step, message, remedy string) finding.Fault {
	id := finding.Digest(fmt.Sprint(i.version, step.Version))
	return finding.Fault{Severity: severity, Code: code, Message: message, Value: id}.Advise(remedy).At(i.origin)
}

func (i image) differsFrom(other image) bool {
	return i.version != nil && other.version != nil && !i.version.Equal(other.version)
}

func minor(v *semver.Version) string { return fmt.Sprintf("%d.%d", v.Major(), v.Minor()) }

// imageOf selects the tag as the chart does: the component's, else global.gitlabVersion, else the chart's own version.
// A rendered image wins, because a post-renderer can change it.
func imageOf(r *review, component string, step Step) image {
	out := image{version: versioning.OfTag(step.AppVersion), origin: values.Origin{Field: r.Fields.Version}}
	for _, path := range []string{"global.gitlabVersion", "gitlab." + component + ".image.tag"} {
		value, _ := r.Settings.Written(path)
		if value == nil || value == "" {
			continue
		}
		out = image{version: versioning.OfTag(fmt.Sprint(value)), origin: r.originOf(path)}
		out.pinned = !r.isPlaceholder(fmt.Sprint(value))
		out.hidden = out.origin.Sensitive || (r.Audience == AnyCaller && out.origin.In.Reference != "")
	}

	container := releasedContainer{app: component, name: component}
	if r.Rendered != nil && container.findIn(r.Rendered.Objects) != nil {
		out.version = container.versionIn(r.Rendered.Objects)
	}
	if out.pinned && out.version != nil && out.version.Major() < firstMajorWithChart {
		out.version = nil // A custom image with version numbers of its own.
	}

	return out
}

const firstMajorWithChart = 11

// keepsTag reports whether a value selects the same image of the migrations as before, whatever the chart.
func keepsTag(r *review) bool {
	old := r.Previous.Edited().Settings
	for _, path := range []string{"gitlab.migrations.image.tag", "global.gitlabVersion"} {
		now, _ := r.Settings.Written(path)
		if before, _ := old.Written(path); now != nil || before != nil {
			return now != "" && fmt.Sprint(now) == fmt.Sprint(before)
		}
	}
	return false
}

// Migrates returns the GitLab version whose migrations a revision runs, or nil if its image tag is no version. Pinned
// says that a value selects it.
func (r Revision) Migrates() (version *semver.Version, pinned bool) {
	found := imageOf(&review{Revision: r}, "migrations", r.Step)
	return found.version, found.pinned
}

// versionFaults checks the GitLab version that runs with each chart on the way. Values can set it apart from the
// chart's.
func versionFaults(r *review) []finding.Fault {
	steps := r.Steps
	if len(steps) == 0 {
		steps = []Step{r.Step}
	}

	from := r.Previous.Migrated
	var out []finding.Fault
	for _, step := range steps {
		to := imageOf(r, "migrations", step)
		if step.Unavailable || (r.Operator && r.Incomplete && !to.pinned) {
			return out // The operator checks again once it has the chart and the values.
		}
		out = stepFaults(r, from, to, step)
		if to.pinned || !r.MayHaveUnknown(versionValues()) {
			out = append(out, mixedFaults(r, to, step)...)
		}
		if finding.Refused(out) {
			break
		}
		from = to.version
	}

	why := finding.Because("this may change with the values that were not read")
	return finding.Soften(out, why, func(f finding.Fault) bool {
		return f.Source.Reference != "" && r.Unknown.CanSet(strings.Split(f.Source.Path, "."))
	})
}

// stepFaults compares the migrations of a step with the state of the database before it.
func stepFaults(r *review, from *semver.Version, to image, step Step) []finding.Fault {
	refuse := func(versions, remedy string) []finding.Fault {
		message := "cannot downgrade GitLab from " + versions
		f := to.fault(finding.Error, finding.VersionDowngrade, step, message, remedy)
		return []finding.Fault{f.WithFix(r.rollbackFix())}
	}
	known := from != nil && to.version != nil
	lower := known && to.version.LessThan(from)
	switch ran := r.Previous.Version; {
	case !r.Operator && versioning.Older(step.Version, ran) && (lower || (!known && !keepsTag(r))): // The operator asks its record.
		return refuse("chart "+ran+" to "+step.Version, "use "+ran+" or later")
	case to.version == nil && to.pinned:
		return []finding.Fault{to.fault(finding.Warning, finding.VersionUnresolved, step,
			"this tag is not a GitLab version, so downgrades and skipped minors are not detected",
			"use a tag that begins with the version, such as v19.3.0-custom")}
	case lower && to.pinned:
		return refuse(fmt.Sprintf("%s to %s", from, to), fmt.Sprintf("use %s or later", from))
	case lower:
		faults := refuse(fmt.Sprintf("%s to %s, which chart %s deploys", from, to, step.Version),
			fmt.Sprintf("keep global.gitlabVersion at %s until the chart deploys that version", from))

		return []finding.Fault{r.lowerIfEitherUnknown(faults[0], versionValues())}
	case known && r.Operator && !versioning.SameMinor(from, to.version):
		return nextMinorFaults(r, from, to, step)
	}

	return nil
}

// nextMinorFaults keeps values from defeating the operator's upgrade, which goes through each minor.
func nextMinorFaults(r *review, from *semver.Version, to image, step Step) []finding.Fault {
	switch skipped := versioning.SkippedMinor(from, to.version); {
	case skipped != nil:
		remedy := fmt.Sprintf("set global.gitlabVersion to the latest %s.x first", minor(skipped))
		if to.pinned {
			remedy = fmt.Sprintf("go to the latest %s.x first", minor(skipped))
		}
		message := fmt.Sprintf(
			"GitLab must be upgraded one minor at a time, but with chart %s it would go from %s to %s",
			step.Version,
			from,
			to,
		)

		f := to.fault(finding.Error, finding.UpgradePathBroken, step, message, "")
		if to.pinned && len(r.Steps) > 1 {
			f = f.Advise("remove this value, so that each chart on the way runs its own version")
		}
		return []finding.Fault{f.Advise(remedy)}
	case step.Resumed:
		message := fmt.Sprintf("the upgrade to GitLab %s has not finished, so %s cannot follow yet", from, to)
		remedy := "wait until status.version is " + step.Version
		return []finding.Fault{to.fault(finding.Error, finding.UpgradePathBroken, step, message, remedy)}
	case len(r.Steps) == 0:
		message := fmt.Sprintf("GitLab goes from %s to %s with the same chart, "+
			"so the operator applies it at once, without window, preflight or backup", from, to)
		f := to.fault(
			finding.Warning,
			finding.UpgradePathBroken,
			step,
			message,
			"raise spec.version in the same change",
		)
		f.Transition = true
		return []finding.Fault{f}
	}

	return nil
}

// mixedFaults reports the components whose code is not that of the migrations. Another patch works, and the toolbox
// serves nothing.
func mixedFaults(r *review, migrations image, step Step) []finding.Fault {
	const remedy = "give all components the same version: " +
		"remove their image tags, and set global.gitlabVersion if you need to pin it"
	if r.Settings.Value("gitlab.migrations.enabled") == false {
		return nil // They run elsewhere, with an image that is not known.
	}

	var out []finding.Fault
	for _, component := range []string{"webservice", "sidekiq", "toolbox"} {
		own := imageOf(r, component, step)
		if r.Settings.Value("gitlab."+component+".enabled") == false || !own.differsFrom(migrations) {
			continue
		}

		message := fmt.Sprintf("with chart %s, %s would run GitLab %s, but the migrations would run %s",
			step.Version, component, own, migrations)
		at := own
		tag, _ := r.Settings.Written("gitlab." + component + ".image.tag")
		if tag == nil || tag == "" {
			at = migrations
		}

		f := at.fault(finding.Warning, finding.UpgradePathBroken, step, message, remedy)
		if component != "toolbox" && !versioning.SameMinor(own.version, migrations.version) {
			f.Severity = finding.Error
		}
		if own.version.LessThan(migrations.version) {
			f.Code = finding.VersionDowngrade
		}
		if len(out) == 0 || out[len(out)-1].Field != f.Field {
			out = append(out, f)
		}
	}

	return out
}

// UnmaintainedMinor returns the warning for a chart version whose minor GitLab no longer patches, or nil.
func UnmaintainedMinor(chartVersion, field string, released []string) *finding.Fault {
	own := versioning.OfTag(chartVersion)
	oldest := versioning.OldestMaintained(released)
	if own == nil || oldest == nil || !own.LessThan(oldest) {
		return nil
	}
	// The message leaves out the version, which can come from a ConfigMap that the caller of a webhook may not read.
	message := fmt.Sprintf("this minor gets no more security patches, "+
		"because GitLab no longer maintains charts before %s (GitLab %s)",
		minor(oldest), versioning.GitLabMinor(oldest.String()))
	// A folder or a mirror can lag behind GitLab, so the oldest minor is only a lower bound.
	remedy := "use chart " + minor(oldest) + " or later, and check that it is among GitLab's three newest minors"
	return new(chartcheck.Fault(finding.Warning, finding.MinorUnmaintained, field, message).Advise(remedy))
}

func minorFaults(r *review) []finding.Fault {
	if found := UnmaintainedMinor(r.Version, r.Fields.Chart, r.Released); found != nil {
		return []finding.Fault{*found}
	}
	return nil
}
