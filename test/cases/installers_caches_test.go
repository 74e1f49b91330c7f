//go:build bridge

package cases_test

import (
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// chartCaches keep what a manager or the command has learned about charts. Opening and analysing a chart costs several
// times as much as checking a change of its values.
type chartCaches struct {
	// catalogues has the manager's charts by their folder.
	catalogues memo.Map[string, *chart.Catalogue]
	// tools are those of the manager.
	tools chartcheck.Tools
	// store takes the place of the command's cache on disk.
	store memoryStore
}

// sharedCaches serve every change that has none of its own.
var sharedCaches = newChartCaches()

func newChartCaches() *chartCaches {
	return &chartCaches{tools: build.Tools(render.NewInProcess().Render)}
}

// catalogue returns the charts of a folder, which must not change afterwards.
func (c *chartCaches) catalogue(folder string) *chart.Catalogue {
	return c.catalogues.Get(folder, func() *chart.Catalogue {
		catalogue, _ := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits()) // A broken chart fails its review.
		return catalogue
	})
}

// memoryStore is a memo.Store that lasts as long as the test program.
type memoryStore struct{ entries sync.Map }

func (s *memoryStore) Get(key []byte) ([]byte, bool) {
	entry, _ := s.entries.Load(string(key))
	value, found := entry.([]byte)
	return slices.Clone(value), found
}

func (s *memoryStore) Put(key, value []byte) {
	s.entries.Store(string(key), slices.Clone(value))
}

func TestInstallersRefuseTheSameWithEmptyAndFilledCaches(t *testing.T) {
	folder := harmChartFolder(t)

	forEachWay(t, harmfulChanges[:1], func(t *testing.T, h harm, way string) {
		t.Helper()

		change := gitLabChange{
			charts: folder,
			caches: newChartCaches(),
			before: h.revision(t, h.from),
			after:  h.edited(t, h.to, h.edit),
		}
		first := change.refusal(t, way)
		h.requireRefusal(t, first)

		if second := change.refusal(t, way); second != first {
			t.Errorf("errors with filled caches = %q, want those with empty caches, %q", second, first)
		}
	})
}
