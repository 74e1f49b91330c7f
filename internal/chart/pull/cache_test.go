package pull

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestWhichChartsAFullCacheKeeps(t *testing.T) {
	const chartSize = 10
	tests := []struct {
		name     string
		cache    *Cache
		wantKept []string
		wantErr  error
	}{
		{
			name:     "evicts the least recently used chart at MaxCharts",
			cache:    &Cache{MaxCharts: 2, MaxBytes: 100},
			wantKept: []string{"a", "c"},
		},
		{
			name:     "evicts the least recently used chart at MaxBytes",
			cache:    &Cache{MaxCharts: 100, MaxBytes: 3*chartSize - 1},
			wantKept: []string{"a", "c"},
		},
		{
			name:     "keeps all charts that fit exactly",
			cache:    &Cache{MaxCharts: 3, MaxBytes: 3 * chartSize},
			wantKept: []string{"a", "b", "c"},
		},
		{
			name:     "refuses the new chart at MaxCharts with KeepOld",
			cache:    &Cache{MaxCharts: 2, MaxBytes: 100, KeepOld: true},
			wantKept: []string{"a", "b"},
			wantErr:  ErrFull,
		},
		{
			name:     "refuses the new chart at MaxBytes with KeepOld",
			cache:    &Cache{MaxCharts: 100, MaxBytes: 3*chartSize - 1, KeepOld: true},
			wantKept: []string{"a", "b"},
			wantErr:  ErrFull,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Chart b counts once although it is added twice, and a is used last.
			tt.cache.Now = tickingClock()
			for _, key := range []string{"a", "b", "b"} {
				must(t, tt.cache.Add(key, &chart.Chart{}, chartSize))
			}
			_, err := tt.cache.Get("a")
			must(t, err)

			err = tt.cache.Add("c", &chart.Chart{}, chartSize)

			if !errors.Is(err, tt.wantErr) {
				t.Errorf("Add() error = %v, want %v", err, tt.wantErr)
			}
			if got := slices.Sorted(maps.Keys(tt.cache.Charts())); !slices.Equal(got, tt.wantKept) {
				t.Errorf("kept charts = %q, want %q", got, tt.wantKept)
			}
		})
	}
}

func TestProcessesThatShareAFolderEvictItsLeastRecentlyUsedChart(t *testing.T) {
	folder, now := t.TempDir(), tickingClock()
	newProcess := func() *Cache {
		return &Cache{Folder: folder, Limits: chart.DefaultLimits(), MaxCharts: 2, MaxBytes: 1 << 20, Now: now}
	}
	put := func(version string) string {
		archive := build.Packed(t, version, "")
		_, err := newProcess().Put(Digest(archive), archive, nil)
		must(t, err)
		return Digest(archive)
	}
	must(t, os.WriteFile(filepath.Join(folder, "notes.txt"), nil, 0o600))

	used, unused := put("1.0.0"), put("2.0.0")
	_, err := newProcess().Get(used)
	must(t, err)
	last := put("3.0.0")

	tests := []struct {
		name    string
		key     string
		wantErr error
	}{
		{name: "the chart that was read", key: used},
		{name: "the newest chart", key: last},
		{name: "the chart that was not read", key: unused, wantErr: chart.ErrNotCached},
		{name: "a key that leaves the folder", key: "../" + used, wantErr: chart.ErrNotCached},
	}
	for _, tt := range tests {
		if _, err := newProcess().Get(tt.key); !errors.Is(err, tt.wantErr) {
			t.Errorf("%s: Get() error = %v, want %v", tt.name, err, tt.wantErr)
		}
	}
	if _, err := os.Stat(filepath.Join(folder, "notes.txt")); err != nil {
		t.Errorf("a file that is not the cache's is gone: %v", err)
	}
}

// The keys of a cache are digests, or versions if the cache is for one named chart.
func TestPutStoresOnlyAnArchiveThatMatchesItsKey(t *testing.T) {
	archive := build.Packed(t, "1.0.0", "") // The chart is named web.
	tests := []struct {
		name      string
		chart     string
		key       string
		wantErr   error
		wantFiles int
	}{
		{name: "its digest", key: Digest(archive), wantFiles: 1},
		{name: "another digest", key: Digest(nil), wantErr: ErrOtherChart},
		{name: "its name and version", chart: "web", key: "1.0.0", wantFiles: 1},
		{name: "another version", chart: "web", key: "2.0.0", wantErr: ErrOtherChart},
		{name: "another name", chart: "db", key: "1.0.0", wantErr: ErrOtherChart},
		{name: "a digest in place of the version", chart: "web", key: Digest(archive), wantErr: ErrOtherChart},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cache := cacheOfOneChart(t.TempDir(), tt.chart)

			_, err := cache.Put(tt.key, archive, nil)

			if !errors.Is(err, tt.wantErr) {
				t.Errorf("Put() error = %v, want %v", err, tt.wantErr)
			}
			files, err := os.ReadDir(cache.Folder)
			must(t, err)
			if len(files) != tt.wantFiles {
				t.Errorf("files = %v, want %d", files, tt.wantFiles)
			}
		})
	}
}

func TestPutNeedsAWritableFolderOnlyToVerifyASignature(t *testing.T) {
	notAFolder := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(notAFolder, nil, 0o600))
	key := newKey(t)
	archive, signature := packed(t, key, "10.5.0", "")

	tests := []struct {
		name       string
		keyring    *Keyring
		wantCached bool
	}{
		{name: "keeps the chart in memory without a keyring", wantCached: true},
		{name: "fails with a keyring", keyring: keyring(t, key)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cache := cacheOfOneChart(notAFolder, PulledChart)
			cache.Keyring = tt.keyring

			_, err := cache.Put("10.5.0", archive, signature)

			if (err == nil) != tt.wantCached {
				t.Errorf("Put() error = %v, want success: %t", err, tt.wantCached)
			}
			if _, cached := cache.Charts()["10.5.0"]; cached != tt.wantCached {
				t.Errorf("cached = %t, want %t", cached, tt.wantCached)
			}
		})
	}
}

// cacheOfOneChart returns a cache with room for one archive.
func cacheOfOneChart(folder, chartName string) *Cache {
	return &Cache{
		Folder:    folder,
		Chart:     chartName,
		Limits:    chart.DefaultLimits(),
		MaxCharts: 1,
		MaxBytes:  1 << 20,
		Now:       tickingClock(),
	}
}

// tickingClock returns a clock that is a second later at each call. It is ahead of the times of new files.
func tickingClock() func() time.Time {
	now := time.Now().Add(time.Hour)
	return func() time.Time {
		now = now.Add(time.Second)
		return now
	}
}
