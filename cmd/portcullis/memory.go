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

	// shortHelmRun is what "portcullis helm" allocates for one render of a chart as large as GitLab's.
	shortHelmRun = 256 << 20
	// shortHelmHeadroom keeps such a run near Helm's own memory. Collecting costs about as much as new pages would.
	shortHelmHeadroom = 56 << 20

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

	headroom := repositoryHeadroom(allocatedBytes)
	isHelmCommand := len(os.Args) > 1 && os.Args[1] == "helm"
	if isHelmCommand {
		headroom = helmHeadroom(allocatedBytes)
	}
	debug.SetGCPercent(growthPercent(liveBytes, headroom))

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

// repositoryHeadroom rises slowly, because the check of a repository keeps much data alive.
func repositoryHeadroom(allocatedBytes float64) float64 {
	headroom := allocatedBytes / headroomDivisor
	return min(max(headroom, minHeadroom), maxHeadroom)
}

// helmHeadroom rises in one step, because the check of one release keeps little data alive, however long it takes.
func helmHeadroom(allocatedBytes float64) float64 {
	if allocatedBytes < shortHelmRun {
		return shortHelmHeadroom
	}
	return maxHeadroom
}

// growthPercent returns the GOGC value that lets the live heap grow by the headroom.
func growthPercent(liveBytes, headroom float64) int {
	heapSize := max(liveBytes, headroom/maxGrowthFactor)
	return max(minGCPercent, int(100*headroom/heapSize))
}
