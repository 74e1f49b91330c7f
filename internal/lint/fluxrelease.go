package lint

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxSecret is the size that the data of a Secret may have.
const maxSecret = 1 << 20

// storedChart is the part of a chart that Helm stores with a release.
type storedChart struct {
	size       int
	compressed func() int
}

// releaseSize estimates Helm's release Secret: base64 of gzipped JSON with the chart's own files, the values and the manifest.
// Near the limit the estimate gives a warning.
func (o *ObjectChecks) releaseSize(r *Release) []finding.Fault {
	first, _ := o.chartSizes.LoadOrStore(r.Chart.Digest, sync.OnceValue(func() storedChart { return measure(r.Chart) }))
	stored := first.(func() storedChart)()
	objects := r.Rendered.WithHooks()
	content := make([]any, 1+len(objects))
	content[0] = r.Effective.Values()
	for i, u := range objects {
		content[i+1] = u.Object
	}
	data, err := json.Marshal(content)
	if err != nil || stored.size+len(data) < maxSecret*2/3 {
		return nil
	}
	size, severity := base64.StdEncoding.EncodedLen(stored.compressed()+gzipped(data)), finding.Warning
	if size < maxSecret*95/100 {
		return nil
	} else if size > maxSecret*120/100 {
		severity = finding.Error
	}
	return []finding.Fault{{
		Severity: severity, Code: finding.ReleaseTooLarge, Field: r.Check.Fields.Chart, Lacking: true,
		Message: fmt.Sprintf("the compressed release takes about %.1f MiB, and Helm's release Secret holds 1 MiB", float64(size)/maxSecret),
		Remedy:  "install large objects separately, or list unneeded files in .helmignore",
	}}
}

func measure(c *chart.Chart) storedChart {
	var data []byte
	for _, f := range c.Files() {
		if !strings.HasPrefix(f.Name, "charts/") && f.Name != "values.yaml" { // The values are stored without their comments.
			data = base64.StdEncoding.AppendEncode(data, f.Data)
		}
	}
	return storedChart{len(data), sync.OnceValue(func() int { return gzipped(data) })}
}

func gzipped(data []byte) int {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(data) // A buffer does not fail.
	_ = w.Close()
	return out.Len()
}

// revisionSuffix stands for what Flux appends to a chart's version.
const revisionSuffix = "+0123456789ab"

// versionSuffix reports what breaks once Flux appends the digest or the commit to the version of the chart.
func versionSuffix(ctx context.Context, e *Entry) []finding.Fault {
	r, spec := e.Release, e.Installer().Object["spec"]
	byCommit := values.StringAt(spec, "chart", "spec", "reconcileStrategy") == "Revision" && values.StringAt(spec, "chart", "spec", "sourceRef", "kind") != "HelmRepository"
	if !byCommit && values.StringAt(spec, "chartRef", "kind") != "OCIRepository" && values.StringAt(spec, "chart", "kind") != "OCIRepository" {
		return nil
	}
	suffixed := withSuffix(r.Check.Chart)
	if suffixed == nil {
		return nil
	}
	rendered, err := r.Rerender(ctx, suffixed, r.Check.Effective)
	if err != nil {
		return nil
	}
	for _, u := range r.Check.Applied(*rendered) {
		for _, p := range objectcheck.Check(ctx, u, r.Check.ObjectTarget()) {
			if !strings.Contains(values.StringAt(u.Object, p.Path...), revisionSuffix[:2]) {
				continue
			}
			p.Note = "with reconcileStrategy Revision, Flux appends +commit to the chart version"
			if !byCommit {
				p = p.Warn("Flux appends +digest to the version of an OCIRepository's chart, unless DisableChartDigestTracking is on")
			}
			f := r.Check.FaultOf(u, p, *rendered)
			f.Field, f.Remedy = r.Check.Fields.Chart, `the template needs | replace "+" "_"`
			return []finding.Fault{f}
		}
	}
	return nil
}

// withSuffix returns the chart with Flux's version, or nil if every use of the version replaces the plus sign.
func withSuffix(c *chart.Chart) *chart.Chart {
	files := c.Files()
	if !slices.ContainsFunc(files, func(f chart.File) bool {
		return !strings.HasSuffix(f.Name, "NOTES.txt") && slices.ContainsFunc(bytes.Split(f.Data, []byte("\n")), func(line []byte) bool {
			return bytes.Contains(line, []byte(".Chart.Version")) && !bytes.Contains(line, []byte(`replace "+"`))
		})
	}) {
		return nil
	}
	version, _, _ := strings.Cut(c.Ref.Version, "+")
	for i, f := range files {
		if f.Name == "Chart.yaml" {
			files[i].Data = regexp.MustCompile(`(?m)^version:.*`).ReplaceAllLiteral(f.Data, []byte("version: "+version+revisionSuffix))
		}
	}
	suffixed, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		return nil
	}
	return suffixed
}
