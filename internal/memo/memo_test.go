package memo_test

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

func TestALaterRunRepeatsOnlyFailedChecksAndUnrepeatableValues(t *testing.T) {
	store := memoryStore{}

	firstRun := runWithCache(t, store)
	secondRun := runWithCache(t, store)

	if want := []string{"passes", "fails", "steady", "unsteady"}; !slices.Equal(firstRun, want) {
		t.Errorf("the first run computed %q, want %q", firstRun, want)
	}
	if want := []string{"fails", "unsteady"}; !slices.Equal(secondRun, want) {
		t.Errorf("the second run computed %q, want %q", secondRun, want)
	}
}

func TestConcurrentCallersComputeAValueOnce(t *testing.T) {
	const callers = 8
	cache := memo.New(nil, "")

	var started, computations atomic.Int64
	computeUntilAllHaveStarted := func() (string, bool) {
		computations.Add(1)
		for started.Load() < callers {
			runtime.Gosched()
		}
		return "value", true
	}

	var group sync.WaitGroup
	for range callers {
		group.Go(func() {
			started.Add(1)
			got := memo.Value(cache, memo.Sum("key"), computeUntilAllHaveStarted)
			if got != "value" {
				t.Errorf(`Value() = %q, want "value"`, got)
			}
		})
	}
	group.Wait()

	if got := computations.Load(); got != 1 {
		t.Errorf("the value was computed %d times, want once", got)
	}
}

// runWithCache loads a cache, asks it for checks and values, and saves it. It returns the names that missed the cache.
// Only the check "passes" passes, and only the value "steady" is repeatable. Both are asked for twice.
func runWithCache(t *testing.T, store memoryStore) (computed []string) {
	t.Helper()
	cache := memo.New(store, "repository")

	for _, name := range []string{"passes", "fails", "passes"} {
		passes := name == "passes"
		got := cache.Holds(memo.Sum(name), func() bool {
			computed = append(computed, name)
			return passes
		})
		if got != passes {
			t.Errorf("Holds(%q) = %t, want %t", name, got, passes)
		}
	}

	for _, name := range []string{"steady", "unsteady", "steady"} {
		repeatable := name == "steady"
		got := memo.Value(cache, memo.Sum(name), func() (string, bool) {
			computed = append(computed, name)
			return name, repeatable
		})
		if got != name {
			t.Errorf("Value(%q) = %q, want %q", name, got, name)
		}
	}

	cache.Save()
	return computed
}

// memoryStore stands in for the disk that keeps a cache between runs.
type memoryStore map[string][]byte

func (s memoryStore) Put(key, value []byte) { s[string(key)] = value }

func (s memoryStore) Get(key []byte) ([]byte, bool) {
	value, found := s[string(key)]
	return value, found
}
