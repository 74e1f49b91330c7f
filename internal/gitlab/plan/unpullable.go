package plan

import (
	"errors"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// UnpullableError marks a chart that is not on disk, while the operator's settings keep any chart from being pulled.
type UnpullableError struct {
	// Missing is the *chart.PendingError or *chart.NotFoundError.
	Missing error
	// Cause names the setting.
	Cause error
}

// Error returns both messages.
func (e *UnpullableError) Error() string { return e.Missing.Error() + ": " + e.Cause.Error() }

// Unwrap returns Missing.
func (e *UnpullableError) Unwrap() error { return e.Missing }

// AwaitsDownload reports whether the index or a chart on the way to the target has not arrived yet,
// and nothing says that it will not.
func (in Inputs) AwaitsDownload() bool {
	index, unread := errors.AsType[*chart.IndexError](in.VersionErr)
	if unread {
		return index.Err == nil
	}

	for _, hop := range append([]Hop{{Err: in.ChartErr}}, in.Path...) {
		_, unpullable := errors.AsType[*UnpullableError](hop.Err)
		if unpullable {
			continue
		}
		pull, pending := errors.AsType[*chart.PendingError](hop.Err)
		missing, unlisted := errors.AsType[*chart.NotFoundError](hop.Err)
		if (pending && pull.Err == nil) || (unlisted && missing.AwaitsIndex) {
			return true
		}
	}

	return false
}

// pullWarnings says at apply time that the target, or a chart on the way, needs a pull that cannot
// succeed or has failed.
func pullWarnings(in Inputs) []finding.Fault {
	for _, hop := range append([]Hop{{Err: in.ChartErr}}, in.Path...) {
		if e, ok := errors.AsType[*UnpullableError](hop.Err); ok {
			return []finding.Fault{chartcheck.Fault(finding.Warning, finding.ChartPending, in.versionField(),
				"this version needs a chart from the repository, and every pull fails: "+e.Cause.Error())}
		}
		if e, ok := errors.AsType[*chart.PendingError](hop.Err); ok && e.Err != nil && in.Audience == AnyCaller {
			return []finding.Fault{
				chartcheck.Fault(finding.Warning, finding.ChartPending, in.versionField(), e.Error()),
			}
		}
	}
	return nil
}
