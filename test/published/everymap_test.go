//go:build bridge

package published_test

import (
	"flag"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
)

var mapsBelow = flag.String("maps-below", "", "try a wrong key only in the maps whose path starts with this text")

const (
	// keysAtOnce is how many wrong keys one values file has, so that a key that hides another is noticed.
	keysAtOnce = 40
	// firstNumber is the value of the first wrong key. No chart prints a number near it.
	firstNumber = 591000
)

// The test puts an invented key into each map of the chart's defaults. If Helm silently ignores that key,
// portcullis must report it, unless nothing else in the map reaches the render either.
func TestAWrongKeyIsReportedInEveryMap(t *testing.T) {
	bench := newMapBench(t)
	intended := bench.helm.install(bench.valuesWith(nil))

	keys := wrongKeyForEachMap(bench.complete)
	ignored := bench.ignoredByHelm(keys)
	random := rand.New(rand.NewPCG(uint64(*firstSlip), 0))
	random.Shuffle(len(ignored), func(i, j int) { ignored[i], ignored[j] = ignored[j], ignored[i] })

	var reported, missed, inUnusedMap int
	for batch := range slices.Chunk(ignored, keysAtOnce) {
		findings := bench.validate(t, encodeValues(t, bench.valuesWith(batch)))

		for _, key := range batch {
			mapName := strings.Join(key.mapPath, ".")
			switch {
			case slices.ContainsFunc(findings, key.isNamedBy):
				reported++
			case bench.isInUse(key.mapPath, intended):
				missed++
				t.Errorf("got no finding for %s.%s, want one because Helm ignores it", mapName, key.name())
			default:
				inUnusedMap++
				t.Logf("not in use: %s", mapName)
			}
		}
	}

	t.Logf("%d maps, of which %d ignore a wrong key: %d are reported, %d pass, and %d are in a map that is not in use",
		len(keys), len(ignored), reported, missed, inUnusedMap)
	if reported == 0 {
		t.Error("no wrong key was reported")
	}
}

// wrongKey is a key that no chart knows, in one map or list item of the chart's defaults.
type wrongKey struct {
	// mapPath has the index of a list item as a decimal number.
	mapPath []string
	// number is the key's value and the end of its name, by which it is found in a render.
	number int
}

func (k wrongKey) name() string { return "spareSlots" + strconv.Itoa(k.number) }

func (k wrongKey) isNamedBy(found printedFinding) bool {
	return strings.HasSuffix(found.Field, k.name())
}

// wrongKeyForEachMap returns a different key for each map that -maps-below selects.
func wrongKeyForEachMap(tree map[string]any) []wrongKey {
	var keys []wrongKey
	for i, path := range mapPaths(tree, nil) {
		if strings.HasPrefix(strings.Join(path, "."), *mapsBelow) {
			keys = append(keys, wrongKey{mapPath: path, number: firstNumber + i})
		}
	}
	return keys
}

// mapPaths returns the paths of all maps with entries, without the subcharts' copies of the globals.
func mapPaths(value any, path []string) [][]string {
	var paths [][]string
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			paths = append(paths, mapPaths(item, append(slices.Clip(path), strconv.Itoa(i)))...)
		}
	case map[string]any:
		if len(v) > 0 {
			paths = append(paths, path)
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if key != "global" || len(path) == 0 {
				paths = append(paths, mapPaths(v[key], append(slices.Clip(path), key))...)
			}
		}
	}
	return paths
}

// mapBench edits correct values at the places that the chart's defaults have.
type mapBench struct {
	chartBench
	correct map[string]any
	// complete are the correct values over the defaults of all enabled charts.
	complete map[string]any
}

// newMapBench reads the correct values and the chart's defaults.
func newMapBench(t *testing.T) mapBench {
	t.Helper()
	bench := mapBench{chartBench: newChartBench(t), correct: decodeValues(t, correctValues(t))}
	bench.complete = coalesce(t, bench.helm, bench.correct, bench.correct)
	return bench
}

// valuesWith returns a copy of the correct values with some wrong keys.
func (b mapBench) valuesWith(keys []wrongKey) map[string]any {
	tree := runtime.DeepCopyJSON(b.correct)
	for _, key := range keys {
		written, _ := b.mapAt(tree, key.mapPath)
		written[key.name()] = float64(key.number)
	}
	return tree
}

// ignoredByHelm returns the keys that Helm accepts, and of which its render has no trace.
// If the render fails, it bisects the keys to leave out those that Helm refuses.
func (b mapBench) ignoredByHelm(keys []wrongKey) []wrongKey {
	files, err := b.helm.render(b.valuesWith(keys))
	if err != nil && len(keys) == 1 {
		return nil
	}
	if err != nil {
		half := len(keys) / 2
		return append(b.ignoredByHelm(keys[:half]), b.ignoredByHelm(keys[half:])...)
	}

	output := strings.Join(slices.Collect(maps.Values(files)), "\n")
	return slices.DeleteFunc(slices.Clone(keys), func(key wrongKey) bool {
		return strings.Contains(output, strconv.Itoa(key.number))
	})
}

// isInUse reports whether the numbers and strings of a map reach the render. The manual names the other maps as a
// limit: those of a feature that is off, and those that hold only switches.
func (b mapBench) isInUse(path []string, intended judgement) bool {
	tree := b.valuesWith(nil)
	written, complete := b.mapAt(tree, path)
	maps.Copy(written, changedScalars(complete))
	return b.helm.install(tree) != intended
}

// changedScalars returns a different value for each number and string in a map.
func changedScalars(table map[string]any) map[string]any {
	changed := map[string]any{}
	for key, value := range table {
		switch v := value.(type) {
		case float64:
			changed[key] = v + 1
		case string:
			changed[key] = v + "1"
		case map[string]any:
			changed[key] = changedScalars(v)
		}
	}
	return changed
}

// mapAt returns the map at a path of a tree, and the same map of the complete values.
// On the way it adds missing maps to the tree, and copies missing lists, because Helm does not merge lists.
func (b mapBench) mapAt(tree map[string]any, path []string) (written, complete map[string]any) {
	var inTree, inComplete any = tree, b.complete
	for _, key := range path {
		if items, isList := inTree.([]any); isList {
			index, _ := strconv.Atoi(key) // mapPaths wrote the number.
			inTree, inComplete = items[index], inComplete.([]any)[index]
			continue
		}

		parent := inTree.(map[string]any)
		inComplete = inComplete.(map[string]any)[key]
		if _, isList := inComplete.([]any); isList && parent[key] == nil {
			parent[key] = runtime.DeepCopyJSONValue(inComplete)
		} else if parent[key] == nil {
			parent[key] = map[string]any{}
		}
		inTree = parent[key]
	}
	return inTree.(map[string]any), inComplete.(map[string]any)
}
