package schema

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// counting is a context that ends after it was asked so many times.
type counting struct {
	context.Context //nolint:containedctx // it is one
	asked, end      int
}

func (c *counting) Err() error {
	if c.asked++; c.asked > c.end {
		return context.Canceled
	}
	return nil
}

// TestACheckEndsWithItsContext: a check of many faults looks at its context again and again, and ends soon after it.
func TestACheckEndsWithItsContext(t *testing.T) {
	wrong := map[string]any{}
	for i := range maxFindings + 10 {
		wrong[fmt.Sprint("k", i)] = map[string]any{"a": 1.0}
	}
	closed := made{name: "chart", version: "1.0.0", values: map[string]any{"b": 1.0}, schema: `{"additionalProperties": {"type": "string"}}`}.chart(t)
	k, e := NewChecker(), freeFormValues(wrong)
	whole := &counting{Context: t.Context(), end: 1 << 30}
	faults, err := k.Check(whole, closed, e)
	if err != nil || len(faults) != maxFindings {
		t.Fatalf("%d faults, %v", len(faults), err)
	}
	if whole.asked < maxFindings {
		t.Errorf("the context was looked at %d times for %d faults", whole.asked, len(faults))
	}
	for _, end := range []int{0, 1, 1000} {
		early := &counting{Context: t.Context(), end: end}
		if _, err := k.Check(early, closed, e); !errors.Is(err, context.Canceled) {
			t.Errorf("after %d looks: %v", end, err)
		}
		if early.asked > end+2 {
			t.Errorf("the context ended after %d looks and was looked at %d times", end, early.asked)
		}
		if _, err := k.Unknown(&counting{Context: t.Context()}, closed, e, nil); !errors.Is(err, context.Canceled) {
			t.Error("unknown keys are looked for without end")
		}
	}
}
