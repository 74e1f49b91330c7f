package compare

import (
	"cmp"
	"fmt"
	"slices"
)

// group is the heading of some changes: a release with its chart bump.
type group struct{ name, chart string }

// item is the smallest part of a diff: an object with one field, an image or a restart.
type item struct {
	group
	object   *Object
	image    Image
	restart  string
	clusters []string
}

// folder lists an item once, however many clusters have it.
type folder struct {
	items []*item
	index map[string]*item
}

func (f *folder) add(cluster string, next item) {
	key := fmt.Sprintf("%q %q %q", next.group, next.image, next.restart)
	var causes []Cause
	if o := next.object; o != nil {
		key += fmt.Sprintf("%s %q %q %q", o.Change, o, o.Fields[0].Path, o.Fields[0].Lines)
		causes = o.Fields[0].Causes
		o.Fields[0].Causes = nil
	}
	if f.index == nil {
		f.index = map[string]*item{}
	}
	if f.index[key] == nil {
		f.index[key], f.items = &next, append(f.items, &next)
	}

	found := f.index[key]
	found.clusters = appendNew(found.clusters, cluster)
	for _, cause := range causes {
		found.object.Fields[0].Causes = appendNew(found.object.Fields[0].Causes, cause)
	}
}

// releases joins the items that have the same heading and clusters.
func (f *folder) releases() []Release {
	out := []Release{}
	index := map[string]int{}
	for _, it := range f.items {
		slices.Sort(it.clusters)
		key := fmt.Sprintf("%q %q", it.group, it.clusters)
		if _, seen := index[key]; !seen {
			index[key], out = len(out), append(out, Release{Name: it.name, Chart: it.chart, Clusters: it.clusters})
		}

		r := &out[index[key]]
		r.Images, r.Restarts = appendNew(r.Images, it.image), appendNew(r.Restarts, it.restart)
		switch last := len(r.Objects) - 1; {
		case it.object == nil:
		case last >= 0 && r.Objects[last].String() == it.object.String() && r.Objects[last].Change == it.object.Change:
			r.Objects[last].Fields = append(r.Objects[last].Fields, it.object.Fields...)
		default:
			r.Objects = append(r.Objects, *it.object)
		}
	}

	slices.SortStableFunc(out, func(a, b Release) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), len(b.Clusters)-len(a.Clusters))
	})
	return out
}

// appendNew appends a value that is neither zero nor in the list.
func appendNew[T comparable](list []T, value T) []T {
	var zero T
	if value == zero || slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}
