package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Charts finds the charts of releases.
type Charts struct {
	// Catalogue holds charts by name, whatever repository they are from.
	Catalogue *chart.Catalogue
	// Pull gets a chart from a repository or from its cache; it may be nil. An *UnreadError is taken as it is.
	Pull func(ctx context.Context, q chart.Query) (*chart.Chart, error)
	// Nearby returns the charts to try last: those of a folder that the user did not name. It may be nil.
	Nearby func() *chart.Catalogue
	// Folders keeps the chart folders that were read; nil reads them for every release.
	Folders *Folders
	// Limits bound a chart that lies in a repository of files.
	Limits chart.Limits
}

// errNotServed is chart.ErrUnavailable as the answer of a chart repository, which can change over time.
var errNotServed = fmt.Errorf("%w", chart.ErrUnavailable)

// UnreadError says why a chart was not read, so that nothing was checked against it.
type UnreadError struct {
	Reason string
	// Remote says that a chart repository has the chart.
	Remote bool
	// Remedy is the advice for a download that failed.
	Remedy string
}

func (e *UnreadError) Error() string { return e.Reason }

// Unchecked says why there is no chart to check the values against, and then what is wrong with them whatever the chart is. Only a chart that
// cannot be used, or that certainly does not exist, is an error.
func (r Release) Unchecked(err error, withoutChart Values) []finding.Fault {
	why := finding.Fault{
		Severity: finding.Warning, Code: finding.ChartPending, Field: r.Fields.Chart, Unchecked: finding.ChartUnavailable,
		Message: "the values are not checked: " + finding.WithoutCredentials(err.Error()),
	}
	if missing, ok := errors.AsType[*UnreadError](err); ok && missing.Remote {
		why.Remedy = "use --pull or --charts DIR"
	} else if ok {
		why.Remedy = missing.Remedy
	}
	if r.Chart.Unresolved != "" {
		why.Unchecked, why.Remedy = cmp.Or(r.Chart.Cause, why.Unchecked), cmp.Or(r.Chart.Remedy, why.Remedy)
	}
	if errors.Is(err, chart.ErrLFSPointer) {
		why.Remedy = `run "git lfs pull"`
	} else if problem, ok := errors.AsType[*chart.Problem](err); ok {
		why = chartcheck.Fault(finding.Error, finding.ChartFault, r.Fields.Chart, "the chart cannot be used: "+problem.Sentence)
		why.OfDefaults, why.OfDependencies = problem.OfDefaults, problem.OfDependencies
	}
	if errors.Is(err, chart.ErrUnavailable) {
		why = chartcheck.Fault(finding.Error, finding.ChartNotFound, r.Fields.Chart, err.Error())
		why.Remedy = "check the chart's path, name and version, and its source"
		why.NotServed = errors.Is(err, errNotServed)
	}
	if _, ok := errors.AsType[dependencyError](err); ok {
		why.OfDependencies = true
	}
	if why.OfDefaults && withoutChart.defaultsTooLarge {
		return withoutChart.Faults // One of them says the same, at the file.
	}
	return append([]finding.Fault{why}, withoutChart.Faults...)
}

func unread(format string, args ...any) error {
	return &UnreadError{Reason: fmt.Sprintf(format, args...)}
}

// notHere is about a chart of a chart repository.
func notHere(format string, args ...any) error {
	return &UnreadError{Reason: fmt.Sprintf(format, args...), Remote: true}
}

// impossible is about a chart that the controller certainly cannot get either.
func impossible(format string, args ...any) error {
	return &chart.Problem{Sentence: fmt.Sprintf(format, args...), Cause: chart.ErrUnavailable}
}

// Open returns the chart of a source, with the default values that the source selects. The error is an *UnreadError where the chart
// is not known, and a *chart.Problem where it cannot be used.
func (c Charts) Open(ctx context.Context, from Source) (*chart.Chart, error) {
	opened, err := c.Folders.once(from, func() (*chart.Chart, error) {
		opened, err := c.open(ctx, from)
		if err != nil || from.Files == nil { // A chart of a chart repository holds its dependencies.
			return opened, err
		}
		return c.withDependencies(ctx, from, opened)
	})
	if err != nil {
		return nil, err
	}
	return from.WithValuesFiles(opened, c.Limits)
}

func (c Charts) open(ctx context.Context, from Source) (*chart.Chart, error) {
	switch {
	case from.Files != nil:
		return c.inFiles(from.Files, from.Path)
	case from.ByName:
		if found, _ := inCatalogue(c.Catalogue, chart.Query{Name: from.Name, Version: ">=0.0.0-0"}); found != nil {
			return found, nil
		}
	case from.Name != "" && from.Path == "": // A chart with the name of a folder may be another one.
		return c.named(ctx, from.Query(), from.Unresolved)
	}
	return nil, unread("%s", from.Unresolved)
}

func (c Charts) inFiles(files fs.FS, name string) (*chart.Chart, error) {
	if undecided(name, true) {
		return nil, unread("the path %s is known only in the cluster", name)
	}
	if _, err := fs.Stat(files, name); errors.Is(err, fs.ErrNotExist) {
		return nil, impossible("folder %s not found", name)
	}
	c.Limits.FollowLinks = true // No link leads out of a repository's files.
	opened, err := chart.Open(files, name, c.Limits)
	if err != nil || opened != nil {
		return opened, err
	}
	if entries, err := fs.ReadDir(files, name); err == nil && len(entries) == 0 {
		return nil, unread("folder %s is empty, as a submodule is until it is checked out", name)
	}
	return nil, impossible("%s holds no chart", name)
}

// named returns a chart of a chart repository: from the Catalogue, from the repository or its cache, or from those Nearby.
func (c Charts) named(ctx context.Context, q chart.Query, unresolved string) (*chart.Chart, error) {
	found, available := inCatalogue(c.Catalogue, q)
	if found != nil {
		return found, nil
	}
	if unresolved == "" && undecided(q.Repository+q.String()+q.TagFilter, true) {
		unresolved = "its source has a variable that is known only in the cluster"
	}
	if unresolved == "" && c.Pull != nil {
		if pulled, err := c.Pull(ctx, q); !errors.Is(err, chart.ErrNotCached) {
			return pulled, asPulled(q, err)
		}
	}
	if c.Nearby != nil {
		found, available = inCatalogue(c.Nearby(), q)
	}
	switch {
	case found != nil:
		return found, nil
	case unresolved != "":
		return nil, unread("chart %s not found: %s", q, unresolved)
	case q.Digest != "":
		return nil, notHere("chart %s is pinned by a digest, which only its registry can resolve", q)
	case len(available) > 0:
		return nil, notHere("%v", q.Missing(available))
	}
	return nil, notHere("chart %s (%s) is not available locally", q, q.Repository)
}

// inCatalogue returns the chart that a query selects, or nil and the versions there are.
func inCatalogue(catalogue *chart.Catalogue, q chart.Query) (*chart.Chart, []string) {
	if catalogue == nil {
		return nil, nil
	}
	found, available := selectChart(catalogue, q)
	if found == nil && len(available) > 0 {
		return selectChart(catalogue.Usable(), q) // A damaged archive must be neither selected nor suggested.
	}
	return found, available
}

func selectChart(catalogue *chart.Catalogue, q chart.Query) (*chart.Chart, []string) {
	name := path.Base(q.Name) // In a registry, a name may include folders.
	available, _ := catalogue.Versions(name)
	version, err := q.Select(available)
	if err != nil {
		return nil, available
	}
	found, _ := catalogue.Open(chart.Ref{Name: name, Version: version})
	return found, available
}

// asPulled tells what a repository does not have from what could not be downloaded here.
func asPulled(q chart.Query, err error) error {
	if _, ok := errors.AsType[*UnreadError](err); ok || err == nil {
		return err
	}
	repository := values.WithoutCredentials(finding.WithoutCredentials(q.Repository))
	if errors.Is(err, chart.ErrUnavailable) {
		return &chart.Problem{Sentence: fmt.Sprintf("%v (repository %s)", err, repository), Cause: errNotServed}
	}

	unreadErr := &UnreadError{Reason: fmt.Sprintf("chart %s cannot be pulled from %s: %v", q, repository, err)}
	if pullErr, ok := errors.AsType[*chart.PullError](err); ok {
		unreadErr.Remedy = pullErr.Remedy
	}
	return unreadErr
}

// Query returns what the repository of the chart is asked for.
func (s Source) Query() chart.Query {
	return chart.Query{
		Repository: s.Repository, Name: s.Name, Version: s.Version, Tag: s.Tag, Digest: s.Digest, TagFilter: s.TagFilter, LayerType: s.LayerType, Flux: s.Flux,
	}
}
