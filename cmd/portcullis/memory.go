package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// The heap may triple between two collections, within these bounds of growth. Templates make much garbage beside little live data, so
// Go's default of doubling would collect hundreds of times in a short run. A large heap grows by minPercent.
const (
	minGrowth, maxGrowth = 96 << 20, 224 << 20
	minPercent           = 70
)

// tuneGC sets that growth after every collection, unless the user has set GOGC.
func tuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	size := max(float64(live[0].Value.Uint64()), minGrowth/8)
	debug.SetGCPercent(max(minPercent, int(100*min(max(2*size, minGrowth), maxGrowth)/size)))
	runtime.AddCleanup(new(*int), func(struct{}) { tuneGC() }, struct{}{})
}
