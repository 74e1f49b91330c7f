package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// gitLabUpgrades checks the releases of Flux and Argo CD. A webhook checks the operator's.
func gitLabUpgrades(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if u := c.Upgrades[r]; u != nil && r.GitOps != nil {
			out = append(out, gitLabUpgrade(u)...)
		}
	}
	return out
}

// gitLabUpgrade checks a release of the GitLab chart, or of a chart that wraps it, for a downgrade of GitLab and for a
// skipped required stop. The chart checks the stop itself, but in a hook, after the change is merged.
func gitLabUpgrade(u *compare.Upgrade) (out []Finding) {
	from, wrapped := gitLabChart(u.Before)
	to, _ := gitLabChart(u.After)
	if from == "" || to == "" {
		return nil
	}
	ran, runs := gitLabVersion(u.Before, wrapped), gitLabVersion(u.After, wrapped)
	report := func(f finding.Fault) {
		if pin := (values.Path{"global", "gitlabVersion"}); from == to && u.After.Effective.SetAnywhere(pin) {
			f.Transition = true
			out = append(out, Finding{Fault: f.At(u.After.Effective.Origin(pin)), Entry: u.After.Entry})
			return
		}
		out = append(out, atEdit(u.After.Entry, u.ChartEdit("", diff.Field{}), f))
	}
	if older(runs, ran) && !older(to, from) {
		report(finding.Fault{
			Severity: finding.Warning, Code: finding.ChartDowngrade, Remedy: "restore a backup of that version first: migrations cannot be undone",
			Message: fmt.Sprintf("GitLab is downgraded from %s to %s", ran, runs),
		})
	}
	chartStop, gitLabStop := requiredStop(u.After, "CHART_MIN_VERSION"), requiredStop(u.After, "MIN_VERSION")
	f := finding.Fault{Severity: finding.Warning, Code: finding.UpgradePathBroken}
	switch {
	case older(from, chartStop) && older(from, to):
		f.Message = fmt.Sprintf("the upgrade from chart %s to %s skips the required stop %s", from, to, chartStop)
		f.Remedy = fmt.Sprintf("upgrade to the latest %s.x first, in a change of its own; that chart may require an earlier stop", chartStop)
	case older(ran, gitLabStop) && !older(runs, gitLabStop) && minorOf(runs) != gitLabStop && runs != "":
		f.Message = fmt.Sprintf("the upgrade from GitLab %s to %s skips the required stop %s", ran, runs, gitLabStop)
		f.Remedy = fmt.Sprintf("upgrade to the latest GitLab %s.x first, in a change of its own", gitLabStop)
	default:
		return out
	}
	if checksUpgrade(u.After) && ran != "" && runs != "" && len(u.Before.Missing)+len(u.After.Missing) == 0 {
		f.Severity, f.Message = finding.Error, f.Message+", so the chart's upgrade check fails"
	}
	report(f)
	return out
}

// gitLabChart returns the version of the GitLab chart in a release, empty for none, and whether it is a dependency.
func gitLabChart(r *compare.ReleaseNode) (version string, wrapped bool) {
	const name = "gitlab"
	if _, local := r.Folder(); !local && r.Chart.Ref.Name != name {
		return "", false
	}
	if requiredStop(r, "CHART_MIN_VERSION") == "" {
		return "", false
	}
	// The GitLab chart has a subchart of its own name.
	if slices.ContainsFunc(r.Chart.Files(), isUpgradeCheck) {
		return r.Chart.Ref.Version, false
	}
	return r.ChartVersions()["~"+name], true
}

// gitLabVersion returns the version of the image that migrates the database, empty if its tag is no version.
func gitLabVersion(r *compare.ReleaseNode, wrapped bool) string {
	tag := r.Rendered.AppVersion
	if wrapped {
		tag = "" // It may be that of the wrapper.
	}
	for _, o := range r.Objects {
		if labels := o.GetLabels(); o.GetKind() == "Job" && labels["app"] == "migrations" {
			tag = cmp.Or(labels["gitlab.com/target-version"], tag)
			containers, _ := o.Value("spec", "template", "spec", "containers").([]any)
			for _, container := range containers {
				if fields, _ := container.(map[string]any); fields["name"] == "migrations" {
					image, _, _ := strings.Cut(fmt.Sprint(fields["image"]), "@")
					tag = image[strings.LastIndex(image, ":")+1:]
				}
			}
		}
	}
	return regexp.MustCompile(`^\d+\.\d+\.\d+`).FindString(strings.TrimPrefix(tag, "v"))
}

// requiredStop reads a variable of the script of the chart's upgrade check, such as 10.2.
func requiredStop(r *compare.ReleaseNode, variable string) string {
	for _, file := range r.Chart.AllFiles() {
		if strings.HasSuffix(file.Name, upgradeCheckScript) {
			if found := regexp.MustCompile(`(?m)^` + variable + `=(\d+\.\d+)`).FindSubmatch(file.Data); found != nil {
				return string(found[1])
			}
		}
	}
	return ""
}

const upgradeCheckScript = "templates/_runcheck.tpl"

func isUpgradeCheck(file chart.File) bool { return file.Name == upgradeCheckScript }

// checksUpgrade reports whether the hook of the upgrade check is rendered and run.
func checksUpgrade(r *compare.ReleaseNode) bool {
	run := r.Applier != chartcheck.Kustomize && !r.Resource.Enabled("spec", "upgrade", "disableHooks")
	return run && slices.ContainsFunc(r.Rendered.Hooks, func(h render.Hook) bool {
		return h.Object.GetKind() == "Job" && strings.HasSuffix(h.Object.GetName(), "-upgrade-check")
	})
}

// older reports whether both are versions and a is below b.
func older(a, b string) bool {
	x, errA := semver.NewVersion(a)
	y, errB := semver.NewVersion(b)
	return errA == nil && errB == nil && x.LessThan(y)
}

func minorOf(version string) string { return version[:max(0, strings.LastIndex(version, "."))] }
