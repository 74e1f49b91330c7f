package admit_test

import (
	"context"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	kube "github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// storeTemplate puts one value into a mutable field (store.pull) and one into an immutable field (store.size).
const storeTemplate = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec: {containers: [{name: store, image: store, imagePullPolicy: {{ .Values.store.pull }}}]}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: {{ .Values.store.size }}}}}
`

func TestReviewOfEachKindRefusesObjectsThatKubernetesWouldRefuse(t *testing.T) {
	facts := &withLiveObjects{Charts: chartsWithTemplate(t, storeTemplate)}
	reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

	for _, resource := range []plan.Object{build.GitLabCore(), build.Siphon(), build.Orbit()} {
		t.Run(kinds.Of(resource), func(t *testing.T) {
			const invalidPolicy = "always"
			valid := withStore(t, resource, "Always", "1Gi")
			larger := withStore(t, resource, "Always", "2Gi")
			invalid := withStore(t, resource, invalidPolicy, "1Gi")
			facts.live = nil

			t.Log("An invalid value is refused, but does not stop the reconciler of a running instance.")
			review := mustReview(t, reviewer, admit.Request{New: invalid})
			requireErrors(t, review, "ObjectInvalid spec.chart.values.store.pull")
			if got := outcomeIfRunning(t, review); got != (outcome.Continue{}) {
				t.Errorf("outcome for a running instance = %#v, want Continue", got)
			}
			if got := outcomeIfNew(t, review); got == (outcome.Continue{}) {
				t.Errorf("outcome for a new instance = %#v, want a stop", got)
			}

			t.Log("An edit beside a stored invalid value is accepted.")
			edited := withStore(t, resource, invalidPolicy, "3Gi")
			review = mustReview(t, reviewer, admit.Request{Old: invalid, New: edited})
			requireNoErrors(t, review)

			t.Log("A valid resource is accepted, and its objects go live.")
			review = mustReview(t, reviewer, admit.Request{New: valid})
			requireNoErrors(t, review)
			facts.live = review.Plan.Rendered.Objects

			t.Log("Another pull policy is accepted.")
			review = mustReview(t, reviewer, admit.Request{Old: valid, New: withStore(t, resource, "Never", "1Gi")})
			requireNoErrors(t, review)

			t.Log("A larger claim template is refused.")
			review = mustReview(t, reviewer, admit.Request{Old: valid, New: larger})
			requireErrors(t, review, "UpdateRefused spec.chart.values.store.size")

			t.Log("A return to the live size is accepted.")
			review = mustReview(t, reviewer, admit.Request{Old: larger, New: valid})
			requireNoErrors(t, review)
		})
	}
}

func TestSiphonTablesInAnImageVolumeNeedKubernetes135(t *testing.T) {
	catalogue := chartsWithTemplate(t, storeTemplate)

	tests := []struct {
		name        string
		kubernetes  string
		tables      *v2alpha1.SiphonTables
		wantInvalid bool
	}{
		{
			name:       "accepts the default source on an old cluster",
			kubernetes: "v1.30.0",
		},
		{
			name:       "accepts a ConfigMap on 1.34",
			kubernetes: "v1.34.3",
			tables:     &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceConfigMap},
		},
		{
			name:        "reports an image volume on 1.34",
			kubernetes:  "v1.34.3",
			tables:      &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceImageVolume},
			wantInvalid: true,
		},
		{
			name:       "accepts an image volume on 1.35",
			kubernetes: "v1.35.0",
			tables:     &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceImageVolume},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			siphon := build.Siphon()
			siphon.Spec.Tables = tt.tables
			facts := onKubernetes{Charts: catalogue, version: tt.kubernetes}
			reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

			review := mustReview(t, reviewer, admit.Request{New: withStore(t, siphon, "Always", "1Gi")})

			if review.Plan.Rendered == nil {
				t.Fatalf("the chart was not rendered; findings: %v", review.Verdict.Faults)
			}
			findings := findingLines(review.Verdict, finding.ObjectInvalid)
			if got := findings != ""; got != tt.wantInvalid {
				t.Errorf("invalid = %t, want %t; findings: %q", got, tt.wantInvalid, findings)
			}
		})
	}
}

// withStore returns the resource with the values that storeTemplate reads.
func withStore(t *testing.T, resource plan.Object, pullPolicy, size string) *unstructured.Unstructured {
	t.Helper()

	store := map[string]any{"pull": pullPolicy, "size": size}
	return withValue(t, toUnstructured(t, resource), []string{"store"}, store)
}

// requireNoErrors ends the test unless the chart was rendered without errors.
func requireNoErrors(t *testing.T, review admit.Review) {
	t.Helper()

	requireErrors(t, review)
}

// requireErrors ends the test unless the chart was rendered with exactly these errors, each as "code field".
func requireErrors(t *testing.T, review admit.Review, want ...string) {
	t.Helper()

	if review.Plan.Rendered == nil {
		t.Fatalf("the chart was not rendered; findings: %v", review.Verdict.Faults)
	}

	var got []string
	for _, fault := range review.Verdict.Errors() {
		got = append(got, string(fault.Code)+" "+fault.Field)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("errors = %q, want %q", got, want)
	}
}

// withLiveObjects is a cluster in which a release has the given objects.
type withLiveObjects struct {
	build.Facts
	live []*unstructured.Unstructured
}

func (f *withLiveObjects) Live(context.Context, kube.ReleaseKey) ([]*unstructured.Unstructured, error) {
	return f.live, nil
}

// onKubernetes is a cluster of the given version.
type onKubernetes struct {
	build.Facts
	version string
}

func (f onKubernetes) Capabilities(context.Context) (plan.Capabilities, error) {
	return plan.Capabilities{Capabilities: render.BuiltIn(f.version)}, nil
}
