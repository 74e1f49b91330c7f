package checks

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	fastgzip "github.com/klauspost/compress/gzip"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

const (
	// maxSecretSize is the Kubernetes limit on the data of a Secret: 1 MiB.
	maxSecretSize = 1 << 20
	// releaseSizeWarning is the estimated size from which a release may not fit.
	releaseSizeWarning = maxSecretSize * 95 / 100
	// releaseSizeError is the estimated size above which a release does not fit, even if the estimate is imprecise.
	releaseSizeError = maxSecretSize * 120 / 100
)

// checkReleaseSize reports the releases that are too large for Helm to install. Helm stores each release in one
// Secret, as base64 of gzipped JSON that holds the chart's files, the values and the rendered manifest.
func checkReleaseSize(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		release := entry.Release
		if !release.Applier.RunsHelm() {
			return
		}

		faults := cachedFaults(ctx, cluster, release, []any{"release size"}, func() ([]finding.Fault, error) {
			return releaseSizeFaults(cluster.Cache, release), nil
		})
		entry.AddRendered(faults...)
	})
}

// releaseSizeFaults returns one fault if a release is near or above the limit, and nil otherwise.
func releaseSizeFaults(cache *memo.Cache, release *lint.Release) []finding.Fault {
	manifest, err := json.Marshal(valuesAndObjects(release))
	if err != nil {
		return nil // There is no estimate for a release that cannot be encoded.
	}

	size := estimateSecretSize(cache, release.Chart, manifest)
	if size < releaseSizeWarning {
		return nil
	}

	severity := finding.Warning
	if size > releaseSizeError {
		severity = finding.Error
	}

	sizeInMiB := float64(size) / maxSecretSize
	message := fmt.Sprintf("the compressed release takes about %.1f MiB, and Helm's release Secret holds 1 MiB",
		sizeInMiB)

	return []finding.Fault{{
		Severity: severity,
		Code:     finding.ReleaseTooLarge,
		Field:    release.Check.Fields.Chart,
		Lacking:  true,
		Message:  message,
		Remedy:   "install large objects separately",
		Fixes:    []finding.Fix{{Do: "list unneeded files in .helmignore"}},
	}}
}

func valuesAndObjects(release *lint.Release) []any {
	objects := release.Rendered.WithHooks()

	content := make([]any, 0, 1+len(objects))
	content = append(content, release.Effective.Values())
	for _, obj := range objects {
		content = append(content, obj.Object)
	}

	return content
}

// estimateSecretSize estimates the size of a release Secret. Compression is slow, so it tries no compression, a fast
// level and then Helm's level, and stops as soon as the result is below releaseSizeWarning.
func estimateSecretSize(cache *memo.Cache, helmChart *chart.Chart, manifest []byte) int {
	files, encodedLength := storedChartFiles(helmChart)
	encodedFiles := sync.OnceValue(func() []byte { return encodeFiles(files, encodedLength) })

	size := base64.StdEncoding.EncodedLen(encodedLength + len(manifest))
	for _, level := range []int{gzip.BestSpeed, gzip.BestCompression} {
		if size < releaseSizeWarning {
			break
		}

		cacheKey := memo.Sum("stored chart", helmChart.Digest, level)
		chartSize := memo.Value(cache, cacheKey, func() (int, bool) {
			return gzippedSize(encodedFiles(), level), true
		})
		size = base64.StdEncoding.EncodedLen(chartSize + gzippedSize(manifest, level))
	}

	return size
}

// storedChartFiles returns the files of a chart that Helm stores with a release, and their total length in base64.
// Helm leaves out the subcharts, and stores the default values without the comments of values.yaml.
func storedChartFiles(helmChart *chart.Chart) (files []chart.File, encodedLength int) {
	files = slices.DeleteFunc(helmChart.Files(), func(file chart.File) bool {
		return strings.HasPrefix(file.Name, "charts/") || file.Name == "values.yaml"
	})

	for _, file := range files {
		encodedLength += base64.StdEncoding.EncodedLen(len(file.Data))
	}

	return files, encodedLength
}

// encodeFiles concatenates the files in base64, the form that they have in Helm's JSON.
func encodeFiles(files []chart.File, encodedLength int) []byte {
	data := make([]byte, 0, encodedLength)
	for _, file := range files {
		data = base64.StdEncoding.AppendEncode(data, file.Data)
	}
	return data
}

// gzippedSize returns the compressed size of data. No error can occur with a valid level and an in-memory buffer.
func gzippedSize(data []byte, level int) int {
	var compressed bytes.Buffer

	var writer io.WriteCloser
	if level == gzip.BestSpeed {
		// This level only has to show that a release fits, so it can use a faster library than Helm does.
		writer, _ = fastgzip.NewWriterLevel(&compressed, level)
	} else {
		writer, _ = gzip.NewWriterLevel(&compressed, level)
	}

	_, _ = writer.Write(data)
	_ = writer.Close()

	return compressed.Len()
}
