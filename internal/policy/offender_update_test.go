package policy

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// An update may keep the violations that a release already has, but may not add one. Each violation therefore has
// an identity, its offender. The rule in these tests forbids the image tag "latest".
func TestAnUpdateTellsOldOffendersFromNewOnes(t *testing.T) {
	latest := containerWithImage("a", "x:latest")
	otherLatest := containerWithImage("a", "y:latest")
	pinned := containerWithImage("a", "x:1")
	withoutImage := map[string]any{"name": "a"} // The rule fails to evaluate for this container.

	web := func(containers ...any) *unstructured.Unstructured {
		return workload("Deployment", "web", containers...)
	}
	api := func(containers ...any) *unstructured.Unstructured {
		return workload("Deployment", "api", containers...)
	}

	tests := []struct {
		name          string
		before        Input
		after         Input
		upgradesChart bool
		wantExisting  []bool // One for each offender after the update.
	}{
		{
			name:         "a second object is new",
			before:       releaseWith(web(latest)),
			after:        releaseWith(web(latest), api(latest)),
			wantExisting: []bool{true, false},
		},
		{
			name:         "a second container is new",
			before:       releaseWith(web(latest)),
			after:        releaseWith(web(latest, containerWithImage("b", "x:latest"))),
			wantExisting: []bool{true, false},
		},
		{
			name:         "an offender stays old when another is fixed",
			before:       releaseWith(web(latest), api(latest)),
			after:        releaseWith(web(pinned), api(latest)),
			wantExisting: []bool{true},
		},
		{
			name:         "an offender that is traded for a fixed one is new",
			before:       releaseWith(web(latest)),
			after:        releaseWith(web(pinned), api(latest)),
			wantExisting: []bool{false},
		},
		{
			name:         "a container stays old when another is inserted before it",
			before:       releaseWith(web(latest)),
			after:        releaseWith(web(containerWithImage("first", "x:1"), latest)),
			wantExisting: []bool{true},
		},
		{
			name:         "another forbidden image is new",
			before:       releaseWith(web(latest)),
			after:        releaseWith(web(otherLatest)),
			wantExisting: []bool{false},
		},
		{
			name:          "with a new chart, another image is old but another object is new",
			before:        releaseWith(web(latest)),
			after:         releaseWith(web(otherLatest), api(latest)),
			upgradesChart: true,
			wantExisting:  []bool{true, false},
		},
		{
			name:         "a Job stays old when its generated suffix changes",
			before:       releaseWith(workload("Job", "db-3fa9c1d", latest)),
			after:        releaseWith(workload("Job", "db-qwxzk", latest)),
			wantExisting: []bool{true},
		},
		{
			name:         "a second Job with a generated suffix is new",
			before:       releaseWith(workload("Job", "db-1", latest)),
			after:        releaseWith(workload("Job", "db-2", latest), workload("Job", "db-3", latest)),
			wantExisting: []bool{true, false},
		},
		{
			name:         "an evaluation error stays old when the offender before it is removed",
			before:       releaseWith(web(latest), api(withoutImage)),
			after:        releaseWith(api(withoutImage)),
			wantExisting: []bool{true},
		},
		{
			name:         "a second evaluation error is new",
			before:       releaseWith(web(withoutImage)),
			after:        releaseWith(web(withoutImage, map[string]any{"name": "b"})),
			wantExisting: []bool{true, false},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.upgradesChart {
				tt.after.ChartVersion += "1"
			}
			before, after := latestImageOffenders(t, tt.before), latestImageOffenders(t, tt.after)

			got := finding.ExistingOffenders(before, after)

			if !slices.Equal(got, tt.wantExisting) {
				t.Errorf("ExistingOffenders(%q, %q) = %v, want %v", before, after, got, tt.wantExisting)
			}
		})
	}
}

// One last violation stands for all offenders past the limit. They cannot be compared, so any edit may add one.
func TestOffendersPastTheLimitCountAsNewWhenAnyValueChanges(t *testing.T) {
	const workloads, containersEach = 30, 40
	input := release()
	input.Objects = many(workloads, containersEach)

	violations := judge(t, written(noLatestImage), input, nil)
	if got, want := len(violations), maxOffenders+1; got != want {
		t.Fatalf("got %d violations, want %d", got, want)
	}
	last := violations[maxOffenders]
	if !last.Truncated {
		t.Fatalf("last violation = %+v, want it to be Truncated", last)
	}

	before := last.Offender(input).String()
	input.Values["name"] = "other"
	after := last.Offender(input).String()

	existing := finding.ExistingOffenders([]string{before}, []string{after})
	if existing[0] {
		t.Errorf("offender %q matches %q from before the edit, want it to be new", after, before)
	}
}

// latestImageOffenders evaluates the rule noLatestImage, and returns the offenders as a status stores them.
func latestImageOffenders(t *testing.T, input Input) []string {
	t.Helper()

	var offenders []string
	for _, violation := range judge(t, written(noLatestImage), input, nil) {
		offenders = append(offenders, violation.Offender(input).String())
	}
	return offenders
}
