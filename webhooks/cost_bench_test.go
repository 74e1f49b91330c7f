package webhooks

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"helm.sh/helm/v3/pkg/chart/loader"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// BenchmarkAdmissionCost counts the renders and the CPU time of one admission, as Flux's dry run asks for it. It renders in this
// process and keeps no result, so that a profile shows everything.
func BenchmarkAdmissionCost(b *testing.B) {
	archive, err := charts.Archive("10.4.1")
	if *realChart != "" {
		archive, err = os.ReadFile(*realChart)
	}
	if err != nil {
		b.Fatal(err)
	}
	catalogue := build.Catalogue(b, fstest.MapFS{"gitlab.tgz": &fstest.MapFile{Data: archive}})
	var prepared *render.Prepared
	renders := 0
	reviewer := build.Reviewer(b, build.Facts{Charts: catalogue}, func(ctx context.Context, req render.Request) (render.Result, error) {
		if renders++; prepared == nil {
			if prepared, err = render.Prepare(req.Chart); err != nil {
				return render.Result{}, err
			}
		}
		return prepared.Render(ctx, req)
	})
	n := 0
	core := func(gitlab map[string]any) *unstructured.Unstructured {
		n++
		return complete(b, catalogue.Refs()[0].Version, fmt.Sprintf("gitlab-%d.example.com", n), gitlab)
	}
	stored := core(nil)
	review, err := reviewer.Review(b.Context(), admit.Request{New: stored})
	if err != nil || review.Verdict.Refused() {
		b.Fatal(err, review.Verdict.Errors())
	}
	helm := helmProcessorTime(b, archive, review.Plan.Effective.Values())
	for _, c := range []struct {
		name   string
		gitlab map[string]any
	}{
		{"accepted", nil},
		{"refused-wrong-type", map[string]any{"webservice": map[string]any{"minReplicas": "two"}}},
		{"refused-by-template", map[string]any{"webservice": map[string]any{"extraEnv": map[string]any{"A": "a"}, "extraEnvFrom": map[string]any{"A": map[string]any{}}}}},
		{"refused-label", map[string]any{"webservice": map[string]any{"podLabels": map[string]any{"team": "not a label"}}}},
	} {
		b.Run(c.name, func(b *testing.B) {
			before, start := renders, processorTime(b)
			for b.Loop() {
				verdict, err := reviewer.StagedVerdict(b.Context(), core(c.gitlab), stored)
				if err != nil || verdict.Refused() != (c.gitlab != nil) {
					if *realChart == "" && err == nil {
						b.Skip("the stand-in accepts these values")
					}
					b.Fatal(err, verdict.Faults)
				}
			}
			b.ReportMetric(0, "ns/op")
			each := (processorTime(b) - start).Seconds() / float64(b.N)
			b.ReportMetric(each*1000, "cpu-ms")
			b.ReportMetric(each/helm.Seconds(), "of-helm-cpu")
			b.ReportMetric(float64(renders-before)/float64(b.N), "renders")
		})
	}
}

// helmProcessorTime is what Helm takes from the archive to the manifests.
func helmProcessorTime(b *testing.B, archive []byte, values map[string]any) time.Duration {
	b.Helper()
	const runs = 2
	start := processorTime(b)
	for range runs {
		loaded, err := loader.LoadArchive(bytes.NewReader(archive))
		if err == nil {
			err = helmTemplate(loaded, values)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	return (processorTime(b) - start) / runs
}
