package lifecycle_test

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// The policy allows 5 deletions, which is just what its run deletes. A burst of pushes would make that 17, so the
// operator has to remove the schedule in time. All times count from the scheduled run.
func TestRunStaysWithinMaxDeletionsWhenAReconcileFails(t *testing.T) {
	const shortlyBefore = -130 * time.Second

	tests := []struct {
		name          string
		given         scenario
		wantDeleted   int
		wantUnchecked string // The reason of the condition LimitUnchecked at the time of the run.
	}{
		{
			name:        "runs if nothing fails",
			wantDeleted: limit,
		},
		{
			name:  "does not run after a burst",
			given: scenario{burstAt: shortlyBefore},
		},
		{
			name: "does not run if the repositories cannot be listed",
			given: scenario{
				burstAt: shortlyBefore,
				outages: []outage{
					{from: -32 * time.Second, to: -24 * time.Second, requests: "/repositories", status: unavailable},
				},
			},
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "notices a burst although Harbor is down for eight seconds",
			given: scenario{
				burstAt: shortlyBefore,
				outages: []outage{{from: -32 * time.Second, to: -24 * time.Second, status: unavailable}},
			},
		},
		{
			name: "runs after a short outage",
			given: scenario{
				outages: []outage{{from: -32 * time.Second, to: -24 * time.Second, status: unavailable}},
			},
			wantDeleted: limit,
		},
		{
			name: "runs after a failed forecast long before",
			given: scenario{
				outages: []outage{
					{from: -50 * time.Minute, to: -20 * time.Minute, requests: "/artifacts", status: unavailable},
				},
			},
			wantDeleted: limit,
		},
		{
			name: "runs if a failed forecast is made up for",
			given: scenario{
				outages: []outage{
					{from: -16 * time.Minute, to: -10 * time.Minute, requests: "/artifacts", status: unavailable},
				},
			},
			wantDeleted: limit,
		},
		{
			name: "does not run if the last forecast fails",
			given: scenario{
				burstAt: -10 * time.Second,
				outages: []outage{{from: -5 * time.Second, to: forever, requests: "/artifacts", status: unavailable}},
			},
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "does not run if a forecast hangs",
			given: scenario{
				burstAt: shortlyBefore,
				outages: []outage{{from: -time.Minute, to: forever, requests: "/artifacts", status: noAnswer}},
			},
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "does not run if the project cannot be read",
			given: scenario{
				burstAt: shortlyBefore,
				outages: []outage{{from: -time.Minute, to: forever, requests: "/projects", status: unavailable}},
			},
			wantUnchecked: "ScheduleRemoved",
		},
		{
			name: "notices a burst without the Project",
			given: scenario{
				burstAt:  shortlyBefore,
				removals: []removal{{from: shortlyBefore, to: forever, of: "Project"}},
			},
		},
		{
			name:        "runs without the Project",
			given:       scenario{removals: []removal{{from: shortlyBefore, to: forever, of: "Project"}}},
			wantDeleted: limit,
		},
		{
			name: "notices a burst for an adopted policy without the Project",
			given: scenario{
				burstAt:  shortlyBefore,
				adopted:  true,
				removals: []removal{{from: shortlyBefore, to: forever, of: "Project"}},
			},
		},
		{
			name: "notices a burst without the Secret",
			given: scenario{
				burstAt:  shortlyBefore,
				removals: []removal{{from: shortlyBefore, to: forever, of: "Secret"}},
			},
		},
		{
			name: "notices a burst with a misspelled connection",
			given: scenario{
				burstAt:  shortlyBefore,
				removals: []removal{{from: shortlyBefore, to: forever, of: "connection"}},
			},
		},
		{
			name: "can only report the run if Harbor never answers",
			given: scenario{
				burstAt: shortlyBefore,
				outages: []outage{{from: shortlyBefore, to: forever, status: unavailable}},
			},
			wantDeleted:   17,
			wantUnchecked: "ScheduleNotRemoved",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				env := newScheduler(t, tt.given)

				env.operateUntil(0)

				if env.deleted != tt.wantDeleted {
					t.Errorf("the run deleted %d artifacts, want %d", env.deleted, tt.wantDeleted)
				}
				if got := env.condition(v1alpha1.ConditionLimitUnchecked); got.Reason != tt.wantUnchecked {
					t.Errorf("LimitUnchecked = %q, want %q: %s", got.Reason, tt.wantUnchecked, got.Message)
				}
				if ready := env.ready(env.policy); env.deleted != limit && ready.Status == metav1.ConditionTrue {
					t.Errorf("Ready = %v, want it not to be True after a missed or excessive run", ready)
				}
				env.expectStatusSchedule(env.harborSchedule())
			})
		})
	}
}
