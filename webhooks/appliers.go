package webhooks

import (
	"context"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// StagedReviewer is a Reviewer whose verdict depends on other objects, such as a ConfigMap with chart values.
// Flux and Argo CD dry-run a whole commit first, so the webhook may still see the old content of those objects.
type StagedReviewer interface {
	// StagedVerdict is like Verdict, but lowers errors to warnings if a change to the other objects may resolve them.
	StagedVerdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error)
}

// fromGitOps reports whether the request's field manager is a controller of Flux or Argo CD.
// Any client can choose its field manager, so the result must never relax a rule that only the webhook enforces.
func fromGitOps(req admission.Request) bool {
	var options metav1.UpdateOptions
	if err := json.Unmarshal(req.Options.Raw, &options); err != nil {
		return false
	}

	gitOpsManagers := []string{"kustomize-controller", "helm-controller", "flux-operator", "argocd-controller"}
	return slices.Contains(gitOpsManagers, options.FieldManager)
}

// becomesRecreated reports whether an update adds the sync options that make Argo CD delete and recreate the object.
// Such an update deserves a warning even if the spec is unchanged.
func becomesRecreated(next, stored *unstructured.Unstructured) bool {
	if stored == nil || next.GetDeletionTimestamp() != nil {
		return false
	}
	return argocd.RecreatedOnSync(next.GetAnnotations()) && !argocd.RecreatedOnSync(stored.GetAnnotations())
}

// withoutForcedDeletion rewrites the refusal of an update so that it cannot make a client delete the object.
//
// With their force options, Flux, Argo CD and kubectl delete and recreate an object whose update is refused as Invalid.
// They leave the object alone if the reason is Forbidden.
func withoutForcedDeletion(req admission.Request, response admission.Response) admission.Response {
	if response.Allowed || req.Operation != admissionv1.Update {
		return response
	}

	status := response.Result
	if status.Reason == metav1.StatusReasonInvalid {
		status.Reason = metav1.StatusReasonForbidden
		status.Code = http.StatusForbidden
	}

	status.Message = rewordImmutable(status.Message)
	if status.Details != nil {
		for i := range status.Details.Causes {
			cause := &status.Details.Causes[i]
			cause.Field = rewordImmutable(cause.Field)
			cause.Message = rewordImmutable(cause.Message)
		}
	}

	return response
}

// With force, Flux also deletes an object if the refusal contains one of these phrases, whatever its status reason.
var (
	isImmutablePhrase    = regexp.MustCompile(`is\s+immutable`)
	immutableFieldPhrase = regexp.MustCompile(`immutable\s+field`)
)

// rewordImmutable replaces the phrases that Flux looks for: "field is immutable" becomes "field is unchangeable".
func rewordImmutable(text string) string {
	text = isImmutablePhrase.ReplaceAllString(text, "is unchangeable")
	return immutableFieldPhrase.ReplaceAllString(text, "unchangeable field")
}
