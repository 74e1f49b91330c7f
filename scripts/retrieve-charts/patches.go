package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// printNewest prints the list of versions with the newest patch of each minor of the GitLab chart in place of an older
// one, without a pin.
func (r retrieval) printNewest(ctx context.Context) error {
	if _, err := readVersions(r.versionsFile); err != nil {
		return err
	}
	text, err := os.ReadFile(r.versionsFile)
	if err != nil {
		return fmt.Errorf("read the list of versions: %w", err)
	}
	r.indexes = map[[2]string]source{}
	var lines []string
	for line := range strings.Lines(string(text)) {
		asked, isVersion, _ := readLine(line) // readVersions has checked it.
		if isVersion && asked.name == pull.PulledChart && asked.repository == "" {
			from, err := r.source(ctx, asked)
			if err != nil {
				return err
			}
			if newer := from.index.NewerPatch(asked.version).Version; newer != "" {
				r.say(fmt.Sprintf("chart %s takes the place of %s", newer, asked.version))
				if line = newer + "\n"; slices.Contains(lines, line) {
					continue
				}
			}
		}
		lines = append(lines, line)
	}
	if _, err := fmt.Fprint(r.out, strings.Join(lines, "")); err != nil {
		return fmt.Errorf("print the list of versions: %w", err)
	}
	return nil
}

// wantedVersions returns the charts of the list, or else the newest patch of each minor that GitLab maintains.
func (r retrieval) wantedVersions(ctx context.Context) ([]wanted, error) {
	if !r.onlyMaintained {
		return readVersions(r.versionsFile)
	}
	from, err := r.source(ctx, wanted{name: pull.PulledChart})
	if err != nil {
		return nil, err
	}
	oldest := versioning.OldestMaintained(from.index.Versions())
	if oldest == nil {
		return nil, fmt.Errorf("the repository %s lists no release of the chart", from.repository)
	}
	var out []wanted
	for _, version := range from.index.Versions() {
		parsed, err := semver.StrictNewVersion(version)
		if err != nil || parsed.Prerelease() != "" {
			continue
		}

		isPrevious := versioning.MinorAfter(parsed).Equal(oldest)
		isWanted := !parsed.LessThan(oldest) || r.withPrevious && isPrevious
		if isWanted && from.index.NewerPatch(version).Version == "" {
			out = append(out, wanted{name: pull.PulledChart, version: version})
		}
	}
	return out, nil
}
