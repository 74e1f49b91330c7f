//go:build bridge

package published_test

import (
	"flag"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

var mapsBelow = flag.String("maps-below", "", "try a wrong key only in the maps whose path starts with this text")

const (
	// keysAtOnce is how many wrong keys one values file has, so that a key that hides another is noticed.
	keysAtOnce = 40
	// firstNumber is the value of the first wrong key. No chart prints a number near it.
	firstNumber = 591000
)

// wrongKey is a key that no chart knows, in one map or list item of the chart's defaults.
type wrongKey struct {
	// mapPath has the index of a list item as a decimal number.
	mapPath []string
	number  int
}

func (k wrongKey) name() string { return "spareSlots" + strconv.Itoa(k.number) }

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
	slipBench
	correct map[string]any
	// complete are the correct values over the defaults of all enabled charts.
	complete map[string]any
}

func newMapBench(t *testing.T) mapBench {
	t.Helper()
	b := mapBench{slipBench: newSlipBench(t)}
	if err := yaml.Unmarshal(correctValues(t), &b.correct); err != nil {
		t.Fatal(err)
	}
	chart, err := loader.LoadFiles(b.helm.files)
	if err != nil {
		t.Fatal(err)
	}
	if err := chartutil.ProcessDependenciesWithMerge(chart, b.correct); err != nil {
		t.Fatal(err)
	}
	if b.complete, err = chartutil.CoalesceValues(chart, b.correct); err != nil {
		t.Fatal(err)
	}
	return b
}

// open returns the map at a path of the values, and its complete form. It adds the maps and copies the lists on the way.
func (b mapBench) open(tree map[string]any, path []string) (written, complete map[string]any) {
	var here, there any = tree, b.complete
	for _, key := range path {
		if items, isList := here.([]any); isList {
			index, _ := strconv.Atoi(key) // mapPaths wrote the number.
			here, there = items[index], there.([]any)[index]
			continue
		}

		parent := here.(map[string]any)
		there = there.(map[string]any)[key]
		if _, isList := there.([]any); isList && parent[key] == nil {
			parent[key] = runtime.DeepCopyJSONValue(there)
		} else if parent[key] == nil {
			parent[key] = map[string]any{}
		}
		here = parent[key]
	}
	return here.(map[string]any), there.(map[string]any)
}

func (b mapBench) with(keys []wrongKey) map[string]any {
	tree := runtime.DeepCopyJSON(b.correct)
	for _, key := range keys {
		written, _ := b.open(tree, key.mapPath)
		written[key.name()] = float64(key.number)
	}
	return tree
}

// lostKeys returns the keys that Helm accepts, and of which its render has no trace.
func (b mapBench) lostKeys(keys []wrongKey) []wrongKey {
	files, err := b.helm.render(b.with(keys))
	if err != nil && len(keys) == 1 {
		return nil
	}
	if err != nil {
		half := len(keys) / 2
		return append(b.lostKeys(keys[:half]), b.lostKeys(keys[half:])...)
	}

	output := strings.Join(slices.Collect(maps.Values(files)), "\n")
	return slices.DeleteFunc(slices.Clone(keys), func(key wrongKey) bool { return strings.Contains(output, strconv.Itoa(key.number)) })
}

// isInUse reports whether the numbers and texts of a map reach the render. The manual names the other maps as a limit:
// those of a feature that is off, and those that hold only switches.
func (b mapBench) isInUse(path []string, intended judgement) bool {
	tree := b.with(nil)
	written, complete := b.open(tree, path)
	maps.Copy(written, changedScalars(complete))
	return b.helm.install(tree) != intended
}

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

// Law G14, for a key that the chart does not read. The judge is Helm's render.
func TestAWrongKeyIsReportedInEveryMap(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	b := newMapBench(t)
	intended := b.helm.install(b.with(nil))

	var keys []wrongKey
	for i, path := range mapPaths(b.complete, nil) {
		if strings.HasPrefix(strings.Join(path, "."), *mapsBelow) {
			keys = append(keys, wrongKey{mapPath: path, number: firstNumber + i})
		}
	}
	lost := b.lostKeys(keys)
	random := rand.New(rand.NewPCG(uint64(*firstSlip), 0))
	random.Shuffle(len(lost), func(i, j int) { lost[i], lost[j] = lost[j], lost[i] })

	var found, unused, missed int
	for batch := range slices.Chunk(lost, keysAtOnce) {
		text, err := yaml.Marshal(b.with(batch))
		if err != nil {
			t.Fatal(err)
		}
		findings := b.validate(text)

		for _, key := range batch {
			switch {
			case slices.ContainsFunc(findings, func(f reported) bool { return strings.HasSuffix(f.Field, key.name()) }):
				found++
			case b.isInUse(key.mapPath, intended):
				missed++
				t.Errorf("a wrong key passes in %s", strings.Join(key.mapPath, "."))
			default:
				unused++
				t.Logf("not in use: %s", strings.Join(key.mapPath, "."))
			}
		}
	}

	t.Logf("%d maps, of which %d lose a wrong key: %d are reported, %d pass, and %d are in a map that is not in use",
		len(keys), len(lost), found, missed, unused)
	if found == 0 {
		t.Error("no wrong key was reported")
	}
}
