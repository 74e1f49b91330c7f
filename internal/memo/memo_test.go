package memo_test

import (
	"errors"
	"math"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

func TestATreeSurvivesItsEncodingAndNoPartOfItDecodes(t *testing.T) {
	tree := map[string]any{
		"": nil, "yes": true, "no": false, "whole": float64(3), "text": strings.Repeat("\xff", 300),
		"list": []any{int64(math.MinInt64), int64(-1), int64(200), math.Inf(1), []any{}, map[string]any{}},
	}
	text := string(memo.Encode(tree))
	if got, err := memo.Decode(text); err != nil || !reflect.DeepEqual(got, tree) {
		t.Fatalf("got %v, %v", got, err)
	}
	for length := range len(text) {
		if got, err := memo.Decode(text[:length]); !errors.Is(err, memo.ErrEncoding) {
			t.Fatalf("%d bytes decode to %v", length, got)
		}
	}
	if _, err := memo.Decode(string(memo.Encode([]any{struct{ A int }{1}}))); err == nil {
		t.Error("a struct decodes")
	}
}

func TestDifferentInputsHaveDifferentDigests(t *testing.T) {
	seen := map[memo.Digest][]any{}
	for _, inputs := range [][]any{
		{"ab", "c"}, {"a", "bc"}, {"abc"}, {[]any{"ab", "c"}}, {map[string]any{"ab": "c"}}, {int64(1)}, {1.0}, {"1"}, {nil}, {}, {""}, {false},
		{struct{ A float64 }{math.NaN()}}, {struct{ A float64 }{math.Inf(1)}},
	} {
		if other, found := seen[memo.Sum(inputs...)]; found {
			t.Errorf("%#v and %#v have one digest", inputs, other)
		}
		seen[memo.Sum(inputs...)] = inputs
	}
}

type store map[string][]byte

func (s store) Put(key, value []byte) { s[string(key)] = value }

func (s store) Get(key []byte) ([]byte, bool) {
	value, found := s[string(key)]
	return value, found
}

func TestALaterRunRepeatsOnlyWhatFailedOrMayDiffer(t *testing.T) {
	disk := store{}
	for run, want := range []string{"passes fails steady unsteady", "fails unsteady"} {
		cache := memo.New(disk, "repository")
		var called []string
		for _, name := range []string{"passes", "fails", "passes"} {
			if cache.Holds(memo.Sum(name), func() bool { called = append(called, name); return name == "passes" }) != (name == "passes") {
				t.Errorf("run %d: wrong answer for %s", run, name)
			}
		}
		for _, name := range []string{"steady", "unsteady", "steady"} {
			if got := memo.Value(cache, memo.Sum(name), func() (string, bool) { called = append(called, name); return name, name == "steady" }); got != name {
				t.Errorf("run %d: got %q for %s", run, got, name)
			}
		}
		cache.Save()
		if got := strings.Join(called, " "); got != want {
			t.Errorf("run %d computes %q, want %q", run, got, want)
		}
	}
}

func TestConcurrentCallersComputeAValueOnce(t *testing.T) {
	const callers = 8
	cache := memo.New(nil, "")
	var started, computed atomic.Int64
	var group sync.WaitGroup
	for range callers {
		group.Go(func() {
			started.Add(1)
			got := memo.Value(cache, memo.Sum("key"), func() (string, bool) {
				for computed.Add(1); started.Load() < callers; {
					runtime.Gosched()
				}
				return "value", true
			})
			if got != "value" {
				t.Errorf("got %q", got)
			}
		})
	}
	if group.Wait(); computed.Load() != 1 {
		t.Errorf("the value is computed %d times", computed.Load())
	}
}
