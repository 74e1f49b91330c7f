package admit

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

func TestUntilDeadlineStopsWaitingForAChartAtTheDeadline(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	loadForever := func() (plan.Plan, error) {
		<-t.Context().Done()
		return plan.Plan{}, nil
	}

	_, err := untilDeadline(ctx, loadForever)()

	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("untilDeadline() error = %v, want %v", err, context.DeadlineExceeded)
	}
}

// The chart loads in another goroutine, where a panic would end the whole process.
func TestUntilDeadlinePassesAPanicToTheCaller(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	loadAndPanic := func() (plan.Plan, error) { panic("broken") }

	var err error
	defer func() {
		if recover() == nil {
			t.Errorf("untilDeadline() returned with error %v, want a panic", err)
		}
	}()

	_, err = untilDeadline(ctx, loadAndPanic)()
}
