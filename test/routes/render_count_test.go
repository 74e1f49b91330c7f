package routes_test

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestACorrectGitLabGetsNoFindingAndTakesOneRender(t *testing.T) {
	reviewer := newReviewer(t, publishedCharts(t))
	files, err := os.ReadDir("testdata/valid")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no files: %v", err)
	}

	counter := countRenders(reviewer)
	for _, file := range files {
		t.Run(file.Name(), func(t *testing.T) {
			manifest := testfile.Text(t, filepath.Join("testdata/valid", file.Name()))
			counter.renders.Store(0)

			review := reviewCreate(t, reviewer, parseObject(t, manifest))

			expectNoFindings(t, review.Verdict.Faults)
			if got := counter.renders.Load(); got != 1 {
				t.Errorf("renders = %d, want 1", got)
			}
			if got := review.Plan.Bindings().Unread; len(got) > 0 {
				t.Errorf("places of data that could not be read = %v, want none", got)
			}
		})
	}
}

func TestReviewRendersAtMostOnceForACreationAndTwiceForAnUpdate(t *testing.T) {
	const misspelledKey = `chart: {values: {gitlab: {webservice: {minReplica: 2}}}}`
	stored := runningCore(t, "10.3.0", backupStorage, nginxIngress, registryWithStorage)

	tests := []struct {
		name           string
		stored         *unstructured.Unstructured // Nil for a creation.
		spec           string
		wantMaxRenders int32
	}{
		{
			name:           "a creation",
			wantMaxRenders: 1,
		},
		{
			name:           "a creation with a misspelled key",
			spec:           misspelledKey,
			wantMaxRenders: 1,
		},
		{
			name:           "an update",
			stored:         stored,
			spec:           `hostname: code.example.com`,
			wantMaxRenders: 2,
		},
		{
			name:           "an update that moves a bucket",
			stored:         stored,
			spec:           `chart: {values: {global: {appConfig: {lfs: {bucket: other}}}}}`,
			wantMaxRenders: 2,
		},
		{
			name:           "an update that is refused",
			stored:         stored,
			spec:           `chart: {values: {global: {railsSecrets: {secret: other}}}}`,
			wantMaxRenders: 2,
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		counter := countRenders(reviewer)
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				instance := gitLabCore(t, "10.3.0", backupStorage, nginxIngress, registryWithStorage, tt.spec)
				counter.renders.Store(0)

				reviewUpdate(t, reviewer, tt.stored, instance)

				if got := counter.renders.Load(); got > tt.wantMaxRenders {
					t.Errorf("renders = %d, want at most %d", got, tt.wantMaxRenders)
				}
			})
		}
	})
}

// countingRenderer counts renders.
type countingRenderer struct {
	chartcheck.Renderer

	renders atomic.Int32
}

func (counter *countingRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	counter.renders.Add(1)
	return counter.Renderer.Render(ctx, req)
}

// countRenders makes a reviewer count its renders.
func countRenders(reviewer *admit.Reviewer) *countingRenderer {
	counter := &countingRenderer{Renderer: reviewer.Tools.Renderer}
	reviewer.Tools.Renderer = counter
	return counter
}
