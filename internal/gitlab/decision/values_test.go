package decision_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
)

// The status has two digests: of the values that the user wrote, and of the effective ones, with the defaults.
func TestValuesChangedOnlyIfBothTheWrittenAndTheEffectiveValuesDiffer(t *testing.T) {
	tests := []struct {
		name      string
		written   string
		effective string
		want      bool
	}{
		{
			name:      "the operator has a new default",
			written:   "written",
			effective: "other",
		},
		{
			name:      "the user edits a value",
			written:   "other",
			effective: "other",
			want:      true,
		},
		{
			name:      "the user spells the same values differently",
			written:   "other",
			effective: "effective",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := appliedCore()
			core.Status.WrittenValuesDigest = "written"

			if got := decision.ValuesChanged(core, tt.effective, tt.written); got != tt.want {
				t.Errorf("ValuesChanged() = %t, want %t", got, tt.want)
			}
		})
	}
}

// An earlier operator recorded only the effective digest, which differs here. The rest of the status has to decide.
func TestValuesChangedWithoutAWrittenDigestNeedsASignOfAnEdit(t *testing.T) {
	valuesHeld := &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: true}

	tests := []struct {
		name   string
		change func(*v2alpha1.GitLabCore)
		want   bool
	}{
		{
			name:   "everything was applied",
			change: func(*v2alpha1.GitLabCore) {},
		},
		{
			name:   "the earlier operator held its own default",
			change: func(core *v2alpha1.GitLabCore) { core.Status.Upgrade = valuesHeld },
		},
		{
			name:   "a generation was not applied",
			change: func(core *v2alpha1.GitLabCore) { core.Generation++ },
			want:   true,
		},
		{
			name:   "only the hooks of the next chart ran",
			change: func(core *v2alpha1.GitLabCore) { core.Status.HooksVersion = "10.4.1" },
			want:   true,
		},
		{
			name: "the held values may be an edit in valuesFrom",
			change: func(core *v2alpha1.GitLabCore) {
				core.Spec.Chart = &v2alpha1.Chart{ValuesFrom: []v2alpha1.ValuesReference{{Name: "more"}}}
				core.Status.Upgrade = valuesHeld
			},
			want: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := appliedCore()
			tt.change(core)

			if got := decision.ValuesChanged(core, "other", "written"); got != tt.want {
				t.Errorf("ValuesChanged() = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestHooksOfAnEarlierOperatorAreDoneOnlyForTheValuesThatItApplied(t *testing.T) {
	status := v2alpha1.ReleaseStatus{HooksVersion: "10.4.0", HooksGeneration: 1, EffectiveValuesDigest: "applied"}

	decision.AdoptHookRun(&status)
	status.EffectiveValuesDigest = "new" // The hooks of these values have only started.
	decision.AdoptHookRun(&status)

	for digest, want := range map[string]bool{"applied": true, "new": false} {
		run := decision.HookRun{Generation: 1, Version: "10.4.0", Values: digest}
		if got := run.Done(&status); got != want {
			t.Errorf("Done() for the %s values = %t, want %t", digest, got, want)
		}
	}
}

// appliedCore returns an instance whose first generation was applied with the effective digest "effective".
func appliedCore() *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{Generation: 1}
	core.Spec.Version.Type = v2alpha1.VersionPatch
	core.Status.ReleaseStatus = v2alpha1.ReleaseStatus{
		Version:               "10.4.0",
		HooksVersion:          "10.4.0",
		HooksGeneration:       1,
		EffectiveValuesDigest: "effective",
	}

	return core
}
