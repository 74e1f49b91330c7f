package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// The headroom is the number of bytes by which the heap may grow between two garbage collections.
const (
	minHeadroom = 96 << 20
	maxHeadroom = 192 << 20
	// headroomDivisor makes the headroom a fraction of all bytes allocated so far, so that a short run stays small.
	headroomDivisor = 16

	// minGCPercent lets a large heap grow in proportion to its size, even if that exceeds the headroom.
	minGCPercent = 70
	// maxGrowthFactor limits the growth of a nearly empty heap to this multiple of its size.
	maxGrowthFactor = 8
)

// tuneGC adjusts the garbage collector's target now and after every collection, unless the user has set GOGC.
//
// Helm templates and Kustomize produce much garbage but little live data. Go's default collects whenever the heap has
// doubled, which would be hundreds of times in a short run.
func tuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}

	liveBytes, allocatedBytes := readHeapMetrics()

	// "portcullis helm" checks one release and keeps little data alive, so it gets the largest headroom at once.
	isHelmCommand := len(os.Args) > 1 && os.Args[1] == "helm"
	if isHelmCommand {
		allocatedBytes = maxHeadroom * headroomDivisor
	}
	debug.SetGCPercent(growthPercent(liveBytes, allocatedBytes))

	// Nothing references the sentinel, so the next collection frees it and runs tuneGC again.
	sentinel := new(*int)
	runtime.AddCleanup(sentinel, func(struct{}) { tuneGC() }, struct{}{})
}

// readHeapMetrics returns the size of the live heap and the total of all allocations since the program started.
func readHeapMetrics() (liveBytes, allocatedBytes float64) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(samples)
	return float64(samples[0].Value.Uint64()), float64(samples[1].Value.Uint64())
}

// growthPercent returns the GOGC value that lets the live heap grow by the headroom.
// With 100 MiB of live data, it rises from 96 at the start of a run to 192 in a long run.
func growthPercent(liveBytes, allocatedBytes float64) int {
	headroom := allocatedBytes / headroomDivisor
	headroom = min(max(headroom, minHeadroom), maxHeadroom)

	heapSize := max(liveBytes, headroom/maxGrowthFactor)
	return max(minGCPercent, int(100*headroom/heapSize))
}
