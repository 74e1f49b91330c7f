package admit_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestANewResourceIsCheckedAgainstTheVersionThatRan(t *testing.T) {
	type data = map[string]string
	const downgrade, unknown = "error spec.version.version VersionDowngrade", "error spec.version VersionInvalid"
	for name, tc := range map[string]struct {
		record, info data
		status, want string
	}{
		"the same version":             {record: data{"version": "10.4.1"}},
		"a later one on record":        {record: data{"version": "10.5.0\r\n"}, want: downgrade},
		"a later one that was begun":   {record: data{"version": "10.4.1", "lastAttemptedVersion": "10.5.0"}, want: downgrade},
		"a later one of Helm":          {info: data{"gitlabChartVersion": "10.5.0+3"}, want: downgrade},
		"objects ahead of the record":  {record: data{"version": "10.4.1"}, info: data{"gitlabChartVersion": "10.5.0"}, want: downgrade},
		"a status from a backup":       {record: data{"version": "10.5.0"}, status: "status: {version: 10.5.0}\n", want: downgrade},
		"minors without a chart":       {info: data{"gitlabChartVersion": "9.7.1"}, want: "error spec.version.version UpgradePathBroken"},
		"a record without a version":   {record: data{"version": "private"}, want: unknown},
		"a record with a damaged step": {record: data{"version": "10.4.1", "upgrade": `{"step":"private"}`}, want: unknown},
	} {
		t.Run(name, func(t *testing.T) {
			objects := map[string]plan.Content{}
			for key, content := range map[string]data{"instance-version-record": tc.record, "instance-gitlab-chart-info": tc.info} {
				if content != nil {
					objects["ConfigMap "+key] = plan.Content{Presence: plan.Present, Data: content}
				}
			}
			review, err := reviewer(t, objects).Review(t.Context(), admit.Request{New: object(t, good, tc.status), NoRender: true})
			if got := strings.Join(codes(review.Verdict), ", "); err != nil || got != tc.want || strings.Contains(fmt.Sprint(review.Verdict), "private") {
				t.Errorf("got %v, %v; want %q", review.Verdict, err, tc.want)
			}
		})
	}
}

func TestAChartOnTheWayThatIsNotRenderedIsNamed(t *testing.T) {
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0", "10.4.1"))}
	slow := build.Reviewer(t, facts, func(ctx context.Context, req render.Request) (render.Result, error) {
		if req.Chart.Ref.Version == "10.3.0" {
			return render.Result{}, context.DeadlineExceeded
		}
		return render.Render(ctx, req)
	})
	review, err := slow.Review(t.Context(), admit.Request{New: object(t, good, "status: {version: 10.2.1}\n")})
	if got := codes(review.Verdict); err != nil || !slices.Equal(got, []string{"warning spec.version.version RenderSkipped"}) {
		t.Errorf("got %v, %v", review.Verdict, err)
	}
}

func TestAFollowingVersionKeepsItsTargetWhileSecretsAreNotReady(t *testing.T) {
	for reason, want := range map[string]string{v2alpha1.ReasonWaitingForSecrets: "10.5.0", v2alpha1.ReasonChartRendered: "10.5.1"} {
		core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
			c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
			c.Status.Version, c.Status.TargetVersion = "10.5.0", "10.5.0"
			c.Status.Conditions = []metav1.Condition{{Type: v2alpha1.ConditionInitialized, Reason: reason}}
		})
		in, err := plan.Gather(t.Context(), build.Facts{Available: []string{"10.5.0", "10.5.1"}}, plan.OfGitLabCore(core), derive.Settings{})
		if err != nil || in.Target != want {
			t.Errorf("%s: target %q, %v; want %s", reason, in.Target, err, want)
		}
	}
}
