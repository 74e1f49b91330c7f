package status_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Operators up to 268d0ed stored status.upgrade without status.upgradeHops.
func TestUpgradeWithoutAHistoryIsReportedWithItsCurrentStep(t *testing.T) {
	core := testfile.Object(t, `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod, uid: gitlab}
status:
  version: 10.1.2
  targetVersion: 10.3.0
  upgrade:
    version: 10.2.4
    gitlabVersion: 19.2.4
    hop: 2
    hops: 3
    step: Migrations
    stepStartedAt: "2026-05-02T02:30:00Z"`)

	report := readReport(t, fakeCluster{objects: []*unstructured.Unstructured{core}}, status.Query{})

	startedAt := metav1.Date(2026, time.May, 2, 2, 30, 0, 0, time.UTC)
	want := &status.Upgrade{
		State:    status.Running,
		Hop:      2,
		HopCount: 3,
		Step:     "Migrations",
		Hops: []status.Hop{{
			From:    "10.1.2",
			Version: "10.2.4",
			Steps:   []status.Step{{Name: "Migrations", State: status.Running, StartedAt: startedAt}},
		}},
	}
	if diff := cmp.Diff(want, report.Instances[0].Upgrade); diff != "" {
		t.Errorf("upgrade (-want +got):\n%s", diff)
	}
}
