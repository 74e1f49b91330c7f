package compare

import (
	"cmp"
	"fmt"
	"slices"
)

// diffBuilder collects the parts of a Diff. A change to a shared file often has the same effect in many clusters, so
// the builder keeps each part once, with the list of its clusters. The zero value is ready to use.
type diffBuilder struct {
	// items are in the order in which they were first added.
	items      []*diffItem
	itemsByKey map[string]*diffItem
	// renamedJobs is the result of findRenamedJobs.
	renamedJobs map[*Node]*Node
}

// diffSection is the place of an object in the diff.
type diffSection struct {
	heading diffHeading
	cluster string
}

// diffHeading is the title of the objects that are applied together.
type diffHeading struct {
	// name usually names the resource that applies the objects, such as "HelmRelease web/web".
	name string
	// chart is the change of the chart's version, such as "web 1.0.0 -> 1.1.0", if any.
	chart string
}

// diffItem is the smallest part of a diff. Exactly one of object, image and restart is set.
type diffItem struct {
	heading  diffHeading
	clusters []string

	// object is a changed object with a single field.
	object *Object
	// image is a container whose image changes.
	image Image
	// restart names a workload that replaces its pods.
	restart string
}

// addField records a changed field of an object. Each cluster may get the same change from its own file, so the causes
// of equal changes are merged.
func (b *diffBuilder) addField(section diffSection, subject Object, field Field) {
	subject.Fields = []Field{{Path: field.Path, Lines: field.Lines}}
	item := b.add(section, &diffItem{object: &subject})

	stored := &item.object.Fields[0]
	stored.Causes = withoutRepeats(slices.Concat(stored.Causes, field.Causes))
}

// withoutRepeats drops empty and repeated causes. A field has hundreds, if as many values change in the same way.
func withoutRepeats(causes []Cause) []Cause {
	var distinct []Cause
	isListed := make(map[Cause]bool, len(causes))
	for _, cause := range causes {
		if cause != (Cause{}) && !isListed[cause] {
			isListed[cause] = true
			distinct = append(distinct, cause)
		}
	}
	return distinct
}

// addImage records that a container of a workload gets another image.
func (b *diffBuilder) addImage(section diffSection, workload Object, image Image) {
	image.Workload = workload.String()
	b.add(section, &diffItem{image: image})
}

// addRestart records that a workload replaces its pods.
func (b *diffBuilder) addRestart(section diffSection, workload Object) {
	b.add(section, &diffItem{restart: workload.String()})
}

// add stores an item unless an equal item exists. It adds the section's cluster to the stored item, and returns it.
func (b *diffBuilder) add(section diffSection, item *diffItem) *diffItem {
	if b.itemsByKey == nil {
		b.itemsByKey = map[string]*diffItem{}
	}

	item.heading = section.heading
	key := item.key()
	if b.itemsByKey[key] == nil {
		b.itemsByKey[key] = item
		b.items = append(b.items, item)
	}

	stored := b.itemsByKey[key]
	stored.clusters = appendDistinct(stored.clusters, section.cluster)

	return stored
}

// key is equal for items that differ only in their clusters and causes.
func (item *diffItem) key() string {
	key := fmt.Sprintf("%q %q %q", item.heading, item.image, item.restart)
	if item.object != nil {
		field := item.object.Fields[0]
		key += fmt.Sprintf("%s %q %q %q", item.object.Change, item.object, field.Path, field.Lines)
		key += fmt.Sprintf(" %q %q", item.object.RenamedFrom, item.object.RenamedTo)
	}

	return key
}

// releases joins the items that have the same heading and the same clusters. It sorts the releases by name, and puts
// the release with more clusters first if the names are equal.
func (b *diffBuilder) releases() []Release {
	releases := []Release{} // The JSON output has an empty list, not null.
	indexByKey := map[string]int{}

	for _, item := range b.items {
		slices.Sort(item.clusters)

		key := fmt.Sprintf("%q %q", item.heading, item.clusters)
		if _, seen := indexByKey[key]; !seen {
			indexByKey[key] = len(releases)
			release := Release{Name: item.heading.name, Chart: item.heading.chart, Clusters: item.clusters}
			releases = append(releases, release)
		}

		releases[indexByKey[key]].addItem(item)
	}

	slices.SortStableFunc(releases, func(x, y Release) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(len(y.Clusters), len(x.Clusters)))
	})

	return releases
}

// addItem adds an item to the release. Consecutive fields of the same object are listed under one Object.
func (r *Release) addItem(item *diffItem) {
	r.Images = appendDistinct(r.Images, item.image)
	r.Restarts = appendDistinct(r.Restarts, item.restart)
	if item.object == nil {
		return
	}

	if len(r.Objects) > 0 {
		last := &r.Objects[len(r.Objects)-1]
		if last.String() == item.object.String() && last.Change == item.object.Change {
			last.Fields = append(last.Fields, item.object.Fields...)
			return
		}
	}

	r.Objects = append(r.Objects, *item.object)
}

// appendDistinct appends a value, unless it is the zero value or the list already has it.
func appendDistinct[T comparable](list []T, value T) []T {
	var zero T
	if value == zero || slices.Contains(list, value) {
		return list
	}

	return append(list, value)
}
