package storeddata

import (
	"errors"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The message ends in a kubectl command that sets the annotation. "new@old" accepts the move from old to new.
func TestCommandToAcceptAMoveKeepsOtherAcceptancesAndDropsShellText(t *testing.T) {
	core := &v2alpha1.GitLabCore{}
	core.Annotations = map[string]string{v2alpha1.AnnotationAcceptLostSecrets: "host-keys@100,$(reboot),new@elsewhere"}
	moves := []KeyMove{{From: "old", To: KeySecret{Name: "new", Rails: true}}}

	got := waitMessage(t, CheckMoves(core, moves))

	if want := "=host-keys@100,new@elsewhere,new@old"; !strings.HasSuffix(got, want) {
		t.Errorf("message = %q, want it to end with %q", got, want)
	}
}

func TestAdviceForAMoveSavesOtherKeysFirstAndLeavesOutATrueCopy(t *testing.T) {
	moves := []KeyMove{
		{From: "old", To: KeySecret{Name: "new", Rails: true, Present: true, OtherKeys: true}},
		{From: "unseal", To: KeySecret{Name: "true-copy", Present: true}},
	}

	got := waitMessage(t, CheckMoves(&v2alpha1.GitLabCore{}, moves))

	if want := "Save new first"; !strings.Contains(got, want) {
		t.Errorf("message = %q, want it to contain %q", got, want)
	}
	if want := "=new@old"; !strings.HasSuffix(got, want) {
		t.Errorf("message = %q, want it to end with %q", got, want)
	}
}

// A newer chart needs its shared-secrets hook, so no upgrade may go on once the user has turned the hook off.
func TestAdviceToTurnOffAFailingHookStopsUpgradesFirst(t *testing.T) {
	const (
		turnOff     = "set shared-secrets.enabled to false"
		cancelFirst = "first cancel the upgrade: set spec.version to 10.2.1 with type Static. Then "
		pinFirst    = "first set spec.version to 10.2.1 with type Static, so that no further upgrade begins. Then "
	)

	tests := []struct {
		name        string
		versionType v2alpha1.VersionType
		running     string
		target      string
		hookChart   string
		wantAdvice  string
	}{
		{
			name:        "no upgrade",
			versionType: v2alpha1.VersionStatic,
			running:     "10.2.1",
			target:      "10.2.1",
			hookChart:   "10.2.1",
			wantAdvice:  turnOff,
		},
		{
			name:        "the hook of the next chart fails",
			versionType: v2alpha1.VersionStatic,
			running:     "10.2.1",
			target:      "10.3.0",
			hookChart:   "10.3.0",
			wantAdvice:  cancelFirst + turnOff,
		},
		{
			name:        "an upgrade waits",
			versionType: v2alpha1.VersionStatic,
			running:     "10.2.1",
			target:      "10.3.0",
			hookChart:   "10.2.1",
			wantAdvice:  cancelFirst + turnOff,
		},
		{
			name:        "an upgrade has begun",
			versionType: v2alpha1.VersionStatic,
			running:     "10.1.2",
			target:      "10.3.0",
			hookChart:   "10.2.1",
			wantAdvice:  pinFirst + turnOff,
		},
		{
			name:        "upgrades are automatic",
			versionType: v2alpha1.VersionPatch,
			running:     "10.2.1",
			target:      "10.2.1",
			hookChart:   "10.2.1",
			wantAdvice:  pinFirst + turnOff,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := &v2alpha1.GitLabCore{}
			core.Spec.Version.Type = tt.versionType
			core.Status.Version = tt.running
			core.Status.LastAttemptedVersion = "10.2.1"
			core.Status.TargetVersion = tt.target
			keys := &Keys{Core: core, Secrets: []KeySecret{{Name: "rails", ListedTwice: "key"}}}
			hookFailure := outcome.Fail{Reason: v2alpha1.ReasonHooksFailed, Err: errors.New("exit 1")}

			got := ExplainHookFailure(hookFailure, tt.hookChart, keys)

			explained, ok := got.(outcome.Fail)
			if !ok {
				t.Fatalf("outcome = %#v, want a Fail", got)
			}
			for _, want := range []string{"If its log says", "in that case, " + tt.wantAdvice, "do not upgrade"} {
				if !strings.Contains(explained.Err.Error(), want) {
					t.Errorf("error = %q, want it to contain %q", explained.Err.Error(), want)
				}
			}
		})
	}
}

// waitMessage returns the message of an outcome that must be a Wait.
func waitMessage(t *testing.T, result outcome.Outcome) string {
	t.Helper()

	wait, ok := result.(outcome.Wait)
	if !ok {
		t.Fatalf("outcome = %#v, want a Wait", result)
	}

	return wait.Message
}
