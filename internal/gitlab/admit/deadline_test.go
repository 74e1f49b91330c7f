package admit

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

func TestARefusalDoesNotWaitForAChartPastTheDeadline(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	_, err := untilDeadline(ctx, func() (plan.Plan, error) {
		<-t.Context().Done()
		return plan.Plan{}, nil
	})()
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("ended with %v", err)
	}
}

func TestAPanicWhileAChartLoadsReachesTheCaller(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	defer func() {
		if recover() == nil {
			t.Error("the panic is lost")
		}
	}()
	_, _ = untilDeadline(ctx, func() (plan.Plan, error) { panic("broken") })()
}
