package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
)

const (
	// checkTimeout limits the check of one release, because a chart's schema can take arbitrarily long to evaluate.
	checkTimeout = 3 * time.Minute
	// maxDepth limits how many levels of charts that install other charts are followed.
	maxDepth = 4
)

var errTimedOut = errors.New("check timed out")

// checkResource runs the Checker of a resource, and returns a copy of its entry for each Helm release.
// If a release renders Applications or HelmReleases, they are checked recursively and follow its entry.
// An error ends the run.
func (f *Fleet) checkResource(ctx context.Context, resource *lint.Entry, levels nesting) ([]*lint.Entry, error) {
	outcomes, err := f.runChecker(ctx, resource)
	_, isFatal := errors.AsType[*lint.FatalError](err)
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("interrupted: %w", ctx.Err())
	case isFatal:
		return nil, err
	case errors.Is(err, errTimedOut):
		outcomes = []lint.Outcome{{Faults: []finding.Fault{timeoutFault(err)}}}
	case err != nil:
		resource.Failure = err
		outcomes = []lint.Outcome{{Faults: []finding.Fault{lint.FailedCheckFault(err)}}}
	}

	var entries []*lint.Entry
	for _, outcome := range outcomes {
		entry := f.entryForOutcome(resource, outcome)
		if entry == nil {
			continue
		}

		children, err := f.checkChildren(ctx, entry, levels)
		if err != nil {
			return nil, err
		}

		entries = append(entries, entry)
		entries = append(entries, children...)
	}

	return entries, nil
}

// entryForOutcome returns a copy of a resource's entry with the release and the faults of one outcome.
// It returns nil if the release's chart is checked separately and nothing else is left to report.
func (f *Fleet) entryForOutcome(resource *lint.Entry, outcome lint.Outcome) *lint.Entry {
	release := outcome.Release
	entry := copyWithRelease(resource, release)
	isGitOpsRelease := release != nil && release.GitOps != nil

	switch {
	case f.isChartCheckedSeparately(entry):
		if len(outcome.Faults) == 0 || release.Chart == nil {
			return nil
		}
		entry.Release = nil // The remaining faults are about the resource itself.
	case outcome.Render != nil:
		// The render was not needed so far, but a comparison may still ask for it.
		entry.State = lint.Unchanged
		if isGitOpsRelease {
			release.Deferred = outcome.Render
		}
	case isGitOpsRelease && !f.options.NoRender:
		release.Status = lint.Unrendered
		if release.Rendered != nil {
			release.Status = lint.Rendered
		}
	}

	addReleaseFaults(f.snapshot, entry, f.lowerForUnknownValues(entry, outcome.Faults))
	return entry
}

// lowerForUnknownValues turns errors into warnings if a patch of a Flux Kustomization, or the unknown values of
// a parent release, may resolve them.
func (f *Fleet) lowerForUnknownValues(entry *lint.Entry, faults []finding.Fault) []finding.Fault {
	if finding.Refused(faults) && f.snapshot.MayGetValues(entry.Document) {
		faults = gitops.Provisional(faults, []string{"the Flux Kustomization that applies and patches it"})
	}

	// The releases below a chart that nothing installs are left to lowerErrorsFromDefaults.
	if entry.UsesGuessedValues() {
		return faults
	}

	for parent := entry.Parent; parent != nil; parent = parent.Parent {
		faults = gitops.Provisional(faults, parent.Release.DecisiveSources)
	}

	return faults
}

// checkChildren checks the Applications and HelmReleases that the release of parent renders.
func (f *Fleet) checkChildren(ctx context.Context, parent *lint.Entry, levels nesting) ([]*lint.Entry, error) {
	release := parent.Release
	if release == nil || release.GitOps == nil || release.Rendered == nil {
		return nil, nil
	}

	// The helm command only creates such resources, and does not install their charts.
	if release.Applier == chartcheck.HelmCommand {
		return nil, nil
	}

	// An app of apps often renders itself too.
	children := slices.DeleteFunc(parent.Children(f.options.Checkers), func(child *lint.Entry) bool {
		return levels.contains(child) || isRepeatedSet(child)
	})
	if len(children) > 0 && len(levels) > maxDepth {
		parent.Add(nestedTooDeeplyFault())
		return nil, nil
	}

	childLevels := slices.Concat(levels, nesting{children})
	entriesByChild := make([][]*lint.Entry, len(children))
	err := parallel.Each(ctx, len(children), func(ctx context.Context, i int) (err error) {
		entriesByChild[i], err = f.checkResource(ctx, children[i], childLevels)
		return err
	})

	return slices.Concat(entriesByChild...), err
}

// runChecker resolves the charts and values of a resource's releases, and renders the releases that are needed now.
func (f *Fleet) runChecker(ctx context.Context, entry *lint.Entry) ([]lint.Outcome, error) {
	f.semaphore <- struct{}{}
	defer func() { <-f.semaphore }()

	req := f.newRequest(entry)
	timer := time.NewTimer(checkTimeout)
	defer timer.Stop()

	return runWithDeadline(ctx, timer.C, func(ctx context.Context) ([]lint.Outcome, error) {
		checker := f.options.Checkers.For(entry.Object.GroupVersionKind())
		outcomes, err := checker.Check(ctx, req)
		if err != nil {
			return nil, err
		}

		// Later sources of an Application override earlier sources, so they are rendered first.
		for i, outcome := range slices.Backward(outcomes) {
			if outcome.Render == nil || !f.needsRender(copyWithRelease(entry, outcome.Release)) {
				continue
			}

			timer.Reset(checkTimeout) // An ApplicationSet may have thousands of releases.
			outcomes[i], err = outcome.Render(ctx)
			if err != nil {
				return nil, err
			}
		}

		return outcomes, nil
	})
}

func (f *Fleet) newRequest(entry *lint.Entry) lint.Request {
	cluster := f.clusters[entry.Cluster]
	req := lint.Request{
		Target:    cluster.Target,
		Object:    entry.Object,
		Resources: cluster.resources,
		NoRender:  f.options.NoRender,
		Survey:    entry.Surveyed,
		Entry:     entry,
	}

	if f.options.ChartFiles != nil {
		req.ChartFiles = f.options.ChartFiles(entry)
	}
	if f.options.RunningChart != nil {
		req.RunningChart = f.options.RunningChart(entry)
	}
	if cluster.Policies != nil && !req.Survey {
		req.Policies = cluster.Policies(entry.Object.GetNamespace())
	}

	return req
}

// needsRender reports whether the release of an entry must be rendered at the current stage of its cluster.
func (f *Fleet) needsRender(entry *lint.Entry) bool {
	switch {
	case entry.Release.Chart == nil:
		// The render only reports why the chart is missing.
		return true
	case f.isChartCheckedSeparately(entry):
		return false
	case f.clusters[entry.Cluster].stage == stageChecked:
		return true
	default:
		// A survey only has to find all releases.
		return mayDeclareReleases(entry.Release, f.options.Cache)
	}
}

// runWithDeadline runs a check in a goroutine, and returns a panic as an error. At the deadline it cancels and
// abandons the check, which may keep running until the program ends.
func runWithDeadline(
	ctx context.Context,
	deadline <-chan time.Time,
	check func(context.Context) ([]lint.Outcome, error),
) ([]lint.Outcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	type checkResult struct {
		outcomes []lint.Outcome
		err      error
	}
	done := make(chan checkResult, 1)

	go func() {
		var result checkResult
		defer func() {
			if cause := recover(); cause != nil {
				result.err = fmt.Errorf("the check stopped unexpectedly: %v", cause)
			}
			done <- result
		}()

		result.outcomes, result.err = check(ctx)
	}()

	select {
	case result := <-done:
		return result.outcomes, result.err
	case <-ctx.Done():
		return nil, fmt.Errorf("interrupted: %w", ctx.Err())
	case <-deadline:
		return nil, fmt.Errorf("%w after %dm", errTimedOut, checkTimeout/time.Minute)
	}
}

func copyWithRelease(entry *lint.Entry, release *lint.Release) *lint.Entry {
	copied := *entry
	copied.Release = release
	copied.Findings = slices.Clone(entry.Findings)
	return &copied
}

func timeoutFault(err error) finding.Fault {
	return finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.CheckFailed,
		Unchecked: finding.TimedOut,
		Message:   err.Error(),
		Remedy:    "try again on a less busy machine",
	}
}

func nestedTooDeeplyFault() finding.Fault {
	const format = "the releases that it renders are not checked: they are nested more than %d levels deep"

	return finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.RenderSkipped,
		Unchecked: "releases nested too deeply",
		Message:   fmt.Sprintf(format, maxDepth),
	}
}
