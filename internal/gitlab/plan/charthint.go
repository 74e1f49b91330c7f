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

// hintedError is a chart that was not found because a GitLab version was written in place of a chart version.
type hintedError struct {
	error

	hint string
}

func (e *hintedError) Error() string { return e.error.Error() + "; " + e.hint }
func (e *hintedError) Unwrap() error { return e.error }

// hintOf returns what withChartHint added to an error.
func hintOf(err error) string {
	if hinted, ok := errors.AsType[*hintedError](err); ok {
		return hinted.hint
	}
	return ""
}

// withChartHint names the chart of a version, minor or major that was not found and is one of GitLab.
func withChartHint(facts Facts, resource Resource, written string, err error) error {
	v, invalid := semver.NewVersion(written)
	if invalid != nil || resource.Release().Kind != ReleaseKindGitLabCore || v.Major() <= versioning.MajorsAhead {
		return err
	}

	major := v.Major() - versioning.MajorsAhead
	released, _ := facts.Versions(resource.chart())
	has := func(major uint64) bool {
		return slices.ContainsFunc(released, func(r string) bool {
			return strings.HasPrefix(r, fmt.Sprintf("%d.", major))
		})
	}
	if has(v.Major()) || (!has(major) && !has(major+1)) {
		return err
	}

	name := fmt.Sprintf("%d.%d", major, v.Minor())
	switch strings.Count(written, ".") {
	case 0:
		name = strconv.FormatUint(major, 10)
	case 1:
	default:
		name = chartOf(facts, chart.Ref{Name: resource.chart(), Version: name}, v, released)
	}

	return &hintedError{err, fmt.Sprintf("%s is a version of GitLab, and its chart is %s", written, name)}
}

// chartOf returns the chart of a minor that deploys a GitLab version. A fix of the chart alone puts
// its patch number ahead.
func chartOf(facts Facts, of chart.Ref, gitlab *semver.Version, released []string) string {
	const maxAhead = 2
	for patch := gitlab.Patch(); patch <= gitlab.Patch()+maxAhead; patch++ {
		ref := chart.Ref{Name: of.Name, Version: fmt.Sprintf("%s.%d", of.Version, patch)}
		if !slices.Contains(released, ref.Version) {
			continue
		}
		if c, err := facts.Chart(ref); err == nil && gitlab.Equal(versioning.OfTag(c.AppVersion)) {
			return ref.Version
		}
	}
	return of.Version + ".x"
}
