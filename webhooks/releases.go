package webhooks

import (
	"context"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	// releaseSeconds is how long the API server waits for an answer about a release, releaseTimeout how long the check may take.
	releaseSeconds = 5
	releaseTimeout = 4 * time.Second
)

// releaseKinds are the resources of Flux and Argo CD that install charts.
func releaseKinds() []schema.GroupVersionResource {
	return []schema.GroupVersionResource{
		{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"},
		{Group: "helm.toolkit.fluxcd.io", Version: "v2", Resource: "helmreleases"},
	}
}

// ReleasePaths are where the entries for HelmReleases and Applications are served.
func ReleasePaths() []string {
	out := make([]string, len(releaseKinds()))
	for i, kind := range releaseKinds() {
		out[i] = ValidatePath(kind.Group)
	}
	return out
}

// ReleaseConfiguration returns the optional entries for HelmReleases and Applications, as a patch of the configuration: they belong to
// others, so that an answer that does not come holds up none of them. A namespace leaves the gate by a label.
func ReleaseConfiguration(target Target) *admissionregistrationv1.ValidatingWebhookConfiguration {
	_, configuration := Configurations(target)
	for _, kind := range releaseKinds() {
		entry := validate(kind.Group, target, rule(kind.GroupVersion(), []string{kind.Resource}))
		entry.FailurePolicy = new(admissionregistrationv1.Ignore)
		entry.TimeoutSeconds = new(int32(releaseSeconds))
		entry.NamespaceSelector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
			{Key: "portcullis.dev/gate", Operator: metav1.LabelSelectorOpNotIn, Values: []string{"off"}},
		}}
		configuration.Webhooks = append(configuration.Webhooks, entry)
	}
	return configuration
}

// ReleaseReviewer checks a release in front of what is stored, nil for a new one.
type ReleaseReviewer interface {
	Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error)
}

// ReleaseHandler answers for HelmReleases and Applications. What it cannot check it lets pass, with a warning.
type ReleaseHandler struct {
	// Reviewer makes the check.
	Reviewer ReleaseReviewer
	// Verdicts bounds the reviews of a namespace, together with those of its other resources.
	Verdicts *Verdicts
}

// Handle answers one request.
func (h *ReleaseHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	return advisory{
		verdicts: h.Verdicts, timeout: releaseTimeout, unchecked: "the values of this release are not checked; see the operator log",
		check: func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
			if untouched(next, stored) {
				return finding.Verdict{}, nil
			}
			// Flux writes a HelmRelease before its source, so the real write meets the old source as well.
			if staged, ok := h.Reviewer.(StagedReviewer); ok && fromGitOps(req) {
				return staged.StagedVerdict(ctx, next, stored)
			}
			return h.Reviewer.Verdict(ctx, next, stored)
		},
	}.handle(ctx, req)
}
