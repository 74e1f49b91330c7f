package routes_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestReviewWarnsOfANewerPatchWhenAnOldOneIsChosen(t *testing.T) {
	const automaticPatches = `version: {type: Patch, minor: "10.2", version: ""}`

	withoutIndex := newReviewer(t, standInCharts(t))
	withIndex := asWebhook(withoutIndex, func(facts *build.Facts) {
		facts.Patches = map[string]chart.Patch{"10.2.1": {Version: "10.2.4", AppVersion: "19.2.3"}}
	})

	tests := []struct {
		name        string
		reviewer    *admit.Reviewer
		stored      *unstructured.Unstructured // Nil for a new instance.
		applied     *unstructured.Unstructured
		wantWarning bool
	}{
		{
			name:        "warns of a new instance with an old patch",
			reviewer:    withIndex,
			applied:     gitLabCore(t, "10.2.1", backupStorage),
			wantWarning: true,
		},
		{
			name:        "warns of an upgrade to an old patch",
			reviewer:    withIndex,
			stored:      runningCore(t, "10.1.2", backupStorage),
			applied:     gitLabCore(t, "10.2.1", backupStorage),
			wantWarning: true,
		},
		{
			name:     "is silent on an edit that keeps the version",
			reviewer: withIndex,
			stored:   runningCore(t, "10.2.1", backupStorage),
			applied:  gitLabCore(t, "10.2.1", backupStorage, nginxIngress),
		},
		{
			name:     "is silent on the newest patch",
			reviewer: withIndex,
			applied:  gitLabCore(t, "10.2.4", backupStorage),
		},
		{
			name:     "is silent if patches are applied automatically",
			reviewer: withIndex,
			applied:  gitLabCore(t, "10.2.1", backupStorage, automaticPatches),
		},
		{
			name:     "is silent without an index of released charts",
			reviewer: withoutIndex,
			applied:  gitLabCore(t, "10.2.1", backupStorage),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			review := reviewUpdate(t, tt.reviewer, tt.stored, tt.applied)

			warnings := withCode(review.Verdict.Warnings(), finding.NewerPatch)
			if tt.wantWarning {
				expectMessage(t, warnings, "10.2.4 (GitLab 19.2.3)")
			} else {
				expectNoFindings(t, warnings)
			}
		})
	}
}
