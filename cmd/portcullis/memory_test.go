package main

import "testing"

func TestOnlyALongRunTradesMemoryForCollections(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		live, total, peak float64
		collections       int
	}{
		{live: 100, total: 1000, peak: 200, collections: 11},
		{live: 100, total: 8000, peak: 300, collections: 54},
		{live: 300, total: 8000, peak: 510, collections: 39},
	} {
		collections, peak := 0, 0.0
		for allocated := 0.0; allocated < c.total; collections++ {
			growth := c.live * float64(growthPercent(c.live*mib, repositoryHeadroom(allocated*mib))) / 100
			allocated, peak = allocated+growth, max(peak, c.live+growth)
		}
		if collections > c.collections || peak > c.peak {
			t.Errorf("%+v: %d collections, and a peak of %.0f MiB", c, collections, peak)
		}
	}
}
