package spec

import (
	"slices"
	"testing"
)

func TestSuccessiveSamplesCoverEveryInputOnce(t *testing.T) {
	const n = 5
	var inputs []int
	for size := 1; size <= 3*n; size++ {
		inputs = append(inputs, size)
		var covered []int
		for seed := range uint64(min(n, size)) {
			taken := everyNth(inputs, n, 1000+seed)
			if len(taken) == 0 {
				t.Errorf("seed %d takes none of %d inputs", 1000+seed, size)
			}
			covered = append(covered, taken...)
		}
		if slices.Sort(covered); !slices.Equal(covered, inputs) {
			t.Errorf("the samples of %v cover %v", inputs, covered)
		}
	}
}

func TestAllTrialsTakesEveryInput(t *testing.T) {
	t.Setenv("ALL_TRIALS", "1")
	if got := Sample([]int{1, 2, 3}, 2); len(got) != 3 {
		t.Errorf("got %v", got)
	}
}
