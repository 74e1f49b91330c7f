package gitops

import "testing"

// The search for a similar option is costly. Allocations show whether it ran, without a clock.
func TestValidSyncOptionSkipsTheSearchForASimilarOne(t *testing.T) {
	allocations := func(option string) float64 {
		return testing.AllocsPerRun(3, func() { IgnoredSyncOption(option, false) })
	}

	valid := allocations("CreateNamespace=true")
	misspelled := allocations("CreateNamespce=true")

	if valid > misspelled/2 {
		t.Errorf("a valid option takes %.0f allocations, want at most half of a typo's %.0f", valid, misspelled)
	}
}
