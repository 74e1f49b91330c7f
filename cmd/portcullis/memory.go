package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Between two collections the heap may grow by a headroom, or by minPercent if that is more.
// Templates and Kustomize make much garbage beside little live data, so Go's default of doubling
// would collect hundreds of times in a short run.
const (
	minHeadroom, maxHeadroom = 96 << 20, 192 << 20
	minPercent               = 70
	// headroomShare is the part of all that a run has allocated which becomes its headroom, so that
	// a short run stays small.
	headroomShare = 16
)

// tuneGC sets that growth after every collection, unless the user has set GOGC.
func tuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(heap)
	allocated := float64(heap[1].Value.Uint64())
	if len(os.Args) > 1 &&
		os.Args[1] == "helm" { // One release keeps little alive, so it can have the largest headroom at once.
		allocated = maxHeadroom * headroomShare
	}
	debug.SetGCPercent(growthPercent(float64(heap[0].Value.Uint64()), allocated))
	runtime.AddCleanup(new(*int), func(struct{}) { tuneGC() }, struct{}{})
}

func growthPercent(live, allocated float64) int {
	headroom := min(max(allocated/headroomShare, minHeadroom), maxHeadroom)
	return max(minPercent, int(100*headroom/max(live, headroom/8)))
}
