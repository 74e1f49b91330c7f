package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Between two collections the heap may grow by headroom, or by minPercent if that is more. Templates make much garbage beside little
// live data, so Go's default of doubling would collect hundreds of times in a short run.
const headroom, minPercent = 96 << 20, 70

// tuneGC sets that growth after every collection, unless the user has set GOGC.
func tuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(max(minPercent, int(100*headroom/max(float64(live[0].Value.Uint64()), headroom/8))))
	runtime.AddCleanup(new(*int), func(struct{}) { tuneGC() }, struct{}{})
}
