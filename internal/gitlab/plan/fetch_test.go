package plan_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// fetching has its charts only once they were fetched.
type fetching struct {
	build.Facts
	onDisk []string
	// slow says that no chart arrives.
	slow  bool
	calls [][]string
	// deadline is that of the last call.
	deadline time.Time
}

func (f *fetching) Chart(ref chart.Ref) (*chart.Chart, error) {
	if !slices.Contains(f.onDisk, ref.Version) {
		return nil, &chart.PendingError{Ref: ref}
	}
	return &chart.Chart{Ref: ref}, nil
}

func (f *fetching) FetchCharts(ctx context.Context, _ string, versions []string) bool {
	f.calls = append(f.calls, versions)
	f.deadline, _ = ctx.Deadline()
	if !f.slow {
		f.onDisk = append(f.onDisk, versions...)
	}
	return !f.slow
}

func TestAReviewFetchesTheChartsOnItsWay(t *testing.T) {
	for name, c := range map[string]struct {
		onDisk []string
		slow   bool
		calls  string
	}{
		"all are there":          {onDisk: []string{"10.3.0", "10.4.1"}, calls: "[]"},
		"the target comes first": {calls: "[[10.4.1 10.3.0]]"},
		"one on the way":         {onDisk: []string{"10.4.1"}, calls: "[[10.3.0]]"},
		"a slow repository":      {slow: true, calls: "[[10.4.1 10.3.0]]"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				facts := &fetching{Facts: build.Facts{Available: []string{"10.2.1", "10.3.0", "10.4.1"}}, onDisk: c.onDisk, slow: c.slow}
				core := build.GitLabCore(func(core *v2alpha1.GitLabCore) { core.Status.Version = "10.2.1" })
				end := time.Now().Add(5 * time.Second)
				ctx, cancel := context.WithDeadline(t.Context(), end)
				defer cancel()
				in, err := plan.Gather(ctx, facts, plan.OfGitLabCore(core), derive.Settings{})
				if err != nil || fmt.Sprint(facts.calls) != c.calls || (in.Chart == nil) != c.slow || (in.Path[0].Chart == nil) != c.slow {
					t.Errorf("error %v, fetched %v, path %v", err, facts.calls, in.Path)
				}
				if left := end.Sub(facts.deadline); left < 4*time.Second {
					t.Errorf("the wait leaves %s for the check", left)
				}
			})
		})
	}
}
