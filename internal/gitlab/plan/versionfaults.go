package plan

import (
	"errors"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// versionFaults says why there is no chart to plan with, and why there is no way to it.
func versionFaults(in Inputs) []finding.Fault {
	if in.VersionErr != nil {
		return unresolvedFaults(in)
	}
	out := append(chartFaults(in), pullWarnings(in)...)
	if broken, ok := errors.AsType[*version.PathError](in.PathErr); ok && in.Chart != nil {
		out = append(out, chartcheck.Fault(finding.Error, finding.UpgradePathBroken, in.versionField(), broken.Error()))
	}
	if f, crosses := majorFault(in); crosses {
		out = append(out, f)
	}
	return out
}

// UpgradeFaults says why an instance cannot go from what ran to the version it asks for, and what to know before it does. Of the values
// only those that select the GitLab version are looked at.
func (in Inputs) UpgradeFaults() []finding.Fault {
	out := append(versionFaults(in), in.GitLabVersionFaults("")...)
	for _, f := range in.Rules(in.Resource.Object()) {
		if f.Transition || f.Code == finding.VersionInvalid {
			out = append(out, f)
		}
	}
	for _, hop := range in.Path {
		if missing, ok := errors.AsType[*chart.NotFoundError](hop.Err); ok && hop.Version != in.Target {
			out = append(out, unavailable(missing, in.versionField()))
		}
	}
	return out
}

// versionField is where the person wrote the version, or where it is read from.
func (in Inputs) versionField() string {
	switch spec := in.Resource.version(); {
	case spec.Type == v2alpha1.VersionPatch:
		return "spec.version.minor"
	case spec.Type != v2alpha1.VersionStatic:
		return "spec.version.major"
	case in.versionReferenced():
		return "spec.version.versionRef"
	}
	return "spec.version.version"
}

// chartFaults says why the chart of the target cannot be opened. One that is in a repository is pulled by the reconciler; until then
// nothing can be checked against it.
func chartFaults(in Inputs) []finding.Fault {
	if pending, ok := errors.AsType[*chart.PendingError](in.ChartErr); ok {
		return []finding.Fault{chartcheck.Fault(finding.Warning, finding.ChartPending, in.versionField(), fmt.Sprintf(
			"chart %s is in the repository and not pulled yet, so the values are not checked against it", pending.Ref))}
	}
	missing, ok := errors.AsType[*chart.NotFoundError](in.ChartErr)
	if !ok {
		return nil
	}
	f := unavailable(missing, in.versionField()).WithNote(hintOf(in.ChartErr))
	if in.Audience == AnyCaller && in.versionReferenced() {
		ref := in.Resource.version().VersionRef
		message := fmt.Sprintf("chart %s not found in the version that key %s of ConfigMap %s holds", missing.Ref.Name, ref.Key, ref.Name)
		f = chartcheck.Fault(finding.Error, finding.VersionUnavailable, in.versionField(), message)
	}
	if missing.MayExist {
		f = f.Lower(finding.Because(askedAgain))
	}
	return []finding.Fault{f}
}

const askedAgain = "the repository is asked again"

// unavailable names the missing chart and the nearest versions there are.
func unavailable(missing *chart.NotFoundError, field string) finding.Fault {
	message := fmt.Sprintf("chart %s %s not found", missing.Ref.Name, missing.Ref.Version)
	f := chartcheck.Fault(finding.Error, finding.VersionUnavailable, field, message)

	if nearest := missing.Available[:min(3, len(missing.Available))]; len(nearest) > 0 {
		f = f.WithNote("available: " + strings.Join(nearest, ", "))
	} else {
		f = f.Advise("put its archive into the folder of HELM_CHARTS")
	}

	if missing.MayExist {
		f = f.WithNote(askedAgain)
	}
	return f
}

// majorFault warns of an upgrade that follows releases into another major: it goes on to whatever comes out there.
func majorFault(in Inputs) (finding.Fault, bool) {
	ran, err := semver.StrictNewVersion(in.Resource.running().Version)
	target, targetErr := semver.StrictNewVersion(in.Target)
	if err != nil || targetErr != nil || in.Resource.version().Type == v2alpha1.VersionStatic || target.Major() <= ran.Major() {
		return finding.Fault{}, false
	}
	return chartcheck.Fault(finding.Warning, finding.MajorUpgrade, in.versionField(), fmt.Sprintf(
		"this upgrades from major %d to %d: chart %s ran, and type %s selects %s",
		ran.Major(), target.Major(), ran.Original(), in.Resource.version().Type, target.Original())).
		Advise(fmt.Sprintf("before you upgrade, check that you use no feature that GitLab %d removes",
			target.Major()+versioning.MajorsAhead)), true
}

// unresolvedFaults speaks of versions that are referenced or followed: what is wrong with a written one is a rule of its own.
func unresolvedFaults(in Inputs) []finding.Fault {
	if unreleased, ok := errors.AsType[*version.UnreleasedError](in.VersionErr); ok {
		f := chartcheck.Fault(finding.Error, finding.VersionUnavailable, in.versionField(), unreleased.Error())
		return []finding.Fault{f.WithNote(hintOf(in.VersionErr))}
	}
	if unread, ok := errors.AsType[*chart.IndexError](in.VersionErr); ok {
		return []finding.Fault{chartcheck.Fault(finding.Warning, finding.VersionUnresolved, in.versionField(), unread.Error()+", so the version is not checked")}
	}
	if reference, ok := errors.AsType[*version.ReferenceError](in.VersionErr); ok {
		severity := finding.Warning
		if !reference.Missing {
			severity = finding.Error
		}

		f := chartcheck.Fault(severity, finding.VersionUnresolved, "spec.version.versionRef", reference.Text)
		if reference.Missing && in.Audience == FileOwner {
			f = f.Advise("add the ConfigMap to the checked files, with a chart version under that key")
		}
		return []finding.Fault{f}
	}
	return nil
}
