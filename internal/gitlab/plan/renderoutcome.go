package plan

import (
	"errors"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// renderRetryDelay is the wait before retrying a render that could not run.
const renderRetryDelay = 5 * time.Second

// RenderOutcome turns the error of a chart render into the outcome of the reconcile.
//
// An error from the render itself fails the reconcile. A cancellation or a full render queue says nothing about the
// release, so the reconcile waits and tries again.
func RenderOutcome(err error) outcome.Outcome {
	renderErr, isRenderErr := errors.AsType[*render.Error](err)
	if isRenderErr && renderErr.Kind != render.Canceled {
		return outcome.Fail{Reason: v2alpha1.ReasonRenderFailed, Err: err}
	}
	return outcome.Wait{Reason: v2alpha1.ReasonRenderPending, Message: err.Error(), After: renderRetryDelay}
}
