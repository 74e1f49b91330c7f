package spec

import (
	"os"

	"github.com/onsi/ginkgo/v2"
)

// AllTrials reports whether ALL_TRIALS is set, which asks for every trial of a long series.
func AllTrials() bool { return os.Getenv("ALL_TRIALS") != "" }

// Sample returns every nth input, or all of them if ALL_TRIALS is set. Ginkgo's seed chooses the first one, so
// successive runs try different inputs and -ginkgo.seed repeats a run.
func Sample[T any](inputs []T, n int) []T {
	if AllTrials() {
		return inputs
	}
	return everyNth(inputs, n, uint64(ginkgo.GinkgoRandomSeed()))
}

// everyNth takes at least one input, if there is any.
func everyNth[T any](inputs []T, n int, seed uint64) []T {
	if len(inputs) == 0 {
		return nil
	}

	first := int(seed % uint64(min(n, len(inputs))))
	var taken []T
	for i := first; i < len(inputs); i += n {
		taken = append(taken, inputs[i])
	}
	return taken
}
