package admit_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// The new resource asks for chart 10.4.1. What ran before is known from the ConfigMaps that were left behind.
func TestCreateIsCheckedAgainstTheVersionThatRanBefore(t *testing.T) {
	const privateText = "private"
	downgrade := []string{"error spec.version.version VersionDowngrade"}

	tests := []struct {
		name      string
		record    map[string]string // The operator's version record.
		chartInfo map[string]string // The ConfigMap that the chart renders.
		status    string
		want      []string
	}{
		{
			name:   "accepts the recorded version",
			record: map[string]string{"version": "10.4.1"},
		},
		{
			name:   "refuses a downgrade from the recorded version",
			record: map[string]string{"version": "10.5.0\r\n"},
			want:   downgrade,
		},
		{
			name:   "refuses a downgrade from an attempted version",
			record: map[string]string{"version": "10.4.1", "lastAttemptedVersion": "10.5.0"},
			want:   downgrade,
		},
		{
			name:      "refuses a downgrade from a Helm release",
			chartInfo: map[string]string{"gitlabChartVersion": "10.5.0+3"},
			want:      downgrade,
		},
		{
			name:      "refuses a downgrade from objects that are newer than the record",
			record:    map[string]string{"version": "10.4.1"},
			chartInfo: map[string]string{"gitlabChartVersion": "10.5.0"},
			want:      downgrade,
		},
		{
			name:   "refuses a downgrade with a status restored from a backup",
			record: map[string]string{"version": "10.5.0"},
			status: "status: {version: 10.5.0}\n",
			want:   downgrade,
		},
		{
			name:      "refuses an upgrade over minors that have no chart",
			chartInfo: map[string]string{"gitlabChartVersion": "9.7.1"},
			want:      []string{"error spec.version.version UpgradePathBroken"},
		},
		{
			name:   "refuses a record with an invalid version",
			record: map[string]string{"version": privateText},
			want:   []string{"error spec.version VersionInvalid"},
		},
		{
			name:   "refuses a record with an invalid upgrade step",
			record: map[string]string{"version": "10.4.1", "upgrade": `{"step":"` + privateText + `"}`},
			want:   []string{"error spec.version VersionInvalid"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := map[string]plan.Content{}
			if tt.record != nil {
				cluster["ConfigMap instance-version-record"] = plan.Content{Presence: plan.Present, Data: tt.record}
			}
			if tt.chartInfo != nil {
				cluster["ConfigMap instance-gitlab-chart-info"] = plan.Content{
					Presence: plan.Present,
					Data:     tt.chartInfo,
				}
			}
			request := admit.Request{New: object(t, good, tt.status), NoRender: true}

			verdict := mustReview(t, reviewer(t, cluster), request).Verdict

			if diff := cmp.Diff(tt.want, codes(verdict)); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
			if got := fmt.Sprint(verdict); strings.Contains(got, privateText) {
				t.Errorf("verdict = %s, want it not to reveal %q", got, privateText)
			}
		})
	}
}

func TestReviewWarnsWhenRenderingAnIntermediateChartTimesOut(t *testing.T) {
	const intermediate = "10.3.0" // Between the running 10.2.1 and the requested 10.4.1.
	facts := build.Facts{Offline: true, Charts: gitlabCharts(t, intermediate, "10.4.1")}
	reviewer := build.Reviewer(t, facts, func(ctx context.Context, request render.Request) (render.Result, error) {
		if request.Chart.Ref.Version == intermediate {
			return render.Result{}, context.DeadlineExceeded
		}
		return render.Render(ctx, request)
	})

	verdict := mustReview(t, reviewer, admit.Request{New: object(t, good, "status: {version: 10.2.1}\n")}).Verdict

	if diff := cmp.Diff([]string{"warning spec.version.version RenderSkipped"}, codes(verdict)); diff != "" {
		t.Errorf("findings (-want +got):\n%s", diff)
	}
	if got := findingLines(verdict, finding.RenderSkipped); !strings.Contains(got, intermediate) {
		t.Errorf("warning = %q, want it to name chart %s", got, intermediate)
	}
}

func TestLatestVersionKeepsItsTargetWhileSecretsAreNotReady(t *testing.T) {
	facts := build.Facts{Available: []string{"10.5.0", "10.5.1"}}

	tests := []struct{ reason, wantTarget string }{
		{reason: v2alpha1.ReasonWaitingForSecrets, wantTarget: "10.5.0"},
		{reason: v2alpha1.ReasonChartRendered, wantTarget: "10.5.1"},
	}
	for _, tt := range tests {
		t.Run(tt.reason, func(t *testing.T) {
			core := build.GitLabCore()
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
			core.Status.Version = "10.5.0"
			core.Status.TargetVersion = "10.5.0"
			core.Status.Conditions = []metav1.Condition{{Type: v2alpha1.ConditionInitialized, Reason: tt.reason}}

			inputs, err := plan.Gather(t.Context(), facts, plan.OfGitLabCore(core), derive.Settings{})
			if err != nil {
				t.Fatalf("Gather() error = %v", err)
			}

			if inputs.Target != tt.wantTarget {
				t.Errorf("target = %q, want %q", inputs.Target, tt.wantTarget)
			}
		})
	}
}
