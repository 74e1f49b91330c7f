package decision_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestValuesWaitForTheRefusedVersionThatTheyCameWith(t *testing.T) {
	static := v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.9"}
	for name, c := range map[string]struct {
		spec v2alpha1.VersionSpec
		// refusedBefore is the version that the old status refuses.
		refusedBefore    string
		sameValues, held bool
	}{
		"a version without a chart":           {spec: static, held: true},
		"the version alone":                   {spec: static, sameValues: true},
		"values that are written later":       {spec: static, refusedBefore: "10.4.9"},
		"after another refused version":       {spec: static, refusedBefore: "10.4.8", held: true},
		"a major without a release":           {spec: v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 11}, held: true},
		"the running major without its index": {spec: v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}},
	} {
		state := soundState()
		state.Core.Spec.Version = c.spec
		state.Core.Status.Version = "10.3.0"
		state.Core.Status.HooksVersion = "10.3.0"
		if c.refusedBefore != "" {
			state.Core.Status.Conditions = []metav1.Condition{*condition.False(v2alpha1.ConditionUpgradeable, v2alpha1.ReasonChartUnavailable, "no chart "+c.refusedBefore)}
		}
		state.RequestedVersion = c.spec.Version
		state.Upgradeable = outcome.Refuse{Reason: v2alpha1.ReasonChartUnavailable, Message: "no chart " + state.RequestedVersion}
		state.ValuesChanged = !c.sameValues
		got := decision.Choose(state)
		if (got.HeldValues != nil) != c.held || (got.Task == decision.Stop) != c.held {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
