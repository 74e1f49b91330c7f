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

var minimalChartYAML = chart.File{Name: "Chart.yaml", Data: []byte("{apiVersion: v2, name: web, version: 1.0.0}")}

// Helm stores a release, compressed, in a Secret of at most 1 MiB. Compressing it to learn its size is slow.
func TestReleaseIsCompressedOnlyIfItMayBeTooLarge(t *testing.T) {
	tests := []struct {
		name             string
		fileSize         int
		wantCompressions int
	}{
		{name: "a small chart is not compressed", fileSize: 100 << 10},
		{name: "a large chart that shrinks well is compressed once", fileSize: 1 << 20, wantCompressions: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			data := chart.File{Name: "data", Data: bytes.Repeat([]byte("a"), tt.fileSize)}
			helmChart, err := chart.FromFiles([]chart.File{minimalChartYAML, data}, chart.DefaultLimits())
			if err != nil {
				t.Fatalf("loading the chart: %v", err)
			}
			var release lint.Release
			release.Chart = helmChart
			release.Rendered = &render.Result{}
			store := &countingStore{} // Each compression stores one result.

			findings := releaseSizeFaults(memo.New(store, ""), &release)

			if findings != nil {
				t.Errorf("findings = %v, want none", findings)
			}
			if store.results != tt.wantCompressions {
				t.Errorf("compressions = %v, want %v", store.results, tt.wantCompressions)
			}
		})
	}
}

func TestOversizedReleaseIsMeasuredAtHelmsCompressionLevel(t *testing.T) {
	files := []chart.File{minimalChartYAML}
	helmChart, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatalf("loading the chart: %v", err)
	}

	// The noise keeps the release too large, and the text makes the levels differ.
	manifest := make([]byte, maxSecretSize)
	_, _ = rand.NewChaCha8([32]byte{}).Read(manifest)
	for i := range 5000 {
		manifest = fmt.Appendf(manifest, "name: item-%d\n", i*i%997)
	}

	got := estimateSecretSize(nil, helmChart, manifest)

	chartSize := gzippedSize(encodeFiles(files, 0), gzip.BestCompression)
	want := base64.StdEncoding.EncodedLen(chartSize + gzippedSize(manifest, gzip.BestCompression))
	if got != want {
		t.Errorf("estimateSecretSize() = %v, want %v", got, want)
	}
}

// countingStore is empty, and counts the results that it is given.
type countingStore struct{ results int }

func (s *countingStore) Get([]byte) ([]byte, bool) { return nil, false }
func (s *countingStore) Put(_, _ []byte)           { s.results++ }
