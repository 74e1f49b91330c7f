package gitops

import "testing"

func TestAValidSyncOptionIsNotComparedWithTheOthers(t *testing.T) {
	allocations := func(option string) float64 {
		return testing.AllocsPerRun(3, func() { IgnoredSyncOption(option, false) })
	}
	if valid, misspelled := allocations("CreateNamespace=true"), allocations("CreateNamespce=true"); valid > misspelled/2 {
		t.Errorf("a valid option takes %.0f allocations, and a misspelled one %.0f", valid, misspelled)
	}
}
