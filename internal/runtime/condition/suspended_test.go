package condition

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// A transition time that moved by itself would make every reconcile write the status.
func TestATransitionTimeMovesOnlyWithTheStatus(t *testing.T) {
	outcomes := []outcome.Outcome{
		outcome.Continue{},
		outcome.Wait{Reason: "WorkloadsNotReady"},
		outcome.Refuse{Reason: "RenderFailed"},
		outcome.Fail{Reason: "ApplyFailed", Err: errors.New("connection refused")},
	}
	random := rand.New(rand.NewPCG(1, 2))
	pass := Pass{Generation: 1, Now: earlier}

	var before []metav1.Condition
	for step := range 1000 {
		pass.Now = pass.Now.Add(time.Minute)
		summary := Summary{Outcome: outcomes[random.IntN(len(outcomes))], Done: "Reconciled"}
		suspended := random.IntN(2) == 0

		after := SummariseWithSuspension(before, pass, summary, suspended)

		for _, got := range after {
			want := pass.Now
			if old := apimeta.FindStatusCondition(before, got.Type); old != nil && old.Status == got.Status {
				want = old.LastTransitionTime.Time
			}
			if !got.LastTransitionTime.Time.Equal(want) {
				t.Fatalf("step %d (%T, suspended: %t): %s has the time %s, want %s",
					step, summary.Outcome, suspended, got.Type, got.LastTransitionTime, want)
			}
		}
		before = after
	}
}
