package kind

import (
	"context"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const monthly = "0 0 0 1 * *"

// The five images were just pushed, but they are three weeks old at the next monthly run.
func TestForecastCountsTheAgeOfImagesAtTheNextRun(t *testing.T) {
	scope := freshProject(t)
	tests := []struct {
		name        string
		stored      retentionBody
		desired     retentionBody
		wantDeleted int64
		wantHeld    bool
	}{
		{
			name:        "holds a first monthly run, by which the images have expired",
			desired:     keepingDays(2, monthly),
			wantDeleted: 5,
			wantHeld:    true,
		},
		{
			name:    "deletes nothing in a first daily run",
			desired: keepingDays(2, "0 0 0 * * *"),
		},
		{
			name:    "deletes nothing without a schedule",
			desired: keepingDays(2, ""),
		},
		{
			name:        "holds a change to fewer days that lets the images expire",
			stored:      keepingDays(60, monthly),
			desired:     keepingDays(2, monthly),
			wantDeleted: 5,
			wantHeld:    true,
		},
		{
			name:        "accepts fewer days if the images expire in any case",
			stored:      keepingDays(3, monthly),
			desired:     keepingDays(2, monthly),
			wantDeleted: 5,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			decision := decideRetention(
				t.Context(),
				scope.Harbor.Client,
				scope.Object,
				tt.stored,
				tt.desired,
				scope.Now(),
			)

			if decision.Forecast == nil {
				t.Fatalf("decision = %+v, want a forecast", decision)
			}
			if got := decision.Forecast.WouldDelete; got != tt.wantDeleted {
				t.Errorf("WouldDelete = %d, want %d", got, tt.wantDeleted)
			}
			if got := decision.Held != nil; got != tt.wantHeld {
				t.Errorf("held = %t, want %t: %s", got, tt.wantHeld, decision.Message)
			}
		})
	}
}

// A dry run leaves the stored rules in effect. Here they would delete all five images.
func TestPlanOfADryRunRemovesTheScheduleIfTheStoredRulesExceedTheLimit(t *testing.T) {
	scope := freshProject(t)
	desired := keepingDays(60, monthly)
	scope.Live = keepingDays(2, monthly)
	desired.dryRun = true
	scope.Object.Spec.DryRun = true
	scope.Object.Spec.Trigger = &v1alpha1.RetentionTrigger{}
	scope.Object.Spec.Trigger.Settings.Cron = monthly

	tests := []struct {
		name               string
		maxDeletions       int64
		wantTriggerChanged bool
	}{
		{name: "over the limit", maxDeletions: 4, wantTriggerChanged: true},
		{name: "at the limit", maxDeletions: 5},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			scope.Object.Spec.MaxDeletions = &tt.maxDeletions
			var planned lifecycle.Planned

			outcome := previewRetention(t.Context(), scope, "1/1", desired, &planned)

			if outcome.Stops() {
				t.Fatalf("previewRetention() = %v, want the plan to continue", outcome)
			}
			if got := planned.Fields.Has("trigger"); got != tt.wantTriggerChanged {
				t.Errorf("trigger changed = %t, want %t; plan: %+v", got, tt.wantTriggerChanged, planned)
			}
		})
	}
}

// freshProject returns the scope of a policy whose project has five images that were just pushed.
func freshProject(t *testing.T) *retentionScope {
	t.Helper()

	server := httptest.NewServer(&largeProject{artifacts: 5})
	t.Cleanup(server.Close)
	harbor, err := harborclient.New(harborclient.Options{
		BaseURL: server.URL,
		Timeout: time.Minute,
		Conceal: func(context.Context, error) {},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &retentionScope{
		Object: &v1alpha1.RetentionPolicy{},
		Harbor: connection.Connection{Client: harbor},
		Now:    func() time.Time { return time.Unix(1e9, 0) },
	}
}

// keepingDays returns a policy that keeps recent pushes. Its second rule matches nothing, which holds any change that
// deletes more.
func keepingDays(days float64, cron string) retentionBody {
	return retentionBody{Trigger: scheduled(cron), project: "1", projectName: "shop", Rules: []retentionRuleBody{
		{
			Template:      "nDaysSinceLastPush",
			Params:        map[string]any{"nDaysSinceLastPush": days},
			selectorsBody: selectorsOf(nil, nil),
		},
		{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{{Pattern: "build_*"}}, nil)},
	}}
}
