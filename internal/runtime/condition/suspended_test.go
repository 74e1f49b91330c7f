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
// The test plays random reconciles, a minute apart, of a resource that is suspended half of the time.
func TestLastTransitionTimeMovesOnlyWhenAConditionChangesItsStatus(t *testing.T) {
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

		if len(after) == 0 {
			t.Fatalf("step %d: got no conditions, want at least one", step)
		}
		for _, condition := range after {
			want := wantTransitionTime(before, condition, pass.Now)
			if got := condition.LastTransitionTime.Time; !got.Equal(want) {
				t.Fatalf("step %d (%T, suspended: %t): LastTransitionTime of %s = %s, want %s",
					step, summary.Outcome, suspended, condition.Type, got, want)
			}
		}
		before = after
	}
}

// wantTransitionTime returns now for a condition that is new or has another status, and otherwise its previous time.
func wantTransitionTime(before []metav1.Condition, current metav1.Condition, now time.Time) time.Time {
	previous := apimeta.FindStatusCondition(before, current.Type)
	if previous == nil || previous.Status != current.Status {
		return now
	}
	return previous.LastTransitionTime.Time
}
