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

// errUnfinished is the answer to a dry run that found no error but could not be checked completely.
var errUnfinished = errors.New("the check of this dry run did not finish in time, try again; " +
	"to admit such dry runs with a warning, set webhooks.admitUncheckedDryRuns=true in the operator's chart")

// checkFunc validates the next version of an object. The stored version is nil for a create.
type checkFunc = func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error)

// finished wraps the check of a dry run, so that it returns errUnfinished instead of admitting a partly checked object.
//
// A real write can be admitted with a warning, because the reconciler checks it again. Nothing repeats the check of a
// dry run, and Flux does not show warnings, so the user would take the change for valid.
func finished(check checkFunc) checkFunc {
	return func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
		verdict, err := check(ctx, next, stored)
		if err != nil {
			return verdict, err
		}

		if verdict.Unfinished && !verdict.Refused() {
			return verdict, errUnfinished
		}
		return verdict, nil
	}
}

// tryAgain refuses an unfinished dry run, with the warnings that name the skipped checks.
// The status reason is Timeout, which never makes a forced apply delete the object.
func (h *Handler) tryAgain(verdict finding.Verdict) admission.Response {
	response := unanswered(http.StatusGatewayTimeout, metav1.StatusReasonTimeout, errUnfinished)
	if h.Warn {
		response.Warnings = warnings(verdict)
	}
	return response
}
