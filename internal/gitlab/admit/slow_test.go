package admit_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// reviewLimit is the time that the webhook gives a review. These tests run on the fake clock of package synctest.
const reviewLimit = 8 * time.Second

// fragileTemplate adds two mistakes to storeTemplate, whose cause only further renders can find.
// The pull policy "broken" fails the render, and store.visible adds a Service with two invalid fields.
const fragileTemplate = storeTemplate + `
{{- if eq .Values.store.pull "broken" }}{{ div 1 0 }}{{ end }}
{{- if .Values.store.visible }}
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec: {ports: [{port: 70000, protocol: IPX}]}
{{- end }}
`

func TestWebhookGivesTheTrueVerdictOrAsksToTryAgainIfARenderIsSlow(t *testing.T) {
	valid := coreWithStore(t, "Always", "1Gi")
	invalidValue := coreWithStore(t, "always", "1Gi")
	invalidService := withValue(t, valid, []string{"store", "visible"}, true)
	failingRender := coreWithStore(t, "broken", "1Gi")
	largerClaim := coreWithStore(t, "Always", "2Gi")

	tests := []struct {
		name            string
		stored, updated *unstructured.Unstructured
		wantRefused     bool
	}{
		{name: "a valid failover", stored: valid, updated: afterFailover(t, valid)},
		{name: "a failover beside an invalid value", stored: invalidValue, updated: afterFailover(t, invalidValue)},
		{name: "a failover beside a wrong Service", stored: invalidService, updated: afterFailover(t, invalidService)},
		{name: "a failover beside a failing render", stored: failingRender, updated: afterFailover(t, failingRender)},
		{name: "a failover beside an immutable field", stored: largerClaim, updated: afterFailover(t, largerClaim)},
		{name: "a new invalid value", stored: valid, updated: invalidValue, wantRefused: true},
		{name: "a new failure of the render", stored: valid, updated: failingRender, wantRefused: true},
		{name: "a new change of an immutable field", stored: valid, updated: largerClaim, wantRefused: true},
	}

	renderer := &interruptingRenderer{}
	facts := &withLiveObjects{Charts: chartsWithTemplate(t, fragileTemplate)}
	reviewer := build.Reviewer(t, facts, renderer.render)
	facts.live = mustReview(t, reviewer, admit.Request{New: valid}).Plan.Rendered.Objects

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			renderer.replaceCall(0, nil)
			trueVerdict := mustReview(t, reviewer, admit.Request{New: tt.updated, Old: tt.stored}).Verdict
			if got := trueVerdict.Refused(); got != tt.wantRefused {
				t.Fatalf("refused without a delay = %t, want %t; findings: %q", got, tt.wantRefused, codes(trueVerdict))
			}

			delayEachRender(t, renderer, func(ctx context.Context, t *testing.T) {
				t.Helper()

				verdict, err := reviewer.Verdict(ctx, tt.updated, tt.stored)

				// For a verdict that is unfinished and has no error, a dry run is told to try again.
				isTryAgain := errors.Is(err, context.DeadlineExceeded) || (verdict.Unfinished && !verdict.Refused())
				if isTryAgain {
					return
				}
				if err != nil {
					t.Fatalf("Verdict() error = %v", err)
				}
				if got := verdict.Refused(); got != tt.wantRefused {
					t.Errorf("refused = %t, want %t; findings: %q", got, tt.wantRefused, codes(verdict))
				}
			})
		})
	}
}

// The user needs the error, and another attempt could be just as slow.
func TestWebhookRefusesANewErrorIfOnlyTheSearchForItsCauseIsSlow(t *testing.T) {
	const firstSearch = 2 // The first render is that of the new resource.
	stored := coreWithStore(t, "Always", "1Gi")
	updated := coreWithStore(t, "broken", "1Gi")
	renderer := &interruptingRenderer{}
	reviewer := build.Reviewer(t, build.Facts{Charts: chartsWithTemplate(t, fragileTemplate)}, renderer.render)
	renderer.replaceCall(firstSearch, findNoFreeProcess)

	verdict, err := reviewer.Verdict(t.Context(), updated, stored)
	if err != nil {
		t.Fatalf("Verdict() error = %v", err)
	}

	isRenderFailure := func(fault finding.Fault) bool { return fault.Code == finding.RenderFailed }
	if !slices.ContainsFunc(verdict.Errors(), isRenderFailure) {
		t.Errorf("findings = %q, want the error RenderFailed", codes(verdict))
	}
}

func TestReconcilerDoesNotRefuseAToleratedErrorIfARenderIsSlow(t *testing.T) {
	valid := coreWithStore(t, "Always", "1Gi")
	invalidHostname := valid.DeepCopy()
	if err := unstructured.SetNestedField(invalidHostname.Object, "gitlab", "spec", "hostname"); err != nil {
		t.Fatalf("setting the hostname: %v", err)
	}

	tests := []struct {
		name    string
		running *unstructured.Unstructured
	}{
		{name: "an error of the objects", running: withValue(t, valid, []string{"store", "visible"}, true)},
		{name: "an error of a field", running: invalidHostname},
	}

	renderer := &interruptingRenderer{}
	reviewer := build.Reviewer(t, build.Facts{Charts: chartsWithTemplate(t, fragileTemplate)}, renderer.render)

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			renderer.replaceCall(0, nil)
			lastApply := recordedCheck{mustReview(t, reviewer, admit.Request{New: tt.running}).Checked()}
			if len(lastApply.Errors) == 0 {
				t.Fatal("the running release has no error to tolerate")
			}

			renderer.replaceCall(0, nil)
			failover := admit.Request{New: afterFailover(t, tt.running)}
			if got := reconcileOutcome(t.Context(), t, reviewer, failover, lastApply); got.Stops() {
				t.Fatalf("outcome without a delay = %#v, want Continue", got)
			}

			delayEachRender(t, renderer, func(ctx context.Context, t *testing.T) {
				t.Helper()

				got := reconcileOutcome(ctx, t, reviewer, failover, lastApply)

				wait, waits := got.(outcome.Wait)
				rendersAgain := waits && wait.Reason == v2alpha1.ReasonRenderPending
				if got.Stops() && !rendersAgain {
					t.Errorf("outcome = %#v, want Continue or a Wait with the reason RenderPending", got)
				}
			})
		})
	}
}

// reconcileOutcome returns what the reconciler of a running release makes of a review.
func reconcileOutcome(
	ctx context.Context, t *testing.T, reviewer *admit.Reviewer, request admit.Request, lastApply admit.LastCheck,
) outcome.Outcome {
	t.Helper()

	review, err := reviewer.Review(ctx, request)
	if err != nil {
		t.Fatalf("Review() error = %v", err)
	}

	return review.Decide(ctx, admit.Terms{Last: lastApply, HasRun: true}).Outcome
}

// delayEachRender runs a subtest for each way of being slow, and each render that the renderer has just counted.
func delayEachRender(t *testing.T, renderer *interruptingRenderer, check func(context.Context, *testing.T)) {
	t.Helper()

	delays := map[string]build.Renderer{
		"finds no free process": findNoFreeProcess,
		"never answers":         neverAnswer,
		"answers late":          answerLate,
	}
	total := renderer.calls.Load()

	for name, delay := range delays {
		for call := int32(1); call <= total; call++ {
			t.Run(fmt.Sprintf("render %d %s", call, name), func(t *testing.T) {
				renderer.replaceCall(call, delay)

				synctest.Test(t, func(t *testing.T) {
					ctx, cancel := context.WithTimeout(t.Context(), reviewLimit)
					defer cancel()

					check(ctx, t)
				})
			})
		}
	}
}

func findNoFreeProcess(context.Context, render.Request) (render.Result, error) {
	return render.Result{}, sandbox.ErrBusy
}

func neverAnswer(ctx context.Context, _ render.Request) (render.Result, error) {
	<-ctx.Done()
	return render.Result{}, &render.Error{Kind: render.Canceled, Text: "stopped", Cause: ctx.Err()}
}

// answerLate takes longer than the search for the cause of a finding may, but leaves the review some time.
func answerLate(ctx context.Context, request render.Request) (render.Result, error) {
	result, err := render.Render(ctx, request)
	time.Sleep(reviewLimit * 3 / 4)
	return result, err
}

// coreWithStore returns a GitLabCore with the values of storeTemplate and few others, so that searches are short.
func coreWithStore(t *testing.T, pullPolicy, size string) *unstructured.Unstructured {
	t.Helper()

	const database = "  postgresql: {host: primary, passwordSecretRef: {name: database, key: password}}\n"
	store := map[string]any{"pull": pullPolicy, "size": size}
	return withValue(t, object(t, good+database, ""), []string{"store"}, store)
}

// afterFailover returns a copy of a GitLabCore that names another database host.
func afterFailover(t *testing.T, core *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()

	edited := core.DeepCopy()
	if err := unstructured.SetNestedField(edited.Object, "standby", "spec", "postgresql", "host"); err != nil {
		t.Fatalf("setting the host: %v", err)
	}

	return edited
}

// recordedCheck is the record of the reconciler's last apply.
type recordedCheck struct{ plan.Checked }

func (c recordedCheck) Tolerance(_ context.Context, next *plan.Plan) (plan.Tolerance, error) {
	return c.Checked.Tolerance(next), nil
}
