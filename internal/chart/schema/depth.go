package schema

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxPlaces is how many equally likely places are named. More would be a guess.
const maxPlaces = 3

// rightPlaces returns where the chart knows a key at another depth. The nearest places win.
func (s *unknownFinder) rightPlaces(path values.Path) []values.Path {
	value, _ := s.effective.Lookup(path)
	at := path[:len(path)-1]
	if _, known := values.Lookup(s.known.defaults, at); !known && len(at) > 1 {
		return nil // An item of a list, or an entry of a map with names of the user's choice.
	}

	for _, places := range s.candidates(path, isMap(value)) {
		places = slices.DeleteFunc(places, func(place values.Path) bool {
			return slices.Equal(place, path) || !s.takes(place, value)
		})
		if len(places) > 0 {
			return s.likeliest(places)
		}
	}

	return nil
}

// isSetAt reports whether the value of a key is already that of some places, as their default or
// because it is written there too.
func (s *unknownFinder) isSetAt(path values.Path, places []values.Path) bool {
	value, _ := s.effective.Lookup(path)
	return len(places) > 0 && !values.Any(value, nil, func(below values.Path, wanted any) bool {
		table, _ := wanted.(map[string]any)
		return len(table) == 0 && slices.ContainsFunc(places, func(place values.Path) bool {
			actual, isWritten := s.effective.Lookup(slices.Concat(place, below))
			if !isWritten {
				actual, _ = values.Lookup(s.known.defaults, slices.Concat(place, below))
			}
			return !reflect.DeepEqual(actual, wanted)
		})
	})
}

// candidates returns groups of places where a key may belong, the likeliest group first.
func (s *unknownFinder) candidates(path values.Path, isTable bool) [][]values.Path {
	at := path[:len(path)-1]
	key := path[len(path)-1]
	var groups [][]values.Path
	if isTable {
		groups = append(groups, s.inSubchart(path, len(at)))
	}
	if len(at) == 1 && s.hasSubcharts(at) {
		groups = append(groups, s.inGlobals(path, isTable, 0))
	}

	switch key {
	case "enabled", "name":
	case "port": // Any other map with a port describes another server.
		groups = append(groups, []values.Path{join(at, "service", key)})
	default:
		groups = append(groups, withKeys(s.below(at, 1), key))
	}

	// A short word, such as host, stands in many places by chance.
	if isTable || key != strings.ToLower(key) || strings.Contains(key, "_") {
		groups = append(groups, s.above(path, 1), withKeys(s.below(at, 2), key), s.above(path, 2))
	}

	for i := range slices.Backward(at) {
		groups = append(groups, s.inSubchart(path, i))
	}

	return append(groups, s.inGlobals(path, isTable, 0), s.inGlobals(path, isTable, 1), s.movedTo(path))
}

// movedTo returns the one section at the top of a chart that declares a key and is named after its
// first word, as backupStore is after backupTarget. In any other section the key configures
// something else, and so does a class of storage or a key of a component.
func (s *unknownFinder) movedTo(path values.Path) []values.Path {
	at := path[:len(path)-1]
	key := path[len(path)-1]
	subject := key[:max(0, strings.IndexFunc(key, unicode.IsUpper))]
	isDistinctive := len(subject) > len("tls") && subject != "storage"
	if !isDistinctive || len(at) == 0 || s.isComponent(at) || !s.isChart(at[:len(at)-1]) {
		return nil
	}

	sections := slices.DeleteFunc(s.below(at[:len(at)-1], 1), func(section values.Path) bool {
		_, declared := values.Lookup(s.known.defaults, join(section, key))
		_, written := s.effective.Lookup(join(section, key))
		return !declared || written || !strings.Contains(strings.ToLower(section[len(section)-1]), subject)
	})
	if len(sections) != 1 || s.isComponent(sections[0]) {
		return nil
	}

	return withKeys(sections, key)
}

// isComponent reports whether a path leads to a chart, or to the settings of some pods.
func (s *unknownFinder) isComponent(at values.Path) bool {
	table, _ := values.At(s.known.defaults, at...).(map[string]any)
	return s.isChart(at) || table["image"] != nil || table["resources"] != nil
}

func withKeys(places []values.Path, keys ...string) []values.Path {
	for i, place := range places {
		places[i] = slices.Concat(place, keys)
	}
	return places
}

// below returns the maps of the defaults that lie some levels below a path. Those of metrics repeat
// the keys of their component.
func (s *unknownFinder) below(at values.Path, levels int) []values.Path {
	if levels == 0 {
		return []values.Path{at}
	}
	var out []values.Path
	table, _ := values.At(s.known.defaults, at...).(map[string]any)
	for _, key := range sortedKeys(table) {
		copyOfGlobals := key == chartutil.GlobalKey && len(at) > 0
		if isMap(table[key]) && key != "metrics" && !freeFormKey(key) && !copyOfGlobals {
			out = append(out, s.below(join(at, key), levels-1)...)
		}
	}
	return out
}

// above returns the place of a key some levels further up. It does not leave a component, and moves
// a setting of pods only out of their workload: elsewhere the key would configure other pods.
func (s *unknownFinder) above(path values.Path, levels int) []values.Path {
	at := path[:len(path)-1]
	key := path[len(path)-1]
	ofPods := slices.Contains([]string{"resources", "image", "affinity", "tolerations", "securityContext"}, key) ||
		freeFormKey(key)
	for ; levels > 0; levels-- {
		if s.isComponent(at) || (ofPods && !isWorkload(at[len(at)-1])) {
			return nil
		}
		at = at[:len(at)-1]
	}
	return withKeys([]values.Path{at}, key)
}

func isWorkload(key string) bool {
	return slices.Contains([]string{"deployment", "statefulset", "daemonset"}, strings.ToLower(key))
}

// inSubchart returns the places of a path whose key at an index names a subchart that stands elsewhere.
func (s *unknownFinder) inSubchart(path values.Path, index int) []values.Path {
	var out []values.Path
	for _, parent := range slices.Concat(s.below(nil, 0), s.below(nil, 1)) {
		if s.isChart(join(parent, path[index])) {
			out = append(out, slices.Concat(parent, path[index:]))
		}
	}
	return out
}

// inGlobals returns the places of a path some levels below global. A key of a component, such as
// its ingress, has none: as a global it would reach all others.
func (s *unknownFinder) inGlobals(path values.Path, isTable bool, levels int) []values.Path {
	var out []values.Path
	for i := range min(len(path), 2) {
		namesMap := isTable || i < len(path)-1
		outsideComponents := (i == 0 && !s.isChart(path[:1])) || (i == 1 && s.hasSubcharts(path[:1]))
		if namesMap && outsideComponents {
			out = append(out, withKeys(s.below(values.Path{chartutil.GlobalKey}, levels), path[i:]...)...)
		}
	}
	return out
}

func (s *unknownFinder) isChart(at values.Path) bool {
	_, found := s.plan.find(at)
	return found
}

// hasSubcharts reports whether a path leads to a chart that only groups others.
func (s *unknownFinder) hasSubcharts(at values.Path) bool {
	table, _ := values.At(s.known.defaults, at...).(map[string]any)
	return table["image"] == nil && slices.ContainsFunc(s.below(at, 1), s.isChart)
}

// takes reports whether the chart knows a place, and a value has the shape that it expects there. A
// map needs a default: templates also ask for maps that were removed, to refuse them.
func (s *unknownFinder) takes(place values.Path, value any) bool {
	fallback, declared := values.Lookup(s.known.defaults, place)
	if !declared && (isMap(value) || !slices.Contains(s.plan.reads().Keys(place[:len(place)-1]), place[len(place)-1])) {
		return false
	}

	table, isTable := value.(map[string]any)
	if !isTable {
		bothScalars := values.IsScalar(fallback) && values.IsScalar(value)
		return fallback == nil || bothScalars || values.TypeName(fallback) == values.TypeName(value)
	}

	defaults, _ := fallback.(map[string]any)
	names := append(sortedKeys(defaults), s.plan.reads().Keys(place)...)
	known := slices.DeleteFunc(sortedKeys(table), func(key string) bool { return !slices.Contains(names, key) })
	takesAny := len(names) == 0 || freeFormKey(place[len(place)-1])
	return (fallback == nil || defaults != nil) && (takesAny || 2*len(known) >= len(table))
}

// likeliest prefers the places that the defaults declare, and of those the one for the workload
// itself to that of a sidecar.
func (s *unknownFinder) likeliest(places []values.Path) []values.Path {
	declared := func(place values.Path) bool {
		_, found := values.Lookup(s.known.defaults, place)
		return found
	}
	ofWorkload := func(place values.Path) bool { return len(place) > 1 && isWorkload(place[len(place)-2]) }
	for _, preferred := range []func(values.Path) bool{declared, ofWorkload} {
		if slices.ContainsFunc(places, preferred) {
			places = slices.DeleteFunc(places, func(place values.Path) bool { return !preferred(place) })
		}
	}
	return places
}

// placesRemedy names places from the map that the key was written in, or else from the top.
func placesRemedy(at values.Path, places []values.Path) string {
	if len(places) == 0 || len(places) > maxPlaces {
		return ""
	}

	start := len(at)
	words := ""
	if slices.ContainsFunc(places, func(place values.Path) bool { return !place.Within(at) }) {
		start = 0
		words = "the full path "
	}

	names := make([]string, len(places))
	for i, place := range places {
		names[i] = strconv.Quote(place[start:].String())
	}

	return fmt.Sprintf("did you mean %s%s?", words, strings.Join(names, " or "))
}
