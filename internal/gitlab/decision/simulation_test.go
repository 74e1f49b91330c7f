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

// allHistories reach every state that TestNoHistoryBreaksALaw lists.
const allHistories = 10_000

func defaultHistories() uint64 {
	if spec.AllTrials() {
		return allHistories
	}
	return 400
}

func wayOut(m *upgradesim.Model, _ upgradesim.Event) {
	m.CheckWayOut(true)
	m.CheckWayOut(false)
}

func TestNoHistoryBreaksALaw(t *testing.T) {
	situations, reached := map[string]bool{}, map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+*histories; seed++ {
		h := upgradesim.Generate(seed)
		violation := upgradesim.Run(h, func(m *upgradesim.Model, e upgradesim.Event) {
			if e.Kind != upgradesim.Settle && e.Kind != upgradesim.Kill && !*everyState {
				return
			}
			state := m.State()
			reached[string(state.Step)+"/"+state.Reason]++
			if situation := m.Situation(); *everyState || !situations[situation] {
				situations[situation] = true
				wayOut(m, e)
			}
		})
		if violation != "" {
			h = upgradesim.Shrink(h, wayOut)
			t.Fatalf("seed %d: %s\nshortest history on %v: %v\n%s", seed, violation, h.Charts, h.Events, upgradesim.Run(h, wayOut))
		}
	}
	t.Logf("%d histories, %d situations, in %v", *histories, len(situations), slices.Sorted(maps.Keys(reached)))
	for _, state := range []string{
		"Window/WaitingForWindow", "Window/WaitingForApproval", "Preflight/InstanceUnhealthy", "Preflight/PreflightFailed", "Backup/BackupFailed",
		"PreMigrations/MigrationsFailed", "Rollout/Rollout", "Migrations/MigrationsFailed", "Restart/JobFailed", "BatchedMigrations/JobFailed",
		"BatchedMigrations/BatchedMigrationsCheckFailed",
	} {
		if reached[state] == 0 && *histories >= allHistories {
			t.Errorf("no history reaches %s", state)
		}
	}
}
