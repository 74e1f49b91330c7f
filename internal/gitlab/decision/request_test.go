package decision_test

import (
	"testing"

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

			if got := decision.Choose(state).Request; got != tt.want {
				t.Errorf("recorded request = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestARequestIsNewUntilTheStatusRecordsIt(t *testing.T) {
	const target = "10.4.1"
	tests := []struct {
		name      string
		recorded  string
		rejected  string
		postponed bool
		restored  bool
		want      bool
	}{
		{name: "recorded", recorded: target},
		{name: "recorded, and values wait", recorded: target, postponed: true},
		{name: "another request is recorded", recorded: "Patch 10.4", rejected: target, want: true},
		{name: "nothing is recorded", want: true},
		{name: "only the rejection is recorded", rejected: target},
		{name: "only the rejection is recorded, and values wait", rejected: target, postponed: true, want: true},
		{name: "only the rejection is recorded, after a restore", rejected: target, restored: true, want: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			status := &v2alpha1.GitLabCoreStatus{RequestedVersion: tt.recorded, RejectedVersion: tt.rejected}
			status.Upgrade = &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: tt.postponed}
			if !tt.restored {
				status.EffectiveValuesDigest = "applied"
			}

			if got := decision.Request(target).IsNew(status, target); got != tt.want {
				t.Errorf("IsNew() = %t, want %t", got, tt.want)
			}
		})
	}
}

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
			state.Core.Status.RequestedVersion = "Patch 10.4"
			state.RequestedVersion = "10.4.2"
			state.Upgradeable = outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected}
			state.ValuesChanged = true

			if got := decision.Choose(state).HeldValues != nil; got != tt.wantPostponed {
				t.Errorf("values are postponed = %t, want %t", got, tt.wantPostponed)
			}
		})
	}
}
