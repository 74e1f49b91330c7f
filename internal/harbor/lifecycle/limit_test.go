package lifecycle_test

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Harbor runs a retention policy on its own schedule and knows no limit. The operator enforces spec.maxDeletions by
// forecasting the run, and removes the schedule if the forecast exceeds the limit or cannot be made in time.
//
// The policy keeps 3 of 8 images, so its run deletes just the 5 that it may. A burst of 12 excess pushes would make
// that 17. All times count from the scheduled run.
func TestRunStaysWithinMaxDeletionsWhenAReconcileFails(t *testing.T) {
	const shortlyBefore = -130 * time.Second

	tests := []struct {
		name          string
		given         scenario
		wantDeleted   int
		wantUnchecked string // The reason of the condition LimitUnchecked at the time of the run, empty for none.
	}{
		{
			name:        "runs if nothing fails",
			wantDeleted: maxDeletions,
		},
		{
			name:        "does not run after a burst",
			given:       scenario{excessPushesAt: shortlyBefore},
			wantDeleted: 0,
		},
		{
			name: "does not run if the repositories cannot be listed",
			given: scenario{
				excessPushesAt: shortlyBefore,
				outages: []outage{
					{from: -32 * time.Second, to: -24 * time.Second, requests: "/repositories", status: unavailable},
				},
			},
			wantDeleted:   0,
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "notices a burst although Harbor is down for eight seconds",
			given: scenario{
				excessPushesAt: shortlyBefore,
				outages:        []outage{{from: -32 * time.Second, to: -24 * time.Second, status: unavailable}},
			},
			wantDeleted: 0,
		},
		{
			name: "runs after a short outage",
			given: scenario{
				outages: []outage{{from: -32 * time.Second, to: -24 * time.Second, status: unavailable}},
			},
			wantDeleted: maxDeletions,
		},
		{
			name: "runs after a failed forecast long before",
			given: scenario{
				outages: []outage{
					{from: -50 * time.Minute, to: -20 * time.Minute, requests: "/artifacts", status: unavailable},
				},
			},
			wantDeleted: maxDeletions,
		},
		{
			name: "runs if a failed forecast is made up for",
			given: scenario{
				outages: []outage{
					{from: -16 * time.Minute, to: -10 * time.Minute, requests: "/artifacts", status: unavailable},
				},
			},
			wantDeleted: maxDeletions,
		},
		{
			name: "does not run if the last forecast fails",
			given: scenario{
				excessPushesAt: -10 * time.Second,
				outages: []outage{
					{from: -5 * time.Second, to: forever, requests: "/artifacts", status: unavailable},
				},
			},
			wantDeleted:   0,
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "does not run if a forecast hangs",
			given: scenario{
				excessPushesAt: shortlyBefore,
				outages:        []outage{{from: -time.Minute, to: forever, requests: "/artifacts", status: noAnswer}},
			},
			wantDeleted:   0,
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "does not run if the project cannot be read",
			given: scenario{
				excessPushesAt: shortlyBefore,
				outages:        []outage{{from: -time.Minute, to: forever, requests: "/projects", status: unavailable}},
			},
			wantDeleted:   0,
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "notices a burst without the Project",
			given: scenario{
				excessPushesAt: shortlyBefore,
				missing:        []missingReference{{from: shortlyBefore, to: forever, reference: "Project"}},
			},
			wantDeleted: 0,
		},
		{
			name: "runs without the Project",
			given: scenario{
				missing: []missingReference{{from: shortlyBefore, to: forever, reference: "Project"}},
			},
			wantDeleted: maxDeletions,
		},
		{
			name: "notices a burst for an adopted policy without the Project",
			given: scenario{
				excessPushesAt: shortlyBefore,
				adopted:        true,
				missing:        []missingReference{{from: shortlyBefore, to: forever, reference: "Project"}},
			},
			wantDeleted: 0,
		},
		{
			name: "notices a burst without the Secret",
			given: scenario{
				excessPushesAt: shortlyBefore,
				missing:        []missingReference{{from: shortlyBefore, to: forever, reference: "Secret"}},
			},
			wantDeleted: 0,
		},
		{
			name: "notices a burst with a misspelled connection",
			given: scenario{
				excessPushesAt: shortlyBefore,
				missing:        []missingReference{{from: shortlyBefore, to: forever, reference: "connection"}},
			},
			wantDeleted: 0,
		},
		{
			name: "can only report the run if Harbor never answers",
			given: scenario{
				excessPushesAt: shortlyBefore,
				outages:        []outage{{from: shortlyBefore, to: forever, status: unavailable}},
			},
			wantDeleted:   maxDeletions + excessImages,
			wantUnchecked: "ScheduleNotRemoved",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				env := startHourBeforeRun(t, tt.given)

				env.reconcileUntil(timeOfRun)

				if env.deletedByRun != tt.wantDeleted {
					t.Errorf("the run deleted %d artifacts, want %d", env.deletedByRun, tt.wantDeleted)
				}
				if got := env.condition(v1alpha1.ConditionLimitUnchecked); got.Reason != tt.wantUnchecked {
					t.Errorf("LimitUnchecked = %q, want %q: %s", got.Reason, tt.wantUnchecked, got.Message)
				}
				missedOrExcessive := env.deletedByRun != maxDeletions
				ready := env.readyCondition(env.policy)
				if missedOrExcessive && ready.Status == metav1.ConditionTrue {
					t.Errorf("Ready = %v, want it not to be True after a missed or excessive run", ready)
				}
				env.expectStatusSchedule(env.harborSchedule())
			})
		})
	}
}
