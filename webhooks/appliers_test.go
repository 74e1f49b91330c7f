package webhooks

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// With "force", Flux deletes and recreates an object if its update is Invalid, or if the refusal has these words.
var immutableWords = regexp.MustCompile(`is\s+immutable|immutable\s+field`)

func TestRefusedUpdateDoesNotMakeFluxRecreateTheObject(t *testing.T) {
	messages := []string{
		"wrong",
		"field is immutable",
		"an immutable field",
		"this\timmutable\tfield",
		"is immutable field",
	}
	for _, message := range messages {
		handlers := map[string]admission.Handler{
			"Handler":        &Handler{Reviewer: refusingReviewer{message}, Verdicts: memory(), Warn: true},
			"ReleaseHandler": &ReleaseHandler{Reviewer: refusingReviewer{message}, Verdicts: memory()},
		}
		for name, handler := range handlers {
			t.Run(name+"/"+message, func(t *testing.T) {
				edited := changed(t, map[string]any{"hostname": "other.example.com"})

				create := handler.Handle(t.Context(), request(t, edited, nil)).Result
				update := handler.Handle(t.Context(), request(t, edited, object(t, good))).Result

				if create.Code != http.StatusUnprocessableEntity || create.Reason != metav1.StatusReasonInvalid {
					t.Errorf("status of a create = %d %s, want 422 Invalid", create.Code, create.Reason)
				}
				if update.Code != http.StatusForbidden || update.Reason != metav1.StatusReasonForbidden {
					t.Errorf("status of an update = %d %s, want 403 Forbidden", update.Code, update.Reason)
				}
				if got := update.Message + update.Details.Causes[0].Message; immutableWords.MatchString(got) {
					t.Errorf("refusal of an update = %q, want no match of %s", got, immutableWords)
				}
				needsRewording := immutableWords.MatchString(message)
				if diff := cmp.Diff(create.Details, update.Details); diff != "" && !needsRewording {
					t.Errorf("causes differ (-create +update):\n%s", diff)
				}
			})
		}
	}
}

func TestImmutableWordsAreRemovedFromEveryPartOfARefusalWhereverItWraps(t *testing.T) {
	update := request(t, object(t, good), object(t, good))

	for column := range finding.Width {
		text := strings.Repeat("x", column) + " is immutable field, immutable field, is\nimmutable"
		fix := finding.Fix{When: text, Do: text, Copy: text, Steps: []finding.Step{{Do: text, Copy: text}}}
		fault := finding.Fault{Field: text, Message: text, Remedy: text}.WithNote(text).WithFix(fix).WithSource(text)
		refused := refusal(object(t, good), finding.Verdict{Faults: []finding.Fault{fault, fault}})

		status := withoutForcedDeletion(update, refused).Result

		if status.Reason != metav1.StatusReasonForbidden {
			t.Errorf("column %d: reason = %s, want Forbidden", column, status.Reason)
		}
		if immutableWords.MatchString(status.String()) {
			t.Errorf("column %d: status = %s, want no match of %s", column, status, immutableWords)
		}
	}
}

func TestOnlyTheDryRunOfAGitOpsControllerGetsTheStagedVerdict(t *testing.T) {
	// The cases share a handler, so a remembered verdict must not reach the wrong caller either.
	handler := &Handler{Reviewer: refusingReviewer{"wrong"}, Verdicts: memory()}

	tests := []struct {
		name         string
		fieldManager string
		dryRun       bool
		wantAllowed  bool
	}{
		{
			name:         "a dry run of Flux",
			fieldManager: "kustomize-controller",
			dryRun:       true,
			wantAllowed:  true,
		},
		{
			name:         "a write of Flux",
			fieldManager: "kustomize-controller",
		},
		{
			name:         "a dry run of Argo CD",
			fieldManager: "argocd-controller",
			dryRun:       true,
			wantAllowed:  true,
		},
		{
			name:         "a dry run of kubectl",
			fieldManager: "kubectl",
			dryRun:       true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			create := request(t, object(t, good), nil)
			create.DryRun = &tt.dryRun
			create.Options.Raw = fmt.Appendf(nil, `{"fieldManager":%q}`, tt.fieldManager)

			got := handler.Handle(t.Context(), create)

			if got.Allowed != tt.wantAllowed {
				t.Errorf("allowed = %t, want %t; result: %v", got.Allowed, tt.wantAllowed, got.Result)
			}
		})
	}
}

func TestArgoCDForceWithReplaceGetsOneWarning(t *testing.T) {
	forced := object(t, good)
	forced.SetAnnotations(map[string]string{"argocd.argoproj.io/sync-options": "Force=true,Replace=true"})

	for name, stored := range map[string]*unstructured.Unstructured{"create": nil, "update": object(t, good)} {
		t.Run(name, func(t *testing.T) {
			got := handlerOf(t, nothing).Handle(t.Context(), request(t, forced, stored))

			if !got.Allowed {
				t.Errorf("refused with %q, want it allowed", got.Result.Message)
			}
			if strings.Count(strings.Join(got.Warnings, "\n"), "[RecreatedOnSync]") != 1 {
				t.Errorf("warnings = %q, want RecreatedOnSync once", got.Warnings)
			}
		})
	}
}

// refusingReviewer refuses everything with its message. Only its staged verdict admits.
type refusingReviewer struct{ message string }

func (refusingReviewer) Handles(schema.GroupVersionKind) bool { return true }

func (r refusingReviewer) Verdict(_ context.Context, _, _ *unstructured.Unstructured) (finding.Verdict, error) {
	fault := finding.Fault{Code: finding.RenderFailed, Field: "spec", Message: r.message}
	return finding.Verdict{Faults: []finding.Fault{fault}}, nil
}

func (refusingReviewer) StagedVerdict(_ context.Context, _, _ *unstructured.Unstructured) (finding.Verdict, error) {
	return finding.Verdict{}, nil
}
