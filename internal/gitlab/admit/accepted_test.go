package admit_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const (
	acceptTimeZone   = "SettingInvalid spec.chart.values.global.time_zone"
	timeZoneAccepted = "warning spec.chart.values.global.time_zone SettingInvalid"
	atAnnotation     = `warning metadata.annotations["portcullis.dev/accept"] `
)

func TestReviewAppliesTheAcceptedFindings(t *testing.T) {
	const persistence = "spec.chart.values.gitlab.gitaly.persistence.enabled"
	reviewer := build.Reviewer(t, build.Facts{Charts: gitlabCharts(t, "10.4.1")}, render.Render)
	running := func(values string) *unstructured.Unstructured {
		return object(t, good+"  chart: {values: {"+values+"}}\n", "status: {version: 10.4.1}")
	}

	tests := []struct {
		name     string
		stored   *unstructured.Unstructured
		values   string
		accepted string
		noRender bool
		want     []string
	}{
		{
			name:     "an accepted error becomes a warning",
			values:   "global: {time_zone: Mars}",
			accepted: acceptTimeZone,
			want:     []string{timeZoneAccepted},
		},
		{
			name:     "an accepted error stays a warning if the stored resource has it too",
			stored:   running("global: {time_zone: Mars}"),
			values:   "global: {time_zone: Mars}",
			accepted: acceptTimeZone,
			want:     []string{timeZoneAccepted},
		},
		{
			name:     "an accepted warning goes, and another stays",
			values:   "gitlab: {gitaly: {motto: a, slogan: b}}",
			accepted: "UnknownValue spec.chart.values.gitlab.gitaly.motto",
			want:     []string{"warning spec.chart.values.gitlab.gitaly.slogan UnknownValue"},
		},
		{
			name:     "the data is guarded beside an accepted error, and that guard cannot be accepted",
			stored:   running(""),
			values:   "global: {time_zone: Mars}, gitlab: {gitaly: {persistence: {enabled: false}}}",
			accepted: acceptTimeZone + "\nDataDetached " + persistence,
			want: []string{
				"error " + persistence + " DataDetached",
				atAnnotation + "AcceptInvalid",
				timeZoneAccepted,
			},
		},
		{
			name:     "an entry without a finding is unused",
			values:   "global: {time_zone: UTC}",
			accepted: acceptTimeZone,
			want:     []string{atAnnotation + "AcceptUnused"},
		},
		{
			name:     "an incomplete review reports only malformed entries",
			values:   "global: {time_zone: UTC}",
			accepted: acceptTimeZone + "\nSettingInvalid",
			noRender: true,
			want:     []string{atAnnotation + "AcceptInvalid"},
		},
		{
			name:     "only a reconcile can tell that an entry about a Secret is unused",
			accepted: "SecretFormat spec.objectStorage.connectionSecretRef",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := accepting(coreWithValues(t, tt.values), tt.accepted)

			review := mustReview(t, reviewer, admit.Request{New: core, Old: tt.stored, NoRender: tt.noRender})

			if got := codes(review.Verdict); !slices.Equal(got, tt.want) {
				t.Errorf("findings = %q, want %q", got, tt.want)
			}
		})
	}
}

// An older operator ignores the annotation. It must find the error in the record, or it blocks the next patch.
func TestAnAcceptedErrorIsRecordedLikeAToleratedError(t *testing.T) {
	reviewer := build.Reviewer(t, build.Facts{Charts: gitlabCharts(t, "10.4.1")}, render.Render)
	core := coreWithValues(t, "global: {time_zone: Mars}")

	tolerated := mustReview(t, reviewer, admit.Request{New: core}).Checked()
	accepted := mustReview(t, reviewer, admit.Request{New: accepting(core, acceptTimeZone)}).Checked()

	if len(accepted.Errors) != 1 || !slices.Equal(accepted.Errors, tolerated.Errors) {
		t.Errorf("recorded errors = %q, want one, as in %q", accepted.Errors, tolerated.Errors)
	}
	if accepted.Inputs != tolerated.Inputs {
		t.Errorf("recorded inputs = %q, want %q", accepted.Inputs, tolerated.Inputs)
	}
}

func TestTheFallbackToTheRunningChartAppliesTheAcceptedFindings(t *testing.T) {
	facts := &stalledRepository{Charts: gitlabCharts(t, "10.4.1"), Reader: new(plan.AnyCaller)}
	stored := object(t, specYAML("10.4.1", "{}"), "status: {version: 10.4.1}")
	updated := object(t, specYAML("10.5.0", "{global: {time_zone: Mars}, gitlab: {gitaly: {motto: a}}}"), "")
	updated = accepting(updated, acceptTimeZone+"\nUnknownValue spec.chart.values.gitlab.gitaly.motto")

	review := mustReview(t, build.Reviewer(t, facts, render.Render), admit.Request{New: updated, Old: stored})

	isPending := func(line string) bool { return strings.HasSuffix(line, "ChartPending") }
	got := slices.DeleteFunc(codes(review.Verdict), isPending)
	if want := []string{timeZoneAccepted}; !slices.Equal(got, want) {
		t.Errorf("findings = %q, want %q", got, want)
	}
}

// accepting returns a copy of a resource with the annotation that accepts findings.
func accepting(resource *unstructured.Unstructured, entries string) *unstructured.Unstructured {
	annotated := resource.DeepCopy()
	annotated.SetAnnotations(map[string]string{accept.Annotation: entries})
	return annotated
}
