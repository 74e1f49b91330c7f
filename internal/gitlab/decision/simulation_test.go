package decision_test

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
)

var (
	histories  = flag.Uint64("histories", defaultHistories(), "how many histories to simulate")
	firstSeed  = flag.Uint64("seed", 0, "the seed of the first history")
	everyState = flag.Bool("every-state", false, "follow the advice from every state, not only from each new situation")
)

// allHistories is the number of histories that it takes to reach all of requiredStates.
const allHistories = 10_000

// requiredStates, each as "step/reason", show that the histories cover the ways in which an upgrade can be held.
var requiredStates = []string{
	"Window/WaitingForWindow",
	"Window/WaitingForApproval",
	"Preflight/InstanceUnhealthy",
	"Preflight/PreflightFailed",
	"Backup/BackupFailed",
	"PreMigrations/MigrationsFailed",
	"Rollout/Rollout",
	"Migrations/MigrationsFailed",
	"Restart/JobFailed",
	"BatchedMigrations/JobFailed",
	"BatchedMigrations/BatchedMigrationsCheckFailed",
}

// A history is a random sequence of edits, failures and restarts of the operator during an upgrade. The package
// upgradesim plays it against the real decisions, and checks its safety rules as it goes. Add events and rules there.
// This test also follows the advice in the status, which must lead out of every situation.
func TestRandomUpgradeHistoriesStaySafeAndAlwaysHaveAWayOut(t *testing.T) {
	seen := exploration{states: map[string]bool{}, situations: map[string]bool{}}

	for seed := *firstSeed; seed < *firstSeed+*histories; seed++ {
		history := upgradesim.Generate(seed)

		violation := upgradesim.Run(history, seen.afterEvent)

		if violation != "" {
			shortest := upgradesim.Shrink(history, checkWayOut)
			t.Errorf("%s\nrepeat with -seed %d -histories 1", violation, seed)
			t.Fatalf("shortest history on the charts %v: %v\n%s",
				shortest.Charts, shortest.Events, upgradesim.Run(shortest, checkWayOut))
		}
	}

	reached := slices.Sorted(maps.Keys(seen.states))
	t.Logf("%d histories, %d situations, in %v", *histories, len(seen.situations), reached)
	if *histories >= allHistories {
		for _, state := range requiredStates {
			if !seen.states[state] {
				t.Errorf("no history reaches %s, want at least one", state)
			}
		}
	}
}

// exploration is what the histories have reached so far.
type exploration struct{ states, situations map[string]bool }

// afterEvent records the state once the operator has settled or was killed, and checks each new situation.
func (e exploration) afterEvent(model *upgradesim.Model, event upgradesim.Event) {
	atRest := event.Kind == upgradesim.Settle || event.Kind == upgradesim.Kill
	if !atRest && !*everyState {
		return
	}

	state := model.State()
	e.states[string(state.Step)+"/"+state.Reason] = true

	if situation := model.Situation(); *everyState || !e.situations[situation] {
		e.situations[situation] = true
		checkWayOut(model, event)
	}
}

// checkWayOut follows the advice in the status. The model reports a violation if the instance stays stuck.
func checkWayOut(m *upgradesim.Model, _ upgradesim.Event) {
	m.CheckWayOut(true)  // As a patient user, who removes the causes and waits for the window.
	m.CheckWayOut(false) // As an impatient one, who uses each override on offer.
}

// defaultHistories returns all histories in a full run, and a sample otherwise.
func defaultHistories() uint64 {
	if spec.AllTrials() {
		return allHistories
	}
	return 400
}
