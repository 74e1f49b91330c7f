package diffreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// retag is the change of an image's tag or digest within its repository.
type retag struct{ from, to string }

// splitImage returns the repository of an image, and its tag with its digest.
func splitImage(image string) (repository, tag string) {
	name := strings.LastIndexByte(image, '/') + 1
	if at := strings.IndexAny(image[name:], ":@"); at >= 0 {
		return image[:name+at], image[name+at+1:]
	}
	return image, ""
}

// retagOf returns false if more than the tag changes.
func retagOf(i compare.Image) (repository string, change retag, ok bool) {
	before, from := splitImage(i.From)
	repository, to := splitImage(i.To)
	return repository, retag{from, to}, before == repository && from != "" && to != "" && from != to
}

// imageLines has a line for each container. Those whose tags change alike follow each other, and
// only the first has the tags.
func imageLines(d *compare.Diff) []string {
	var groups [][]string
	groupOf := map[retag]int{}
	for _, r := range d.Releases {
		for _, i := range r.Images {
			container := fmt.Sprintf("%s%s, container %s: ", i.Workload, inClusters(r.Clusters), i.Container)
			repository, change, isRetag := retagOf(i)
			if at, known := groupOf[change]; isRetag && known {
				groups[at] = append(groups[at], container+repository+", tag as above")
				continue
			}
			if isRetag {
				groupOf[change] = len(groups)
			}
			groups = append(groups, []string{container + cmp.Or(i.From, "(none)") + " -> " + cmp.Or(i.To, "(none)")})
		}
	}

	return slices.Concat(groups...)
}

// retags returns each change of a tag once.
func retags(d *compare.Diff) []retag {
	var out []retag
	for _, r := range d.Releases {
		for _, i := range r.Images {
			if _, change, isRetag := retagOf(i); isRetag && !slices.Contains(out, change) {
				out = append(out, change)
			}
		}
	}
	return out
}

// distinctTag is the length of an abbreviated commit. A shorter tag may equal another value by
// chance, such as a number of replicas.
const distinctTag = 7

// onlyRetags reports whether a field of one line changes by nothing but a tag. Unless the field is
// the image itself, that must be a distinct tag and the only one, so that its reader can tell
// which.
func onlyRetags(f compare.Field, changes []retag) bool {
	if len(f.Lines) != 2 || style(f.Lines[0]) != diff.Removed || style(f.Lines[1]) != diff.Added {
		return false
	}
	isDistinct := len(changes) == 1 && len(changes[0].to) >= distinctTag
	if !isDistinct && !strings.HasSuffix(f.Path, "].image") {
		return false
	}
	before := f.Lines[0][1:]
	after := f.Lines[1][1:]
	return slices.ContainsFunc(changes, func(change retag) bool {
		return before != after && strings.ReplaceAll(before, change.from, change.to) == after
	})
}
