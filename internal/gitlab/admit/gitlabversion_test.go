package admit_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestUpdateIsCheckedAgainstTheRunningGitLabVersion(t *testing.T) {
	archives := build.Archives(t, charts.GitLab(), "10.3.0", "10.4.1", "10.5.0")
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, archives)}
	reviewer := build.Reviewer(t, facts, render.Render)

	// Chart 10.x.y runs GitLab 19.x.y, unless the values pin another version.
	type versions struct{ chart, gitlab string }

	tests := []struct {
		name        string
		running     versions
		oldValues   string
		newChart    string
		newValues   string
		wantFinding string // A substring of the version findings, or empty for none.
	}{
		{
			name:     "accepts an upgrade over two minors without a pin",
			running:  versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart: "10.5.0",
		},
		{
			name:      "accepts the next minor with a matching pin",
			running:   versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:  "10.4.1",
			newValues: "global: {gitlabVersion: 19.4.1}",
		},
		{
			name:      "accepts a newer chart pinned to the running version",
			running:   versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:  "10.5.0",
			newValues: "global: {gitlabVersion: 19.3.0}",
		},
		{
			name:        "refuses a pin to a lower patch",
			running:     versions{chart: "10.4.1", gitlab: "19.4.1"},
			newChart:    "10.4.1",
			newValues:   "global: {gitlabVersion: 19.4.0}",
			wantFinding: "error VersionDowngrade: cannot downgrade GitLab from 19.4.1 to 19.4.0",
		},
		{
			name:        "refuses an older migrations image",
			running:     versions{chart: "10.4.1", gitlab: "19.4.1"},
			newChart:    "10.4.1",
			newValues:   "gitlab: {migrations: {image: {tag: v19.2.1-ee}}}",
			wantFinding: "error VersionDowngrade",
		},
		{
			name:        "refuses an older webservice image",
			running:     versions{chart: "10.4.1", gitlab: "19.4.1"},
			newChart:    "10.4.1",
			newValues:   "gitlab: {webservice: {image: {tag: v19.2.1}}}",
			wantFinding: "error VersionDowngrade: with chart 10.4.1, webservice",
		},
		{
			name:        "refuses an upgrade that keeps the old webservice image",
			running:     versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:    "10.4.1",
			newValues:   "gitlab: {webservice: {image: {tag: v19.3.0}}}",
			wantFinding: "error VersionDowngrade",
		},
		{
			name:      "accepts a patched webservice image of the running version",
			running:   versions{chart: "10.4.1", gitlab: "19.4.1"},
			newChart:  "10.4.1",
			newValues: "gitlab: {webservice: {image: {tag: v19.4.1-fix}}}",
		},
		{
			name:        "refuses a pin that skips a minor along with the chart",
			running:     versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:    "10.5.0",
			newValues:   "global: {gitlabVersion: 19.5.0}",
			wantFinding: "error UpgradePathBroken",
		},
		{
			name:        "warns of a pin that is raised without the chart",
			running:     versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:    "10.3.0",
			newValues:   "global: {gitlabVersion: 19.4.1}",
			wantFinding: "warning UpgradePathBroken",
		},
		{
			name:        "refuses to remove a pin two minors older than the chart",
			running:     versions{chart: "10.5.0", gitlab: "19.3.0"},
			oldValues:   "global: {gitlabVersion: 19.3.0}",
			newChart:    "10.5.0",
			wantFinding: "error UpgradePathBroken",
		},
		{
			name:        "refuses to remove a pin newer than the chart",
			running:     versions{chart: "10.3.0", gitlab: "19.4.1"},
			oldValues:   "global: {gitlabVersion: 19.4.1}",
			newChart:    "10.3.0",
			wantFinding: "error VersionDowngrade",
		},
		{
			name:        "only warns of a downgrade that the old values already had",
			running:     versions{chart: "10.4.1", gitlab: "19.4.1"},
			oldValues:   "global: {gitlabVersion: 19.4.0}",
			newChart:    "10.4.1",
			newValues:   "global: {gitlabVersion: 19.4.0}",
			wantFinding: "warning VersionDowngrade",
		},
		{
			name:        "warns of a pin that is not a version",
			running:     versions{chart: "10.4.1", gitlab: "19.4.1"},
			newChart:    "10.4.1",
			newValues:   "global: {gitlabVersion: master}",
			wantFinding: "warning VersionUnresolved",
		},
		{
			name:        "names the right chart if given a GitLab version instead",
			running:     versions{chart: "10.3.0", gitlab: "19.3.0"},
			newChart:    "19.4.1",
			wantFinding: "19.4.1 is a version of GitLab, and its chart is 10.4.1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			status := fmt.Sprintf("version: %s, gitlabVersion: %s", tt.running.chart, tt.running.gitlab)
			request := admit.Request{
				Old:      runningCore(t, tt.running.chart, tt.oldValues, status),
				New:      runningCore(t, tt.newChart, tt.newValues, ""),
				NoRender: true,
			}

			review, err := reviewer.Review(t.Context(), request)
			if err != nil {
				t.Fatalf("Review() error = %v", err)
			}

			got := findingLines(review.Verdict, finding.VersionDowngrade, finding.UpgradePathBroken,
				finding.VersionUnresolved, finding.VersionUnavailable)
			if tt.wantFinding == "" && got != "" {
				t.Errorf("findings = %q, want none", got)
			}
			if !strings.Contains(got, tt.wantFinding) {
				t.Errorf("findings = %q, want them to contain %q", got, tt.wantFinding)
			}
		})
	}
}

// runningCore returns a GitLabCore. The values and the status are YAML flow mappings without their outer braces.
func runningCore(t *testing.T, chartVersion, values, status string) *unstructured.Unstructured {
	t.Helper()

	manifest := fmt.Sprintf(`
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: instance, namespace: prod}
spec:
  hostname: gitlab.example.com
  version: {type: Static, version: %s}
  chart: {values: {%s}}
status: {%s}
`, chartVersion, values, status)

	core := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), core); err != nil {
		t.Fatalf("parsing the GitLabCore: %v", err)
	}

	return core
}
