package gitops

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Charts finds the charts of releases.
type Charts struct {
	// Catalogue holds charts by name, whatever repository they are from.
	Catalogue *chart.Catalogue
	// Pull gets a chart from a repository; nil where that is not allowed. The version may be a range. An *UnreadError is taken as it is.
	Pull func(ctx context.Context, repository, name, version string) (*chart.Chart, error)
	// Limits bound a chart that lies in a repository of files.
	Limits chart.Limits
}

// UnreadError says why a chart was not read, so that nothing was checked against it.
type UnreadError struct {
	Reason string
	// Remote says that a chart repository has the chart.
	Remote bool
}

func (e *UnreadError) Error() string { return e.Reason }

// Unchecked says why there is no chart to check the values against, and then what is wrong with them whatever the chart is. Only a chart that
// cannot be used is an error.
func (r Release) Unchecked(err error) []finding.Fault {
	why := finding.Fault{
		Severity: finding.Warning, Code: finding.ChartPending, Field: r.Fields.Chart, Unchecked: finding.ChartUnavailable,
		Message: "the values are not checked: " + finding.WithoutCredentials(err.Error()),
	}
	if missing, ok := errors.AsType[*UnreadError](err); ok && missing.Remote {
		why.Remedy = "use --pull, or put it into the directory of --charts"
	}
	if problem, ok := errors.AsType[*chart.Problem](err); ok {
		why = chartcheck.Fault(finding.Error, finding.ChartFault, r.Fields.Chart, "the chart cannot be used: "+problem.Sentence)
	}
	return append([]finding.Fault{why}, r.Values(nil).Faults...)
}

func unread(format string, args ...any) error {
	return &UnreadError{Reason: fmt.Sprintf(format, args...)}
}

// notHere is about a chart of a chart repository.
func notHere(format string, args ...any) error {
	return &UnreadError{Reason: fmt.Sprintf(format, args...), Remote: true}
}

// Open returns the chart of a source, with the default values that the source selects. The error is an *UnreadError where the chart
// is not known, and a *chart.Problem where it cannot be used.
func (c Charts) Open(ctx context.Context, from Source) (*chart.Chart, error) {
	opened, err := c.open(ctx, from)
	if err != nil {
		return nil, err
	}
	if opened, err = c.withDependencies(ctx, from, opened); err != nil {
		return nil, err
	}
	return from.WithValuesFiles(opened, c.Limits)
}

func (c Charts) open(ctx context.Context, from Source) (*chart.Chart, error) {
	if from.Files != nil && !exists(from.Files, from.Path) {
		return nil, unread("folder %s not found", from.Path)
	}
	if from.Files != nil {
		opened, err := chart.Open(from.Files, from.Path, c.Limits)
		if err == nil && opened == nil {
			return nil, unread("%s holds no chart", from.Path)
		}
		return opened, err
	}
	if from.Name == "" || from.Path != "" { // A chart of the same name may be another one.
		return nil, unread("%s", from.Unresolved)
	}
	return c.named(ctx, from.Repository, from.Name, from.Version, from.Unresolved)
}

// named returns a chart of a chart repository: one of the catalogue, or the one that the repository has.
func (c Charts) named(ctx context.Context, repository, name, version, unresolved string) (*chart.Chart, error) {
	available, err := c.Catalogue.Versions(name)
	if err != nil {
		return nil, fmt.Errorf("list the versions of chart %s: %w", name, err)
	}
	if newest, ok := chart.NewestOf(available, version); ok {
		return c.Catalogue.Open(chart.Ref{Name: name, Version: newest})
	}
	wanted := strings.TrimSpace(name + " " + version)
	switch {
	case unresolved != "":
		return nil, unread("chart %s not found: %s", wanted, unresolved)
	case c.Pull != nil:
		pulled, err := c.Pull(ctx, repository, name, version)
		if missing, ok := errors.AsType[*UnreadError](err); ok {
			return nil, missing
		}
		if err != nil {
			return nil, unread("chart %s cannot be pulled from %s: %v", wanted, repository, err)
		}
		return pulled, nil
	case len(available) > 0:
		return nil, notHere("chart %s not found; available: %s", wanted, strings.Join(firstOf(chart.Nearest(available, version)), ", "))
	}
	return nil, notHere("chart %s of %s not found", wanted, repository)
}

// firstOf returns a few of many versions.
func firstOf(versions []string) []string { return versions[:min(len(versions), 3)] }

// withDependencies adds the subcharts that a chart names and does not hold, as the controllers do before they render a chart folder. What it
// sets for them is taken out: see Source.ofSubcharts.
func (c Charts) withDependencies(ctx context.Context, from Source, opened *chart.Chart) (*chart.Chart, error) {
	if from.Files == nil {
		return opened, nil // A packed chart holds them.
	}
	loaded, err := opened.Helm()
	if err != nil || len(loaded.Metadata.Dependencies) == 0 {
		return opened, err
	}
	files := opened.Files()
	if len(from.ValuesFiles) == 0 {
		files = withoutSubcharts(files)
	}
	for _, dependency := range loaded.Metadata.Dependencies {
		if slices.ContainsFunc(loaded.Dependencies(), func(held *helmchart.Chart) bool { return held.Name() == dependency.Name }) {
			continue
		}
		sub, err := c.dependency(ctx, from, dependency)
		if err != nil {
			return nil, asDependency(err, dependency.Name, opened.Ref.Name)
		}
		for _, f := range sub.Files() {
			files = append(files, chart.File{Name: path.Join("charts", dependency.Name, f.Name), Data: f.Data})
		}
	}
	complete, err := chart.FromFiles(files, c.Limits)
	if err != nil {
		return nil, fmt.Errorf("add the dependencies: %w", err)
	}
	return complete, nil
}

func asDependency(err error, dependency, parent string) error {
	if missing, ok := errors.AsType[*UnreadError](err); ok {
		return &UnreadError{Reason: fmt.Sprintf("dependency %s of chart %s: %s", dependency, parent, missing.Reason), Remote: missing.Remote}
	}
	return fmt.Errorf("dependency %s of chart %s: %w", dependency, parent, err)
}

// dependency returns one subchart: a folder beside the chart, or a chart of a chart repository.
func (c Charts) dependency(ctx context.Context, from Source, d *helmchart.Dependency) (*chart.Chart, error) {
	folder, local := strings.CutPrefix(d.Repository, "file://")
	if !local {
		return c.named(ctx, strings.TrimSuffix(d.Repository, "/"), d.Name, d.Version, "")
	}
	beside := Source{Files: from.Files, Path: relative(path.Join("/", from.Path, folder))}
	if !fs.ValidPath(beside.Path) || beside.Path == from.Path {
		return nil, unread("%s is not a folder beside the chart", d.Repository)
	}
	return c.open(ctx, beside)
}
