package decision_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestChooseRecordsARequestOnlyIfNoValuesCanBelongToIt(t *testing.T) {
	const request = "Patch 10.4"
	upgrade := []string{"10.4.1"}

	tests := []struct {
		name          string
		recorded      string
		path          []string
		valuesChanged bool
		incomplete    bool
		want          string
	}{
		{name: "records a new request without values", recorded: "10.4.0", path: upgrade, want: request},
		{name: "records a request for the running version", recorded: "10.4.0", valuesChanged: true, want: request},
		{name: "keeps a known request", recorded: request, path: upgrade, valuesChanged: true, want: request},
		{name: "records nothing for a new request with values", recorded: "10.4.0", path: upgrade, valuesChanged: true},
		{name: "records nothing while a source is missing", recorded: "10.4.0", path: upgrade, incomplete: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			state := healthyState()
			state.Core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: "10.4"}
			state.Core.Status.RequestedVersion = tt.recorded
			state.Path = tt.path
			state.ValuesChanged = tt.valuesChanged
			state.Incomplete = tt.incomplete

			if got := decision.Choose(state).Request.Version; got != tt.want {
				t.Errorf("recorded request = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestAwaitsNewValuesOnlyIfTheRunningChartTakesTheRejectedValues(t *testing.T) {
	initialized := metav1.Condition{Type: v2alpha1.ConditionInitialized, Status: metav1.ConditionTrue}
	notInitialized := func(reason string) metav1.Condition {
		return metav1.Condition{Type: v2alpha1.ConditionInitialized, Status: metav1.ConditionFalse, Reason: reason}
	}
	applyFailed := metav1.Condition{Type: v2alpha1.ConditionReady, Reason: v2alpha1.ReasonApplyFailed}

	tests := []struct {
		name       string
		accepted   bool
		unrecorded bool
		conditions []metav1.Condition
		want       bool
	}{
		{name: "the next chart accepts the values", accepted: true, conditions: []metav1.Condition{initialized}},
		{name: "only the next chart rejects them", conditions: []metav1.Condition{initialized}, want: true},
		{
			name:       "their hooks run on the running chart",
			conditions: []metav1.Condition{notInitialized(v2alpha1.ReasonHooksRunning)},
			want:       true,
		},
		{name: "both charts refuse them", conditions: []metav1.Condition{notInitialized(v2alpha1.ReasonRenderFailed)}},
		{name: "the API server refuses them", conditions: []metav1.Condition{initialized, applyFailed}},
		{
			name:       "a typo has followed the rejection",
			unrecorded: true,
			conditions: []metav1.Condition{notInitialized(v2alpha1.ReasonRenderFailed)},
			want:       true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			status := &v2alpha1.GitLabCoreStatus{}
			status.Conditions = tt.conditions
			if !tt.accepted {
				status.RejectedVersion = "10.4.1"
			}
			if !tt.unrecorded {
				status.RequestedVersion = "Patch 10.4"
			}

			if got := decision.AwaitsNewValues(status); got != tt.want {
				t.Errorf("AwaitsNewValues() = %t, want %t", got, tt.want)
			}
		})
	}
}

// An edit during a rejection leaves the request unrecorded until the edit is applied.
func TestAPatchThatIsReleasedDuringARejectionPostponesNoEdit(t *testing.T) {
	tests := []struct {
		name          string
		version       v2alpha1.VersionSpec
		wantPostponed bool
	}{
		{name: "the patch is released", version: v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: "10.4"}},
		{
			name:          "the user asks for the patch",
			version:       v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.2"},
			wantPostponed: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			state := healthyState()
			state.Core.Spec.Version = tt.version
			state.Core.Status.Version = "10.4.0"
			state.Core.Status.HooksVersion = "10.4.0"
			state.Core.Status.RejectedVersion = "10.4.1"
			state.Core.Status.RequestedVersion = ""
			state.RequestedVersion = "10.4.2"
			state.Upgradeable = outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected}
			state.ValuesChanged = true

			if got := decision.Choose(state).HeldValues != nil; got != tt.wantPostponed {
				t.Errorf("values are postponed = %t, want %t", got, tt.wantPostponed)
			}
		})
	}
}
