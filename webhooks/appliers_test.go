package webhooks

import (
	"context"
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

// quoting refuses everything with its text, and nothing that is staged.
type quoting string

func (quoting) Handles(schema.GroupVersionKind) bool { return true }

func (q quoting) Verdict(context.Context, *unstructured.Unstructured, *unstructured.Unstructured) (finding.Verdict, error) {
	return finding.Verdict{Faults: []finding.Fault{{Code: finding.RenderFailed, Field: "spec", Message: string(q)}}}, nil
}

func (quoting) StagedVerdict(context.Context, *unstructured.Unstructured, *unstructured.Unstructured) (finding.Verdict, error) {
	return finding.Verdict{}, nil
}

func TestNoRefusedUpdateReadsAsAReasonToDelete(t *testing.T) {
	deletes := regexp.MustCompile(`is\simmutable|immutable\sfield`)
	for _, text := range []string{"wrong", "field is immutable", "an immutable field", "this\timmutable\tfield", "is immutable field"} {
		for _, h := range []admission.Handler{
			&Handler{Reviewer: quoting(text), Verdicts: memory(), Warn: true},
			&ReleaseHandler{Reviewer: quoting(text), Verdicts: memory()},
		} {
			next := changed(t, map[string]any{"hostname": "other.example.com"})
			created, updated := h.Handle(t.Context(), request(t, next, nil)).Result, h.Handle(t.Context(), request(t, next, object(t, good))).Result
			if created.Reason != metav1.StatusReasonInvalid || created.Code != http.StatusUnprocessableEntity {
				t.Errorf("%T refuses a creation with %+v", h, created)
			}
			if updated.Reason != metav1.StatusReasonForbidden || updated.Code != http.StatusForbidden || deletes.MatchString(updated.Message+updated.Details.Causes[0].Message) {
				t.Errorf("%T refuses an update with %+v", h, updated)
			}
			if diff := cmp.Diff(created.Details, updated.Details); diff != "" && !deletes.MatchString(text) {
				t.Errorf("%T: causes (-creation +update):\n%s", h, diff)
			}
		}
	}
}

func TestNoPartOrLineBreakOfALayoutReadsAsAReasonToDelete(t *testing.T) {
	deletes := regexp.MustCompile(`is\s+immutable|immutable\s+field`)
	update := request(t, object(t, good), object(t, good))

	for column := range finding.Width {
		text := strings.Repeat("x", column) + " is immutable field, immutable field, is\nimmutable"
		fix := finding.Fix{When: text, Do: text, Copy: text, Steps: []finding.Step{{Do: text, Copy: text}}}
		f := finding.Fault{Field: text, Message: text, Remedy: text}.WithNote(text).WithFix(fix).WithSource(text)

		refused := refusal(object(t, good), finding.Verdict{Faults: []finding.Fault{f, f}})
		status := withoutForcedDeletion(update, refused).Result
		if status.Reason != metav1.StatusReasonForbidden || deletes.MatchString(status.String()) {
			t.Errorf("Flux would delete the object after %s", status)
		}
	}
}

func TestOnlyTheDryRunOfAGitOpsControllerIsStaged(t *testing.T) {
	verdicts := memory()
	for _, c := range []struct {
		manager         string
		dryRun, allowed bool
	}{
		{"kustomize-controller", true, true}, {"kustomize-controller", false, false}, {"argocd-controller", true, true}, {"kubectl", true, false},
	} {
		req := request(t, object(t, good), nil)
		req.DryRun, req.Options.Raw = &c.dryRun, []byte(`{"fieldManager":"`+c.manager+`"}`)
		if got := (&Handler{Reviewer: quoting("wrong"), Verdicts: verdicts}).Handle(t.Context(), req); got.Allowed != c.allowed {
			t.Errorf("%+v: answered with %+v", c, got.AdmissionResponse)
		}
	}
}

func TestForceWithReplaceIsWarnedOfOnce(t *testing.T) {
	forced := edit(object(t, good), func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"argocd.argoproj.io/sync-options": "Force=true,Replace=true"})
	})
	for name, stored := range map[string]*unstructured.Unstructured{"created": nil, "annotated": object(t, good)} {
		got := handlerOf(t, nothing).Handle(t.Context(), request(t, forced, stored))
		if !got.Allowed || strings.Count(strings.Join(got.Warnings, "\n"), "[RecreatedOnSync]") != 1 {
			t.Errorf("%s: answered with %+v", name, got.AdmissionResponse)
		}
	}
}
