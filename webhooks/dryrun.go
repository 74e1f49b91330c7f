package webhooks

import (
	"context"
	"errors"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

var errUnfinished = errors.New("the check of this dry run did not finish in time, try again; " +
	"to admit such dry runs with a warning, set webhooks.admitUncheckedDryRuns=true in the operator's chart")

type checkFunc = func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error)

// finished makes a check fail where it would admit an object that it has not checked completely. No
// controller repeats the check of a dry run, and Flux shows no warnings.
func finished(check checkFunc) checkFunc {
	return func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
		verdict, err := check(ctx, next, stored)
		if err == nil && verdict.Unfinished && !verdict.Refused() {
			return verdict, errUnfinished
		}
		return verdict, err
	}
}

// tryAgain refuses a dry run, with the warnings that say what was left out. A forced apply deletes
// nothing after a Timeout.
func (h *Handler) tryAgain(verdict finding.Verdict) admission.Response {
	response := unanswered(http.StatusGatewayTimeout, metav1.StatusReasonTimeout, errUnfinished)
	if h.Warn {
		response.Warnings = warnings(verdict)
	}
	return response
}
