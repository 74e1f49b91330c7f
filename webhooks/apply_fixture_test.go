package webhooks

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	kube "github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// runningGitLab is an installed GitLabCore with the webhooks in front of it. The test and the benchmark of an apply
// send their changes to it.
type runningGitLab struct {
	webhooks []*Handler // The mutating one, then the validating one.
	stored   *unstructured.Unstructured
	values   map[string]any // The effective chart values.
	renders  atomic.Int64
	edits    int
}

// installGitLab sets up what the reconciler leaves of examples/gitlab.yaml: a status, a version record and objects.
func installGitLab(tb testing.TB, archive []byte, renderer build.Renderer) *runningGitLab {
	tb.Helper()

	catalogue := build.Catalogue(tb, fstest.MapFS{"gitlab.tgz": {Data: archive}})
	chartVersion := catalogue.Refs()[0].Version
	core := object(tb, testfile.Text(tb, "../examples/gitlab.yaml"))
	core.SetNamespace("prod")
	core.Object["spec"].(map[string]any)["version"] = map[string]any{"type": "Static", "version": chartVersion}
	gitlab := &runningGitLab{stored: core}

	// Render the resource.
	facts := factsWithValuesConfigMap(catalogue)
	reviewer := build.Reviewer(tb, facts, func(ctx context.Context, req render.Request) (render.Result, error) {
		gitlab.renders.Add(1)
		return renderer(ctx, req)
	})
	review, err := reviewer.Review(tb.Context(), admit.Request{New: core})
	if err != nil {
		tb.Fatalf("Review() error = %v", err)
	}
	if review.Verdict.Refused() || review.Plan.Rendered == nil {
		tb.Fatalf("findings of the example = %v, want it admitted and rendered", review.Verdict.Faults)
	}
	gitlab.values = review.Plan.Effective.Values()

	// Put the results into the cluster.
	core.Object["status"] = installedStatus(chartVersion, review.Verdict)
	record := version.Record{Version: chartVersion}.Data()
	maps.Copy(record, plan.Database{ID: review.Plan.DatabaseID(), Bindings: review.Plan.Bindings()}.Data())
	facts.Objects["ConfigMap "+version.RecordName("gitlab")] = plan.Content{Presence: plan.Present, Data: record}
	capabilities, err := facts.Capabilities(tb.Context())
	if err != nil {
		tb.Fatalf("Capabilities() error = %v", err)
	}
	reviewer.Facts = liveFacts{Facts: discovered{facts, capabilities}, objects: review.Plan.Rendered.Objects}

	verdicts := &Verdicts{TTL: time.Hour, Limit: 16, Now: time.Now}
	gitlab.webhooks = []*Handler{
		{Reviewer: withoutDeadline{reviewer}, Verdicts: verdicts, Warn: true},
		{Reviewer: withoutDeadline{reviewer}, Verdicts: verdicts},
	}

	return gitlab
}

// edited returns the manifest with a patch of spec.chart. Each call also sets a new maxReplicas, to defeat the caches.
func (g *runningGitLab) edited(tb testing.TB, chartPatch string) *unstructured.Unstructured {
	tb.Helper()

	g.edits++
	uniquePatch := fmt.Sprintf("values: {gitlab: {webservice: {maxReplicas: %d}}}", 10+g.edits)

	manifest := g.stored.DeepCopy()
	delete(manifest.Object, "status")
	for _, patch := range []string{chartPatch, uniquePatch} {
		spec := testfile.Object(tb, "apiVersion: v1\nkind: Patch\nspec: {chart: {"+patch+"}}").Object["spec"]
		manifest.Object = values.MergePatch(manifest.Object, map[string]any{"spec": spec})
	}

	return manifest
}

// send asks the webhooks in turn, as the API server does. The text has their warnings and any refusal.
func (g *runningGitLab) send(tb testing.TB, edited, stored *unstructured.Unstructured) (refused bool, text string) {
	tb.Helper()

	var warnings []string
	for _, webhook := range g.webhooks {
		response := webhook.Handle(tb.Context(), request(tb, edited, stored))
		warnings = append(warnings, response.Warnings...)
		if !response.Allowed {
			return true, strings.Join(append(warnings, response.Result.Message), "\n")
		}
	}

	return false, strings.Join(warnings, "\n")
}

// factsWithValuesConfigMap returns a cluster with the ConfigMap "values", for use in valuesFrom.
func factsWithValuesConfigMap(catalogue *chart.Catalogue) build.Facts {
	return build.Facts{
		Charts: catalogue,
		Reader: new(plan.AnyCaller),
		Objects: map[string]plan.Content{
			"ConfigMap values": {
				Presence: plan.Present,
				Labels:   map[string]string{kube.LabelConfigSource: "true"},
				Data:     map[string]string{"values.yaml": "gitlab: {webservice: {minReplicas: 3}}"},
			},
		},
	}
}

// installedStatus returns the status that the reconciler writes after an install.
func installedStatus(chartVersion string, verdict finding.Verdict) map[string]any {
	status := map[string]any{"version": chartVersion, "lastAttemptedVersion": chartVersion}
	for _, fault := range verdict.Faults {
		if fault.Code == finding.ObjectSkipped {
			status["skippedObjectsDigest"] = plan.SkippedDigest(fault)
		}
	}

	return status
}

// chartSource tells GitLab's published chart from this repository's stand-in.
type chartSource string

const (
	standInChart   chartSource = "stand-in"
	publishedChart chartSource = "published"
)

// gitlabArchive returns chart 10.3.0: the published one if PUBLISHED_CHARTS is set, and else the stand-in.
func gitlabArchive(tb testing.TB) ([]byte, chartSource) {
	tb.Helper()

	if dir := os.Getenv("PUBLISHED_CHARTS"); dir != "" {
		archive, err := os.ReadFile(filepath.Join(dir, "gitlab-10.3.0.tgz"))
		if err != nil {
			tb.Fatalf("reading the published chart: %v", err)
		}
		return archive, publishedChart
	}

	archive, err := charts.Archive("10.3.0")
	if err != nil {
		tb.Fatalf("packing the stand-in chart: %v", err)
	}
	return archive, standInChart
}

// liveFacts add the objects that the operator has applied.
type liveFacts struct {
	plan.Facts
	objects []*unstructured.Unstructured
}

func (f liveFacts) Live(context.Context, kube.ReleaseKey) ([]*unstructured.Unstructured, error) {
	kinds := []string{"StatefulSet", "Deployment", "DaemonSet", "Service", "Job", "PersistentVolumeClaim"}
	return slices.DeleteFunc(slices.Clone(f.objects), func(u *unstructured.Unstructured) bool {
		return !slices.Contains(kinds, u.GetKind())
	}), nil
}

// withoutDeadline reviews without a deadline, so that a busy machine makes the same renders.
type withoutDeadline struct{ *admit.Reviewer }

func (r withoutDeadline) Verdict(ctx context.Context, next, old *unstructured.Unstructured) (finding.Verdict, error) {
	return r.Reviewer.Verdict(context.WithoutCancel(ctx), next, old)
}
