package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// lowestGitLabMajor tells a version of GitLab from a version of its chart when no chart is available to compare with.
// The chart gains one major version a year, and is many years from this number.
const lowestGitLabMajor = 17

// withChartHint adds a hint to a "chart not found" error if the user wrote a GitLab version in place of a chart
// version, such as "19.4.1 is a version of GitLab, and its chart is 10.4.1". Otherwise it returns the error unchanged.
//
// The requested version may also be a minor such as 19.4, or a major such as 19.
func withChartHint(facts Facts, resource Resource, requested string, notFound error) error {
	if resource.Release().Kind != ReleaseKindGitLabCore {
		return notFound
	}

	// GitLab's major version is a fixed distance ahead of the chart's, and their minors are equal.
	gitlabVersion, err := semver.NewVersion(requested)
	if err != nil || gitlabVersion.Major() <= versioning.MajorsAhead {
		return notFound
	}
	chartMajor := gitlabVersion.Major() - versioning.MajorsAhead

	released, _ := facts.Versions(resource.chart()) // An incomplete list is good enough for a hint.
	looksLikeChartVersion := hasMajor(released, gitlabVersion.Major())
	looksLikeGitLabVersion := hasMajor(released, chartMajor) || hasMajor(released, chartMajor+1)
	if len(released) == 0 {
		looksLikeGitLabVersion = gitlabVersion.Major() >= lowestGitLabMajor
	}
	if looksLikeChartVersion || !looksLikeGitLabVersion {
		return notFound
	}

	// The hint has as many version components as the user wrote.
	var chartVersion string
	chartMinor := fmt.Sprintf("%d.%d", chartMajor, gitlabVersion.Minor())
	switch strings.Count(requested, ".") {
	case 0:
		chartVersion = strconv.FormatUint(chartMajor, 10)
	case 1:
		chartVersion = chartMinor
	default:
		chartVersion = findChartPatch(facts, resource.chart(), chartMinor, gitlabVersion, released)
	}

	hint := fmt.Sprintf("%s is a version of GitLab, and its chart is %s", requested, chartVersion)
	return &hintedError{err: notFound, hint: hint}
}

func hasMajor(versions []string, major uint64) bool {
	prefix := fmt.Sprintf("%d.", major)
	return slices.ContainsFunc(versions, func(version string) bool { return strings.HasPrefix(version, prefix) })
}

// findChartPatch returns the patch release of a chart minor that deploys the given GitLab version.
// If no available chart does, it returns a pattern such as "10.4.x".
func findChartPatch(facts Facts, name, minor string, gitlabVersion *semver.Version, released []string) string {
	// A release that fixes only the chart puts the chart's patch number ahead of GitLab's.
	const maxPatchesAhead = 2

	for patch := gitlabVersion.Patch(); patch <= gitlabVersion.Patch()+maxPatchesAhead; patch++ {
		ref := chart.Ref{Name: name, Version: fmt.Sprintf("%s.%d", minor, patch)}
		if !slices.Contains(released, ref.Version) {
			continue
		}

		candidate, err := facts.Chart(ref)
		if err == nil && gitlabVersion.Equal(versioning.OfTag(candidate.AppVersion)) {
			return ref.Version
		}
	}
	return minor + ".x"
}

// hintedError is a "chart not found" error with a hint at the chart version that the user probably meant.
type hintedError struct {
	err  error
	hint string
}

func (e *hintedError) Error() string { return e.err.Error() + "; " + e.hint }
func (e *hintedError) Unwrap() error { return e.err }

// ChartHint names the chart version that the user probably meant by a version of GitLab. Otherwise it returns "".
func (in Inputs) ChartHint() string {
	return hintOf(errors.Join(in.ChartErr, in.VersionErr))
}

// hintOf returns the hint that withChartHint added to an error, or "".
func hintOf(err error) string {
	if hinted, ok := errors.AsType[*hintedError](err); ok {
		return hinted.hint
	}
	return ""
}
