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
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestAPinnedMinorIsRefusedIfItSkipsWhatTheSpecAsksFor(t *testing.T) {
	const backup = "backup: {enabled: true}"
	tests := []struct {
		name, upgrade, pin, wantSeverity string
		// withoutBase checks one revision, as the CLI does without --base.
		withoutBase bool
	}{
		{name: "a backup", upgrade: backup, pin: "19.4.0", wantSeverity: "error"},
		{name: "a window", upgrade: "window: {schedule: 0 1 * * 6, duration: 4h}", pin: "19.4.0", wantSeverity: "error"},
		{name: "an approval", upgrade: "requireApproval: true", pin: "19.4.0", wantSeverity: "error"},
		{name: "no backup", upgrade: "backup: {enabled: false}", pin: "19.4.0", wantSeverity: "warning"},
		{name: "a patch", upgrade: backup, pin: "19.3.2"},
		{name: "a pin that may run", upgrade: backup, pin: "19.4.0", withoutBase: true, wantSeverity: "warning"},
	}

	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0"))}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := admit.Request{New: pinnedCore(t, tt.pin, tt.upgrade), NoRender: true}
			if !tt.withoutBase {
				request.Baseline = admit.Planned(func() *plan.Plan { return nil })
			}

			review, err := build.Reviewer(t, facts, render.Render).Review(t.Context(), request)
			if err != nil {
				t.Fatalf("Review() error = %v", err)
			}

			got := said(review.Verdict, finding.UpgradePathBroken)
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
