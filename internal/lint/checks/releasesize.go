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

// maxSecret is the size that the data of a Secret may have. The estimate gives a warning from
// nearLimit on, and an error above farBeyond.
const (
	maxSecret = 1 << 20
	nearLimit = maxSecret * 95 / 100
	farBeyond = maxSecret * 120 / 100
)

// releaseSize reports the Helm releases that do not fit into Helm's release Secret.
func releaseSize(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		if r := e.Release; r.Applier.RunsHelm() {
			e.AddRendered(remembered(ctx, c, r, []any{"release size"}, func() ([]finding.Fault, error) {
				return tooLarge(c.Cache, r), nil
			})...)
		}
	})
}

// tooLarge estimates the Secret: base64 of gzipped JSON with the chart's own files, the values and the manifest.
func tooLarge(cache *memo.Cache, r *lint.Release) []finding.Fault {
	objects := r.Rendered.WithHooks()
	content := append(make([]any, 0, 1+len(objects)), r.Effective.Values())
	for _, u := range objects {
		content = append(content, u.Object)
	}

	manifest, err := json.Marshal(content)
	if err != nil {
		return nil
	}

	own, length := storedFiles(r.Chart)
	size := base64.StdEncoding.EncodedLen(length + len(manifest))
	if size < nearLimit {
		return nil
	}

	stored := sync.OnceValue(func() []byte { return encoded(own, length) })
	// Most releases fit without the last level, which is Helm's and takes longest.
	for _, level := range []int{gzip.BestSpeed, gzip.DefaultCompression} {
		files := memo.Value(cache, memo.Sum("stored chart", r.Chart.Digest, level), func() (int, bool) {
			return gzipped(stored(), level), true
		})
		size = base64.StdEncoding.EncodedLen(files + gzipped(manifest, level))
		if size < nearLimit {
			return nil
		}
	}

	severity := finding.Warning
	if size > farBeyond {
		severity = finding.Error
	}

	return []finding.Fault{
		{
			Severity: severity,
			Code:     finding.ReleaseTooLarge,
			Field:    r.Check.Fields.Chart,
			Lacking:  true,
			Message: fmt.Sprintf(
				"the compressed release takes about %.1f MiB, and Helm's release Secret holds 1 MiB",
				float64(size)/maxSecret,
			),
			Remedy: "install large objects separately",
			Fixes:  []finding.Fix{{Do: "list unneeded files in .helmignore"}},
		},
	}
}

// storedFiles returns the part of a chart that Helm stores with a release, and its length in base64.
func storedFiles(c *chart.Chart) (files []chart.File, length int) {
	files = slices.DeleteFunc(c.Files(), func(f chart.File) bool {
		return strings.HasPrefix(f.Name, "charts/") ||
			f.Name == "values.yaml" // The values are stored without their comments.
	})
	for _, f := range files {
		length += base64.StdEncoding.EncodedLen(len(f.Data))
	}
	return files, length
}

func encoded(files []chart.File, length int) []byte {
	data := make([]byte, 0, length)
	for _, f := range files {
		data = base64.StdEncoding.AppendEncode(data, f.Data)
	}
	return data
}

func gzipped(data []byte, level int) int {
	var out bytes.Buffer
	var w io.WriteCloser
	if level == gzip.BestSpeed {
		w, _ = fastgzip.NewWriterLevel(
			&out,
			level,
		) // This only has to show that a release fits, so it need not be Helm's library.
	} else {
		w, _ = gzip.NewWriterLevel(&out, level)
	}
	_, _ = w.Write(data) // The level is valid, and a buffer does not fail.
	_ = w.Close()
	return out.Len()
}
