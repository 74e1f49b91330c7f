package additions

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

const chartName = "gitlab"

// Result is the outcome of the check for one chart.
type Result struct {
	Version *semver.Version
	// Baseline is the chart that Additions are relative to. It is nil if the chart was not compared.
	Baseline *semver.Version
	// SkipReason says why the chart was not compared, if that is no failure.
	SkipReason string
	// Additions are sorted by category and name.
	Additions []Addition
	// Problems are the failures besides unclassified additions.
	Problems []string
}

// Addition is an item that the baseline does not have.
type Addition struct {
	Item
	// Location is the file and line in the archive. It is empty for a value.
	Location string
	// Entry is nil for an addition that is not classified.
	Entry *Entry
}

// Failed reports whether the list must be changed, or another chart is needed.
func (r Result) Failed() bool {
	return len(r.Problems) > 0 || r.countUnclassified() > 0
}

// release is a version of GitLab's chart with its contents.
type release struct {
	version   *semver.Version
	isStandIn bool
	contents  Contents
}

// Check compares each of GitLab's charts in a catalogue with the newest patch of the minor before it.
// It returns the results in the order of the versions.
func Check(catalogue *chart.Catalogue, list List) ([]Result, error) {
	releases, err := readReleases(catalogue)
	if err != nil {
		return nil, err
	}

	results := make([]Result, 0, len(releases))
	for _, current := range releases {
		results = append(results, checkRelease(current, findBaseline(releases, current.version), list))
	}
	return results, nil
}

// readReleases returns GitLab's charts in a catalogue, oldest first.
func readReleases(catalogue *chart.Catalogue) ([]release, error) {
	versions, err := catalogue.Versions(chartName)
	if err != nil {
		return nil, fmt.Errorf("list the charts: %w", err)
	}
	if len(versions) == 0 {
		return nil, errors.New("the folder has no archive of the chart " + chartName)
	}

	releases := make([]release, 0, len(versions))
	for _, text := range versions {
		version, err := semver.NewVersion(text)
		if err != nil {
			return nil, fmt.Errorf("parse the version %q: %w", text, err)
		}
		opened, err := catalogue.Open(chart.Ref{Name: chartName, Version: text})
		if err != nil {
			return nil, fmt.Errorf("open chart %s: %w", text, err)
		}
		contents, err := ContentsOf(opened)
		if err != nil {
			return nil, err
		}
		releases = append(releases, release{version: version, isStandIn: opened.StandIn, contents: contents})
	}

	slices.SortFunc(releases, func(a, b release) int { return a.version.Compare(b.version) })
	return releases, nil
}

// findBaseline returns the newest published chart of the minor before a version, or nil.
func findBaseline(oldestFirst []release, version *semver.Version) *release {
	for _, candidate := range slices.Backward(oldestFirst) {
		if !candidate.isStandIn && versioning.SameMinor(versioning.MinorAfter(candidate.version), version) {
			return &candidate
		}
	}
	return nil
}

// checkRelease checks one chart. Without a baseline, only a minor that has never been classified fails, because the
// oldest chart of every folder has no baseline.
func checkRelease(current release, baseline *release, list List) Result {
	result := Result{Version: current.version}
	if current.isStandIn {
		result.SkipReason = "it is a stand-in"
		return result
	}

	for _, item := range list.staleItems(current.version, current.contents) {
		result.Problems = append(result.Problems, fmt.Sprintf("stale entry %q: the chart has no such item", item))
	}

	switch {
	case list.beginsAfter(current.version):
		result.SkipReason = "the list begins at a later minor"
	case baseline != nil:
		result.Baseline = baseline.version
		result.Additions = findAdditions(current, *baseline, list)
		result.Problems = append(result.Problems, findLostCategories(current, *baseline)...)
	case list.hasMinor(current.version):
		result.SkipReason = "the folder has no chart of the minor before it; the list has earlier verdicts"
	default:
		result.Problems = append(result.Problems,
			"the list has no section for this minor; add a chart of the minor before it to the folder")
	}
	return result
}

func findAdditions(current, baseline release, list List) []Addition {
	entries := list.classifierFor(current.version)

	var additions []Addition
	for item, location := range current.contents {
		if _, isOld := baseline.contents[item]; !isOld {
			additions = append(additions, Addition{Item: item, Location: location, Entry: entries.find(item)})
		}
	}

	slices.SortFunc(additions, func(a, b Addition) int {
		return cmp.Or(cmp.Compare(a.Category, b.Category), cmp.Compare(a.Name, b.Name))
	})
	return additions
}

// findLostCategories guards against a chart that writes a category in a way that ContentsOf does not recognize.
func findLostCategories(current, baseline release) []string {
	var problems []string
	for _, category := range categories() {
		if baseline.contents.has(category) && !current.contents.has(category) {
			problems = append(problems,
				fmt.Sprintf("found no %s, unlike in %s; adapt ContentsOf to this chart", category, baseline.version))
		}
	}
	return problems
}
