package checks

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// countingStore is empty, and counts the results that it is given.
type countingStore struct{ results int }

func (s *countingStore) Get([]byte) ([]byte, bool) { return nil, false }
func (s *countingStore) Put(_, _ []byte)           { s.results++ }

func TestAReleaseIsCompressedOnlyAsFarAsItMayBeTooLarge(t *testing.T) {
	for size, want := range map[int]int{100 << 10: 0, 1 << 20: 1} {
		c, err := chart.FromFiles([]chart.File{
			{Name: "Chart.yaml", Data: []byte("{apiVersion: v2, name: web, version: 1.0.0}")}, {Name: "data", Data: bytes.Repeat([]byte("a"), size)},
		}, chart.DefaultLimits())
		if err != nil {
			t.Fatal(err)
		}
		var r lint.Release
		r.Chart, r.Rendered = c, &render.Result{}
		store := &countingStore{}
		if faults := releaseSizeFaults(memo.New(store, ""), &r); faults != nil || store.results != want {
			t.Errorf("a chart of %d bytes is compressed %d times, want %d: %v", size, store.results, want, faults)
		}
	}
}

func TestALargeReleaseIsCompressedAtHelmsLevel(t *testing.T) {
	files := []chart.File{{Name: "Chart.yaml", Data: []byte("{apiVersion: v2, name: web, version: 1.0.0}")}}
	helmChart, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}

	// The noise keeps the release too large, and the text makes the levels differ.
	manifest := make([]byte, maxSecretSize)
	_, _ = rand.NewChaCha8([32]byte{}).Read(manifest)
	for i := range 5000 {
		manifest = fmt.Appendf(manifest, "name: item-%d\n", i*i%997)
	}

	chartSize := gzippedSize(encodeFiles(files, 0), gzip.BestCompression)
	want := base64.StdEncoding.EncodedLen(chartSize + gzippedSize(manifest, gzip.BestCompression))
	if got := estimateSecretSize(nil, helmChart, manifest); got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}
}
