package spec

import (
	"slices"
	"testing"
)

// A run tries only every nth input, so n runs with successive seeds must try them all.
func TestSamplesWithSuccessiveSeedsCoverEveryInputOnce(t *testing.T) {
	const (
		stride    = 5
		firstSeed = 1000
	)

	var inputs []int // 1, 2, ..., size
	for size := 1; size <= 3*stride; size++ {
		inputs = append(inputs, size)
		runs := min(stride, size) // A short list needs only one run for each input.

		var covered []int
		for run := range runs {
			seed := uint64(firstSeed + run)
			sample := everyNth(inputs, stride, seed)
			if len(sample) == 0 {
				t.Errorf("everyNth(%v, %d, %d) is empty, want at least one input", inputs, stride, seed)
			}
			covered = append(covered, sample...)
		}

		slices.Sort(covered)
		if !slices.Equal(covered, inputs) {
			t.Errorf("%d successive samples cover %v, want %v", runs, covered, inputs)
		}
	}
}

func TestSampleReturnsEveryInputIfAllTrialsIsSet(t *testing.T) {
	t.Setenv("ALL_TRIALS", "1")
	inputs := []int{1, 2, 3}

	if got := Sample(inputs, 2); !slices.Equal(got, inputs) {
		t.Errorf("Sample() = %v, want %v", got, inputs)
	}
}
