package plan_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// The instance runs chart 10.2.1 and asks for 10.4.1, so its upgrade passes through 10.3.0.
func TestGatherFetchesTheMissingChartsOfAnUpgradeInOneCall(t *testing.T) {
	const reviewTimeout, wantTimeLeft = 5 * time.Second, 4 * time.Second

	tests := []struct {
		name        string
		onDisk      []string
		slow        bool
		wantFetches [][]string
		wantLoaded  bool
	}{
		{
			name:       "fetches nothing if all charts are there",
			onDisk:     []string{"10.3.0", "10.4.1"},
			wantLoaded: true,
		},
		{
			name:        "fetches the target first",
			wantFetches: [][]string{{"10.4.1", "10.3.0"}},
			wantLoaded:  true,
		},
		{
			name:        "fetches only the intermediate chart",
			onDisk:      []string{"10.4.1"},
			wantFetches: [][]string{{"10.3.0"}},
			wantLoaded:  true,
		},
		{
			name:        "goes on without the charts of a slow repository",
			slow:        true,
			wantFetches: [][]string{{"10.4.1", "10.3.0"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				facts := &fetchingFacts{
					Available: []string{"10.2.1", "10.3.0", "10.4.1"},
					onDisk:    tt.onDisk,
					slow:      tt.slow,
				}
				core := build.GitLabCore()
				core.Status.Version = "10.2.1"
				deadline := time.Now().Add(reviewTimeout)
				ctx, cancel := context.WithDeadline(t.Context(), deadline)
				defer cancel()

				inputs, err := plan.Gather(ctx, facts, plan.OfGitLabCore(core), derive.Settings{})
				if err != nil {
					t.Fatalf("Gather() error = %v", err)
				}

				if diff := cmp.Diff(tt.wantFetches, facts.calls); diff != "" {
					t.Errorf("fetches (-want +got):\n%s", diff)
				}
				if got := inputs.Chart != nil; got != tt.wantLoaded {
					t.Errorf("target chart loaded = %t, want %t", got, tt.wantLoaded)
				}
				if got := inputs.Path[0].Chart != nil; got != tt.wantLoaded {
					t.Errorf("intermediate chart loaded = %t, want %t", got, tt.wantLoaded)
				}
				if got := deadline.Sub(facts.deadline); got < wantTimeLeft {
					t.Errorf("the fetch leaves %s for the review, want at least %s", got, wantTimeLeft)
				}
			})
		})
	}
}

// fetchingFacts has its charts only once they were fetched.
type fetchingFacts struct {
	build.Facts
	onDisk []string
	// slow says that no chart arrives.
	slow  bool
	calls [][]string
	// deadline is that of the last call.
	deadline time.Time
}

func (f *fetchingFacts) Chart(ref chart.Ref) (*chart.Chart, error) {
	if !slices.Contains(f.onDisk, ref.Version) {
		return nil, &chart.PendingError{Ref: ref}
	}
	return &chart.Chart{Ref: ref}, nil
}

func (f *fetchingFacts) FetchCharts(ctx context.Context, _ string, versions []string) bool {
	f.calls = append(f.calls, versions)
	f.deadline, _ = ctx.Deadline()
	if !f.slow {
		f.onDisk = append(f.onDisk, versions...)
	}
	return !f.slow
}
