//go:build bridge

package cases_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

var stateMixCount = flag.Int("state-mixes", 6, "how many random mixes of harmful states to try")

// An instance runs with some harmful states, and gets a patch with an unrelated edit. That change is admitted, and the
// old states excuse no further state that it adds.
func TestInstallersTellANewHarmfulStateFromOldOnes(t *testing.T) {
	const runningChart, nextChart = "10.2.1", "10.2.4"
	folder := harmChartFolder(t)

	for seed := range *stateMixCount {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		states := drawIndependentStates(random, runningChart)
		added, others := states[0], states[1:]
		way := drawOne(random, waysOrAll(added.ways))

		running := []string{}
		for _, state := range others {
			running = append(running, state.before)
			if random.IntN(2) == 0 {
				running = append(running, state.edit)
			}
		}

		t.Run(fmt.Sprintf("seed %d/%s/%s", seed, added.name, way), func(t *testing.T) {
			t.Parallel()

			added.storageSecret = imagesInMyBucket
			edited := append(slices.Clone(running), unrelatedEdit)
			change := gitLabChange{
				charts: folder,
				before: added.revision(t, runningChart, running...),
				after:  added.revision(t, nextChart, edited...),
			}
			if got := change.refusal(t, way); got != "" {
				t.Errorf("errors for the patch = %q, want none", got)
			}

			change.after = added.revision(t, nextChart, append(edited, added.edit)...)
			added.requireRefusal(t, change.refusal(t, way))
		})
	}
}

// drawIndependentStates returns states of a chart in random order. No two of them concern the same settings.
func drawIndependentStates(random *rand.Rand, chartVersion string) []harm {
	var states []harm
	for _, i := range random.Perm(len(harmfulStates)) {
		state := harmfulStates[i]
		sharesSettings := slices.ContainsFunc(states, func(other harm) bool { return other.before == state.before })
		if state.to == chartVersion && !state.publishedOnly && !sharesSettings {
			states = append(states, state)
		}
	}
	return states
}

func drawOne(random *rand.Rand, choices []string) string { return choices[random.IntN(len(choices))] }
