package pull

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// ticking returns a clock that is a second later at each call. It is ahead of the times of new files.
func ticking() func() time.Time {
	now := time.Now().Add(time.Hour)
	return func() time.Time { now = now.Add(time.Second); return now }
}

func TestWhichChartsAFullCacheKeeps(t *testing.T) {
	for name, c := range map[string]struct {
		cache *Cache
		want  []string
		err   error
	}{
		"by number":              {&Cache{MaxCharts: 2, MaxBytes: 100}, []string{"a", "c"}, nil},
		"by size":                {&Cache{MaxCharts: 100, MaxBytes: 29}, []string{"a", "c"}, nil},
		"with room":              {&Cache{MaxCharts: 3, MaxBytes: 30}, []string{"a", "b", "c"}, nil},
		"the old ones by number": {&Cache{MaxCharts: 2, MaxBytes: 100, KeepOld: true}, []string{"a", "b"}, ErrFull},
		"the old ones by size":   {&Cache{MaxCharts: 100, MaxBytes: 29, KeepOld: true}, []string{"a", "b"}, ErrFull},
	} {
		t.Run(name, func(t *testing.T) {
			c.cache.Now = ticking()
			for _, key := range []string{"a", "b", "b"} {
				must(t, c.cache.Add(key, &chart.Chart{}, 10))
			}
			_, err := c.cache.Get("a")
			must(t, err)
			if err := c.cache.Add("c", &chart.Chart{}, 10); !errors.Is(err, c.err) {
				t.Errorf("got %v, want %v", err, c.err)
			}
			if diff := cmp.Diff(c.want, slices.Sorted(maps.Keys(c.cache.Charts()))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestTheBoundsAndUsesOfAFolderSpanProcesses(t *testing.T) {
	folder, now := t.TempDir(), ticking()
	process := func() *Cache {
		return &Cache{Folder: folder, Limits: chart.DefaultLimits(), MaxCharts: 2, MaxBytes: 1 << 20, Now: now}
	}
	put := func(version string) string {
		archive := build.Packed(t, version, "")
		_, err := process().Put(Digest(archive), archive, nil)
		must(t, err)
		return Digest(archive)
	}
	must(t, os.WriteFile(filepath.Join(folder, "notes.txt"), nil, 0o600))
	used, unused := put("1.0.0"), put("2.0.0")
	_, err := process().Get(used)
	must(t, err)
	last := put("3.0.0")
	for key, want := range map[string]error{used: nil, last: nil, unused: chart.ErrNotCached, "../" + used: chart.ErrNotCached} {
		if _, err := process().Get(key); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", key, err, want)
		}
	}
	if _, err := os.Stat(filepath.Join(folder, "notes.txt")); err != nil {
		t.Errorf("a file that is not the cache's is gone: %v", err)
	}
}

func TestAnArchiveMustBeWhatItsKeySays(t *testing.T) {
	archive := build.Packed(t, "1.0.0", "")
	for _, c := range []struct {
		chart, key string
		want       error
	}{
		{"", Digest(archive), nil}, {"", Digest(nil), ErrOtherChart},
		{"web", "1.0.0", nil}, {"web", "2.0.0", ErrOtherChart}, {"db", "1.0.0", ErrOtherChart}, {"web", Digest(archive), ErrOtherChart},
	} {
		cache := &Cache{Folder: t.TempDir(), Chart: c.chart, Limits: chart.DefaultLimits(), MaxCharts: 1, MaxBytes: 1 << 20, Now: ticking()}
		_, err := cache.Put(c.key, archive, nil)
		left, _ := os.ReadDir(cache.Folder)
		if !errors.Is(err, c.want) || (len(left) == 1) != (c.want == nil) {
			t.Errorf("chart %q, key %s: got %v and the files %v, want %v", c.chart, c.key, err, left, c.want)
		}
	}
}

func TestAFolderThatCannotBeWrittenOnlyStopsVerification(t *testing.T) {
	file, key := filepath.Join(t.TempDir(), "file"), newKey(t)
	must(t, os.WriteFile(file, nil, 0o600))
	archive, signature := packed(t, key, "10.5.0", "")
	for _, keys := range []*Keyring{nil, keyring(t, key)} {
		cache := &Cache{Folder: file, Chart: PulledChart, Keyring: keys, Limits: chart.DefaultLimits(), MaxCharts: 1, MaxBytes: 1 << 20, Now: ticking()}
		_, err := cache.Put("10.5.0", archive, signature)
		if _, held := cache.Charts()["10.5.0"]; (err == nil) != (keys == nil) || held != (keys == nil) {
			t.Errorf("with keyring %v: held %t, error %v", keys, held, err)
		}
	}
}
