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

// StagedReviewer is a reviewer whose verdict depends on other objects, which one commit can change
// together with the checked one.
type StagedReviewer interface {
	// StagedVerdict is Verdict with warnings in place of the errors that a change of those objects may resolve.
	StagedVerdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error)
}

// fromGitOps reports whether a controller of Flux or Argo CD sends a request. Anyone can choose a
// field manager, so this must never decide what only the webhook enforces.
func fromGitOps(req admission.Request) bool {
	var options metav1.UpdateOptions
	if json.Unmarshal(req.Options.Raw, &options) != nil {
		return false
	}
	return slices.Contains(
		[]string{"kustomize-controller", "helm-controller", "flux-operator", "argocd-controller"},
		options.FieldManager,
	)
}

// becomesRecreated reports whether an update adds the options with which Argo CD deletes the
// object, which deserves a warning.
func becomesRecreated(next, stored *unstructured.Unstructured) bool {
	if stored == nil || next.GetDeletionTimestamp() != nil {
		return false
	}
	return argocd.RecreatedOnSync(next.GetAnnotations()) && !argocd.RecreatedOnSync(stored.GetAnnotations())
}

// With force, Flux deletes an object if the refusal of its update has one of these phrases, whatever the reason.
var (
	isImmutable    = regexp.MustCompile(`is\s+immutable`)
	immutableField = regexp.MustCompile(`immutable\s+field`)
)

// withoutForcedDeletion rewrites the refusal of an update. Flux, Argo CD and kubectl, when told to
// force, take Invalid to mean that the object must be deleted and created again. They leave it
// alone after Forbidden.
func withoutForcedDeletion(req admission.Request, response admission.Response) admission.Response {
	if response.Allowed || req.Operation != admissionv1.Update {
		return response
	}

	status := response.Result
	if status.Reason == metav1.StatusReasonInvalid {
		status.Reason = metav1.StatusReasonForbidden
		status.Code = http.StatusForbidden
	}

	reword := func(text string) string {
		return immutableField.ReplaceAllString(
			isImmutable.ReplaceAllString(text, "is unchangeable"),
			"unchangeable field",
		)
	}
	status.Message = reword(status.Message)
	if status.Details != nil {
		for i, cause := range status.Details.Causes {
			status.Details.Causes[i].Field, status.Details.Causes[i].Message = reword(
				cause.Field,
			), reword(
				cause.Message,
			)
		}
	}

	return response
}
