package plan

import (
	"errors"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// UnpullableError reports that a chart is not on disk and that the operator's settings prevent every download.
type UnpullableError struct {
	// Missing is the *chart.PendingError or *chart.NotFoundError for the chart.
	Missing error
	// Cause names the setting that prevents downloads.
	Cause error
}

// Error names the missing chart and then the cause.
func (e *UnpullableError) Error() string { return e.Missing.Error() + ": " + e.Cause.Error() }

// Unwrap returns Missing, so that callers can treat the error like any other missing chart.
func (e *UnpullableError) Unwrap() error { return e.Missing }

// AwaitsDownload reports whether the repository's index or a needed chart is still expected to arrive.
// A download that has failed or is impossible does not count.
func (in Inputs) AwaitsDownload() bool {
	if indexErr, ok := errors.AsType[*chart.IndexError](in.VersionErr); ok {
		return indexErr.Err == nil // The index is unread, and no attempt to read it has failed.
	}
	return slices.ContainsFunc(in.chartErrors(), isDownloadExpected)
}

// isDownloadExpected reports whether waiting may resolve the error from opening a chart.
func isDownloadExpected(chartErr error) bool {
	if _, ok := errors.AsType[*UnpullableError](chartErr); ok {
		return false
	}
	if pending, ok := errors.AsType[*chart.PendingError](chartErr); ok && pending.Err == nil {
		return true
	}

	notFound, ok := errors.AsType[*chart.NotFoundError](chartErr)
	return ok && notFound.AwaitsIndex
}

// pullWarnings warns of the first needed chart whose download is impossible. The webhook also warns of a download that
// has failed, so that the user learns of it when applying the resource.
func pullWarnings(in Inputs) []finding.Fault {
	warn := func(message string) []finding.Fault {
		return []finding.Fault{chartcheck.Fault(finding.Warning, finding.ChartPending, in.versionField(), message)}
	}

	for _, chartErr := range in.chartErrors() {
		if unpullable, ok := errors.AsType[*UnpullableError](chartErr); ok {
			cause := unpullable.Cause.Error()
			return warn("this version needs a chart from the repository, and every pull fails: " + cause)
		}

		pending, isPending := errors.AsType[*chart.PendingError](chartErr)
		pullFailed := isPending && pending.Err != nil
		if pullFailed && in.Audience == AnyCaller {
			return warn(pending.Error())
		}
	}
	return nil
}

// chartErrors returns the errors from opening the target chart and the charts on the upgrade path, in that order.
func (in Inputs) chartErrors() []error {
	var errs []error
	if in.ChartErr != nil {
		errs = append(errs, in.ChartErr)
	}

	for _, step := range in.Path {
		if step.Err != nil {
			errs = append(errs, step.Err)
		}
	}
	return errs
}
