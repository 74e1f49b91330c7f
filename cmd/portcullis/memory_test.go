package main

import (
	"testing"
)

// All sizes are in MiB.
func TestOnlyALongRunUsesMoreMemoryToSaveGarbageCollections(t *testing.T) {
	tests := []struct {
		name           string
		liveHeap       float64
		totalAllocated float64
		maxPeak        float64
		maxCollections int
	}{
		{
			name:           "a short run at most doubles its heap",
			liveHeap:       100,
			totalAllocated: 1000,
			maxPeak:        200,
			maxCollections: 11,
		},
		{
			name:           "a long run may triple a small heap",
			liveHeap:       100,
			totalAllocated: 8000,
			maxPeak:        300,
			maxCollections: 54,
		},
		{
			name:           "a long run does not double a large heap",
			liveHeap:       300,
			totalAllocated: 8000,
			maxPeak:        510,
			maxCollections: 39,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			peak, collections := simulateCollector(tt.liveHeap, tt.totalAllocated)

			if peak > tt.maxPeak {
				t.Errorf("peak = %.0f MiB, want at most %.0f", peak, tt.maxPeak)
			}
			if collections > tt.maxCollections {
				t.Errorf("collections = %d, want at most %d", collections, tt.maxCollections)
			}
		})
	}
}

// simulateCollector models the check of a repository with a constant live heap. GOGC is set anew after each collection.
func simulateCollector(liveHeap, totalAllocated float64) (peak float64, collections int) {
	const mib = 1 << 20

	for allocated := 0.0; allocated < totalAllocated; collections++ {
		gogc := growthPercent(liveHeap*mib, repositoryHeadroom(allocated*mib))
		garbage := liveHeap * float64(gogc) / 100
		allocated += garbage
		peak = max(peak, liveHeap+garbage)
	}

	return peak, collections
}
