package plan

import (
	"errors"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// renderRetry is when a render that got no process is tried again.
const renderRetry = 5 * time.Second

// RenderOutcome is how a reconcile ends whose render gave no result. An error that does not come
// from the render itself, such as a full queue, says nothing about the release and is a wait.
func RenderOutcome(err error) outcome.Outcome {
	if e, ok := errors.AsType[*render.Error](err); ok && e.Kind != render.Canceled {
		return outcome.Fail{Reason: v2alpha1.ReasonRenderFailed, Err: err}
	}
	return outcome.Wait{Reason: v2alpha1.ReasonRenderPending, Message: err.Error(), After: renderRetry}
}
