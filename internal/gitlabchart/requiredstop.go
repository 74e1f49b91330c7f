package gitlabchart

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// upgradeCheckScript is run by a hook of the chart, and refuses an upgrade that skips a required stop.
const upgradeCheckScript = "templates/_runcheck.tpl"

// HasUpgradeCheck reports whether a chart has that script, which tells GitLab's chart from others of its name.
func HasUpgradeCheck(c *chart.Chart) bool {
	isScript := func(file chart.File) bool { return file.Name == upgradeCheckScript }
	return c.Ref.Name == "gitlab" && slices.ContainsFunc(c.Files(), isScript)
}

// requiredStopFaults predicts the chart's own check, which fails only after the change is merged.
func requiredStopFaults(r *review) []finding.Fault {
	if r.Operator { // It goes through each minor.
		return nil
	}

	from := r.Previous.Version
	ran := r.Previous.Migrated
	runs, _ := r.Migrates()
	known := ran != nil && runs != nil
	chartStop, gitLabStop := RequiredStop(r.Chart)
	stop := versioning.OfTag(gitLabStop + ".0")
	f := finding.Fault{Severity: finding.Warning, Code: finding.UpgradePathBroken, Field: r.Fields.Version}
	switch {
	case versioning.Older(from, chartStop) && versioning.Older(from, r.Version):
		f.Message = fmt.Sprintf(
			"the upgrade from chart %s to %s skips the required stop %s",
			from,
			r.Version,
			chartStop,
		)
		f.Remedy = "upgrade to the latest " + chartStop + ".x first, in a change of its own"
		f = f.WithNote("chart " + chartStop + " may require an earlier stop")
	case known && stop != nil && ran.LessThan(stop) && runs.GreaterThan(stop) && !versioning.SameMinor(runs, stop):
		f.Message = fmt.Sprintf("the upgrade from GitLab %s to %s skips the required stop %s", ran, runs, minor(stop))
		f.Remedy = "upgrade to the latest GitLab " + minor(stop) + ".x first, in a change of its own"
	default:
		return nil
	}

	checked := !r.SkipsHooks && slices.ContainsFunc(r.Rendered.Hooks, func(h render.Hook) bool {
		return h.Object.GetKind() == "Job" && strings.HasSuffix(h.Object.GetName(), "-upgrade-check")
	})
	if checked && known {
		f.Severity = finding.Error
		f.Message += ", so the chart's upgrade check fails"

		// The check passes if it is turned off, or if either GitLab version is no semantic version.
		f = r.lowerIfUnknown(f, r.pathsOf([]string{"upgradeCheck.enabled"})...)
		f = r.lowerIfEitherUnknown(f, []string{"global.gitlabVersion"})
	}

	return []finding.Fault{f}
}

var stopVariable = regexp.MustCompile(`(?m)^(\w*MIN_VERSION)=(\d+\.\d+)`)

// RequiredStop returns the oldest minors from which a chart upgrades. Each is empty if the script does not name it.
func RequiredStop(c *chart.Chart) (ofChart, ofGitLab string) {
	stops := map[string]string{}
	for _, file := range c.AllFiles() {
		if strings.HasSuffix(file.Name, upgradeCheckScript) {
			for _, found := range stopVariable.FindAllStringSubmatch(string(file.Data), -1) {
				stops[found[1]] = cmp.Or(stops[found[1]], found[2])
			}
		}
	}
	return stops["CHART_MIN_VERSION"], stops["MIN_VERSION"]
}
