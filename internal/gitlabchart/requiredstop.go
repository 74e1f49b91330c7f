package gitlabchart

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// upgradeCheckScript is the script with which a hook of the chart refuses an upgrade that skips a required stop.
const upgradeCheckScript = "templates/_runcheck.tpl"

// minVersionAssignment matches the lines "MIN_VERSION=18.11" and "CHART_MIN_VERSION=9.11" of upgradeCheckScript.
var minVersionAssignment = regexp.MustCompile(`(?m)^(\w*MIN_VERSION)=(\d+\.\d+)`)

// checkRequiredStop reports an upgrade that skips a required stop, which is a version that GitLab must run before any
// later one. The chart checks this too, but its hook fails only after the merge, and can be turned off.
func checkRequiredStop(r *review) []finding.Fault {
	if r.Operator {
		return nil // The operator upgrades through every minor version.
	}

	oldChart := r.Previous.Version
	oldGitLab := r.Previous.Migrated
	newGitLab, _ := r.MigrationsVersion()
	hasGitLabVersions := oldGitLab != nil && newGitLab != nil

	chartStop, gitLabStopMinor := RequiredStop(r.Chart)
	gitLabStop := versioning.OfTag(gitLabStopMinor + ".0")
	migrationsSkipStop := hasGitLabVersions && skipsStop(oldGitLab, newGitLab, gitLabStop)

	fault := finding.Fault{Severity: finding.Warning, Code: finding.UpgradePathBroken, Field: r.Fields.Version}
	switch {
	case versioning.Older(oldChart, chartStop) && versioning.Older(oldChart, r.Version):
		fault.Message = fmt.Sprintf("the upgrade from chart %s to %s skips the required stop %s",
			oldChart, r.Version, chartStop)
		fault.Remedy = "upgrade to the latest " + chartStop + ".x first, in a change of its own"
		fault = fault.WithNote("chart " + chartStop + " may require an earlier stop")

	case migrationsSkipStop:
		// Pinned images can skip the stop although the chart versions do not.
		fault.Message = fmt.Sprintf("the upgrade from GitLab %s to %s skips the required stop %s",
			oldGitLab, newGitLab, majorMinor(gitLabStop))
		fault.Remedy = "upgrade to the latest GitLab " + majorMinor(gitLabStop) + ".x first, in a change of its own"

	default:
		return nil
	}

	checkFails := hasGitLabVersions && runsUpgradeCheck(r)
	if !checkFails && !migrationsSkipStop {
		return []finding.Fault{fault}
	}

	fault.Severity = finding.Error
	if checkFails {
		fault.Message += ", so the chart's upgrade check fails"
	}

	// Unread values can set another GitLab version. They can also turn the check off, which helps if only that objects.
	versionPaths := []string{"global.gitlabVersion"}
	if !migrationsSkipStop && r.MayHaveUnknown([]string{"upgradeCheck.enabled"}) {
		return []finding.Fault{fault.Lower(finding.Unless("values that were not read turn that check off"))}
	}

	mayRunOtherVersion := r.MayHaveUnknown(versionPaths) || r.Previous.Edited().Unknown != nil
	if !checkFails || mayRunOtherVersion {
		fault = fault.WithFix(IgnoreFix("if GitLab has run that version already", finding.UpgradePathBroken))
	}
	return []finding.Fault{r.lowerIfEitherUnknown(fault, versionPaths)}
}

// skipsStop reports whether an upgrade starts before the minor version of stop and ends after it. Stop may be nil.
func skipsStop(from, to, stop *semver.Version) bool {
	if stop == nil || versioning.SameMinor(to, stop) {
		return false
	}
	return from.LessThan(stop) && to.GreaterThan(stop)
}

// runsUpgradeCheck reports whether the chart renders its upgrade check and the installer runs it.
func runsUpgradeCheck(r *review) bool {
	if r.SkipsHooks {
		return false
	}
	return slices.ContainsFunc(r.Rendered.Hooks, func(hook render.Hook) bool { return IsUpgradeCheck(hook.Object) })
}

// IsUpgradeCheck reports whether an object of GitLab's chart is the Job of its upgrade check.
func IsUpgradeCheck(obj *unstructured.Unstructured) bool {
	return obj.GetKind() == "Job" && strings.HasSuffix(obj.GetName(), "-upgrade-check")
}

// RequiredStop returns the oldest chart and GitLab minors from which a chart allows an upgrade, such as "9.11" and
// "18.11". A result is empty if the chart's upgrade check does not name it.
func RequiredStop(c *chart.Chart) (chartMinor, gitLabMinor string) {
	variables := map[string]string{}
	for _, file := range c.AllFiles() {
		if !strings.HasSuffix(file.Name, upgradeCheckScript) {
			continue
		}

		for _, match := range minVersionAssignment.FindAllStringSubmatch(string(file.Data), -1) {
			name, version := match[1], match[2]
			if _, seen := variables[name]; !seen {
				variables[name] = version
			}
		}
	}
	return variables["CHART_MIN_VERSION"], variables["MIN_VERSION"]
}

// HasUpgradeCheck reports whether a chart is named "gitlab" and has the script of the upgrade check. This tells
// GitLab's own chart from other charts of the same name.
func HasUpgradeCheck(c *chart.Chart) bool {
	isScript := func(file chart.File) bool { return file.Name == upgradeCheckScript }
	return c.Ref.Name == "gitlab" && slices.ContainsFunc(c.Files(), isScript)
}
