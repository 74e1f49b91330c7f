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
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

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

// apply is a change to the GitLabCore of the README, as a person sends it with kubectl apply.
type apply struct {
	name string
	// chart is merged into spec.chart.
	chart string
	// create says that nothing is stored yet.
	create bool
	// says is a part of the refusal or of a warning.
	says    string
	refused bool
	// only is the chart that reads these values, if not both do.
	only edition
	// renders is how many the request may ask for. The manager answers those of the stored spec, and repeated ones, from memory.
	renders int64
}

// edition is one of the two GitLab charts that the requests are checked with.
type edition string

const (
	fixtureChart   edition = "stand-in"
	publishedChart edition = "published"
)

func applies(with edition) []apply {
	return slices.DeleteFunc([]apply{
		{name: "creation", create: true, renders: 1},
		{name: "update", renders: 1},
		// A warning is repeated to the caller only if a render without the referenced values has it too.
		{name: "creation with valuesFrom", create: true, chart: "valuesFrom: [{kind: ConfigMap, name: values}]", renders: 2},
		{name: "update with valuesFrom", chart: "valuesFrom: [{kind: ConfigMap, name: values}]", renders: 2},
		{name: "warning of a key", chart: "values: {gitlab: {gitaly: {enable: true}}}", says: "enable: unknown key", renders: 1},
		{
			name: "warning of an object", chart: "values: {gitlab: {webservice: {pdb: {maxUnavailable: 0}}}}",
			says: "maxUnavailable: renders", only: fixtureChart, renders: 2,
		},
		{
			name: "warning of an object", chart: "values: {gitlab: {webservice: {maxUnavailable: 0}}}",
			says: "maxUnavailable: renders", only: publishedChart, renders: 2,
		},
		// A refusal renders the stored spec too, whose own faults would pass.
		{name: "refusal of the README", chart: "values: {global: {ingress: {class: NGINX}}}", says: "ingress.class [ObjectInvalid]", refused: true, renders: 3},
		{
			name: "refusal by a schema", chart: "values: {gitlab: {webservice: {minReplicas: two}}}",
			says: "minReplicas [", refused: true, only: fixtureChart, renders: 2,
		},
		{
			name: "refusal of a type", chart: "values: {gitlab: {webservice: {minReplicas: two}}}",
			says: "minReplicas [", refused: true, only: publishedChart, renders: 3,
		},
		{
			name: "refusal of a label", chart: "values: {gitlab: {webservice: {podLabels: {team: not a label}}}}",
			says: "podLabels.team [ObjectInvalid]", refused: true, only: publishedChart, renders: 2,
		},
		{
			name: "refusal by a template", chart: "values: {gitlab: {sidekiq: {timeout: 40}}}",
			says: "timeout", refused: true, only: publishedChart, renders: 4,
		},
		{
			name: "refusal of an immutable field", chart: "values: {gitlab: {gitaly: {persistence: {size: 70Gi}}}}",
			says: "persistence.size [UpdateRefused]", refused: true, only: publishedChart, renders: 3,
		},
	}, func(a apply) bool { return a.only != "" && a.only != with })
}

// instance is a GitLab that runs, and the two entries of the webhook in front of it.
type instance struct {
	entries []*Handler
	stored  *unstructured.Unstructured
	// values are those that its chart is rendered with.
	values map[string]any
	// renders counts the renders that the check asks for, and edits the requests.
	renders atomic.Int64
	edits   int
}

// liveFacts add the objects that the operator has applied.
type liveFacts struct {
	plan.Facts
	objects []*unstructured.Unstructured
}

func (f liveFacts) Live(context.Context, kube.ReleaseKey) ([]*unstructured.Unstructured, error) {
	kinds := []string{"StatefulSet", "Deployment", "DaemonSet", "Service", "Job", "PersistentVolumeClaim"}
	return slices.DeleteFunc(slices.Clone(f.objects), func(u *unstructured.Unstructured) bool { return !slices.Contains(kinds, u.GetKind()) }), nil
}

// unhurried has no deadline, so that a busy machine makes the same renders.
type unhurried struct{ *admit.Reviewer }

func (u unhurried) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	return u.Reviewer.Verdict(context.WithoutCancel(ctx), next, stored)
}

// install leaves what the reconciler leaves of the README's GitLabCore: a status, a version record and objects.
func install(tb testing.TB, archive []byte, renderer build.Renderer) *instance {
	tb.Helper()
	text, err := os.ReadFile("../examples/gitlab.yaml")
	if err != nil {
		tb.Fatal(err)
	}
	catalogue := build.Catalogue(tb, fstest.MapFS{"gitlab.tgz": &fstest.MapFile{Data: archive}})
	facts := build.Facts{Charts: catalogue, Reader: new(plan.AnyCaller), Objects: map[string]plan.Content{
		"ConfigMap values": {
			Presence: plan.Present, Labels: map[string]string{kube.LabelConfigSource: "true"},
			Data: map[string]string{"values.yaml": "gitlab: {webservice: {minReplicas: 3}}"},
		},
	}}
	ran, i := catalogue.Refs()[0].Version, &instance{stored: object(tb, string(text))}
	i.stored.SetNamespace("prod")
	i.stored.Object["spec"].(map[string]any)["version"] = map[string]any{"type": "Static", "version": ran}
	reviewer := build.Reviewer(tb, facts, func(ctx context.Context, req render.Request) (render.Result, error) {
		i.renders.Add(1)
		return renderer(ctx, req)
	})
	review, err := reviewer.Review(tb.Context(), admit.Request{New: i.stored})
	if err != nil || review.Verdict.Refused() || review.Plan.Rendered == nil {
		tb.Fatalf("not installed: %v, %v", err, review.Verdict.Faults)
	}
	i.values = review.Plan.Effective.Values()
	status := map[string]any{"version": ran, "lastAttemptedVersion": ran}
	for _, f := range review.Verdict.Faults {
		if f.Code == finding.ObjectSkipped {
			status["skippedObjectsDigest"] = plan.SkippedDigest(f)
		}
	}
	i.stored.Object["status"] = status
	record := version.Record{Version: ran}.Data()
	maps.Copy(record, plan.Database{ID: review.Plan.DatabaseID(), Bindings: review.Plan.Bindings()}.Data())
	facts.Objects["ConfigMap "+version.RecordName("gitlab")] = plan.Content{Presence: plan.Present, Data: record}
	served, _ := facts.Capabilities(tb.Context())
	reviewer.Facts = liveFacts{discovered{facts, served}, review.Plan.Rendered.Objects}
	verdicts := &Verdicts{TTL: time.Hour, Limit: 16, Now: time.Now}
	i.entries = []*Handler{{Reviewer: unhurried{reviewer}, Verdicts: verdicts, Warn: true}, {Reviewer: unhurried{reviewer}, Verdicts: verdicts}}
	return i
}

// send asks both entries as the API server does. Each request has a value that none before it had.
func (i *instance) send(tb testing.TB, a apply) {
	tb.Helper()
	i.edits++
	next, stored := i.stored.DeepCopy(), i.stored
	delete(next.Object, "status")
	for _, patch := range []string{a.chart, fmt.Sprintf("values: {gitlab: {webservice: {maxReplicas: %d}}}", 10+i.edits)} {
		spec := testfile.Object(tb, "apiVersion: v1\nkind: Patch\nspec: {chart: {"+patch+"}}").Object["spec"]
		next.Object = values.MergePatch(next.Object, map[string]any{"spec": spec})
	}
	if a.create {
		next.SetName("new")
		stored = nil
	}
	var answer admission.Response
	var said []string
	for _, entry := range i.entries {
		answer = entry.Handle(tb.Context(), request(tb, next, stored))
		if said = append(said, answer.Warnings...); !answer.Allowed {
			said = append(said, answer.Result.Message)
			break
		}
	}
	text := strings.Join(said, "\n")
	if testing.Verbose() {
		tb.Log(text)
	}
	if answer.Allowed == a.refused || !strings.Contains(text, a.says) || strings.Contains(text, "not rendered") {
		tb.Errorf("allowed is %t, want an answer with %q:\n%s", answer.Allowed, a.says, text)
	}
}

// gitlabArchive returns the published chart of the README if PUBLISHED_CHARTS has it, and else the stand-in.
func gitlabArchive(tb testing.TB) ([]byte, edition) {
	tb.Helper()
	which := fixtureChart
	archive, err := charts.Archive("10.3.0")
	if dir := os.Getenv("PUBLISHED_CHARTS"); dir != "" {
		which = publishedChart
		archive, err = os.ReadFile(filepath.Join(dir, "gitlab-10.3.0.tgz"))
	}
	if err != nil {
		tb.Fatal(err)
	}
	return archive, which
}

// A render is nearly all that a request costs, so their number shows a slowdown without a clock.
func TestRendersOfOneApply(t *testing.T) {
	archive, which := gitlabArchive(t)
	running := install(t, archive, render.NewInProcess().Render)
	for _, a := range applies(which) {
		t.Run(a.name, func(t *testing.T) {
			before := running.renders.Load()
			running.send(t, a)
			if got := running.renders.Load() - before; got > a.renders {
				t.Errorf("%d renders, want at most %d", got, a.renders)
			}
		})
	}
}
