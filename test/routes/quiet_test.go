package routes_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// counted counts renders.
type counted struct {
	chartcheck.Renderer
	renders atomic.Int32
}

func (c *counted) Render(ctx context.Context, req render.Request) (render.Result, error) {
	c.renders.Add(1)
	return c.Renderer.Render(ctx, req)
}

func count(r *admit.Reviewer) *counted {
	c := &counted{Renderer: r.Tools.Renderer}
	r.Tools.Renderer = c
	return c
}

// Law G1: a correct GitLab gets no finding, and costs one render.
func TestACorrectGitLabGetsNoFinding(t *testing.T) {
	r := reviewerOf(t, published(t))
	files, err := os.ReadDir("testdata/valid")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no files: %v", err)
	}
	c := count(r)
	for _, file := range files {
		c.renders.Store(0)
		found := review(t, r, nil, &unstructured.Unstructured{Object: decode(t, testfile.Text(t, filepath.Join("testdata/valid", file.Name())))})
		faults := slices.DeleteFunc(found.Verdict.Faults, func(f finding.Fault) bool { return f.Code == finding.ObjectSkipped })
		if len(faults) > 0 || c.renders.Load() != 1 || len(found.Plan.Bindings().Unread) > 0 {
			t.Errorf("%s: %d renders, %v, not read: %v", file.Name(), c.renders.Load(), faults, found.Plan.Bindings().Unread)
		}
	}
}

func TestTheRendersOfACheckAreBounded(t *testing.T) {
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		c := count(r)
		const unknown = `chart: {values: {gitlab: {webservice: {minReplica: 2}}}}`
		stored := running(t, "10.3.0", backups, ingress, storage)
		for name, one := range map[string]struct {
			old  *unstructured.Unstructured
			part string
			most int32
		}{
			"a creation":              {nil, "{}", 1},
			"one with a warning":      {nil, unknown, 1},
			"an update":               {stored, `hostname: code.example.com`, 2},
			"one that moves a bucket": {stored, `chart: {values: {global: {appConfig: {lfs: {bucket: other}}}}}`, 2},
			"one that is refused":     {stored, `chart: {values: {global: {railsSecrets: {secret: other}}}}`, 2},
		} {
			c.renders.Store(0)
			review(t, r, one.old, core(t, "10.3.0", backups, ingress, storage, one.part))
			if got := c.renders.Load(); got > one.most {
				t.Errorf("%s takes %d renders, want at most %d", name, got, one.most)
			}
		}
	})
}
