package admit_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// Raising global.gitlabVersion to another minor upgrades GitLab without the steps that spec.upgrade asks for.
func TestPinToTheNextMinorIsRefusedIfItBypassesAnUpgradeStep(t *testing.T) {
	facts := build.Facts{Offline: true, Charts: gitlabCharts(t, "10.3.0")}

	tests := []struct {
		name         string
		upgrade      string // The YAML of spec.upgrade.
		pin          string // GitLab 19.3.0 runs.
		withoutBase  bool   // Check one revision, as the CLI does without --base.
		wantSeverity string // Of UpgradePathBroken, or empty for no finding.
	}{
		{
			name:         "refuses to bypass a backup",
			upgrade:      "backup: {enabled: true}",
			pin:          "19.4.0",
			wantSeverity: "error",
		},
		{
			name:         "refuses to bypass a window",
			upgrade:      "window: {schedule: 0 1 * * 6, duration: 4h}",
			pin:          "19.4.0",
			wantSeverity: "error",
		},
		{
			name:         "refuses to bypass an approval",
			upgrade:      "requireApproval: true",
			pin:          "19.4.0",
			wantSeverity: "error",
		},
		{
			name:         "only warns if the backup is off",
			upgrade:      "backup: {enabled: false}",
			pin:          "19.4.0",
			wantSeverity: "warning",
		},
		{
			name:         "refuses a patch that bypasses a backup",
			upgrade:      "backup: {enabled: true}",
			pin:          "19.3.2",
			wantSeverity: "error",
		},
		{
			name:    "accepts a patch outside the window",
			upgrade: "window: {schedule: 0 1 * * 6, duration: 4h}",
			pin:     "19.3.2",
		},
		{
			name:         "only warns without a base, because the pin may run already",
			upgrade:      "backup: {enabled: true}",
			pin:          "19.4.0",
			withoutBase:  true,
			wantSeverity: "warning",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := admit.Request{New: pinnedCore(t, tt.pin, tt.upgrade), NoRender: true}
			if !tt.withoutBase {
				request.Baseline = admit.Planned(func() *plan.Plan { return nil })
			}

			review := mustReview(t, build.Reviewer(t, facts, render.Render), request)

			got := findingLines(review.Verdict, finding.UpgradePathBroken)
			if severity, _, _ := strings.Cut(got, " "); severity != tt.wantSeverity {
				t.Errorf("finding = %q, want the severity %q", got, tt.wantSeverity)
			}
		})
	}
}

// pinnedCore returns a GitLabCore whose status says that chart 10.3.0 runs GitLab 19.3.0.
func pinnedCore(t *testing.T, pin, upgradeYAML string) *unstructured.Unstructured {
	t.Helper()
	core := runningCore(t, "10.3.0", "global: {gitlabVersion: '"+pin+"'}", "version: 10.3.0, gitlabVersion: 19.3.0")

	var upgrade map[string]any
	if err := yaml.Unmarshal([]byte(upgradeYAML), &upgrade); err != nil {
		t.Fatal(err)
	}
	if err := unstructured.SetNestedMap(core.Object, upgrade, "spec", "upgrade"); err != nil {
		t.Fatal(err)
	}
	return core
}
