package diffreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// minDistinctTagLength is the length of an abbreviated commit hash. A shorter tag may equal an unrelated value
// by chance, such as a number of replicas.
const minDistinctTagLength = 7

// tagChange is the change of an image's tag or digest within the same repository.
// One version bump often reaches many containers and labels, so the report spells out each tagChange only once.
type tagChange struct {
	from string
	to   string
}

// imageLines returns the "Images" list, with a line for each container whose image changes.
// Containers with the same tag change are listed together, and only the first of them shows the tags.
func imageLines(change *compare.Diff) []string {
	var groups [][]string
	groupIndex := map[tagChange]int{}

	for _, release := range change.Releases {
		for _, image := range release.Images {
			prefix := fmt.Sprintf("%s%s, container %s: ",
				image.Workload, clusterSuffix(release.Clusters), image.Container)

			repository, tags, onlyTagChanged := findTagChange(image)
			if onlyTagChanged {
				if i, listed := groupIndex[tags]; listed {
					groups[i] = append(groups[i], prefix+repository+", tag as above")
					continue
				}
				groupIndex[tags] = len(groups)
			}

			line := prefix + cmp.Or(image.From, "(none)") + " -> " + cmp.Or(image.To, "(none)")
			groups = append(groups, []string{line})
		}
	}

	return slices.Concat(groups...)
}

// distinctTagChanges returns each tag change of a diff once.
func distinctTagChanges(change *compare.Diff) []tagChange {
	var distinct []tagChange
	for _, release := range change.Releases {
		for _, image := range release.Images {
			_, tags, onlyTagChanged := findTagChange(image)
			if onlyTagChanged && !slices.Contains(distinct, tags) {
				distinct = append(distinct, tags)
			}
		}
	}

	return distinct
}

// findTagChange returns an image's new repository and both tags, and reports whether only the tag changed.
func findTagChange(image compare.Image) (repository string, tags tagChange, onlyTagChanged bool) {
	oldRepository, oldTag := splitImage(image.From)
	newRepository, newTag := splitImage(image.To)

	bothTagged := oldTag != "" && newTag != ""
	onlyTagChanged = oldRepository == newRepository && bothTagged && oldTag != newTag
	return newRepository, tagChange{from: oldTag, to: newTag}, onlyTagChanged
}

// splitImage splits "registry:5000/web:v1" into "registry:5000/web" and "v1". A digest counts as part of the tag.
func splitImage(image string) (repository, tag string) {
	repository, tag, digest := object.SplitImage(image)
	return repository, strings.Trim(tag+"@"+digest, "@")
}

// changesOnlyByTag reports whether one of the listed tag changes fully explains the change of a single-line field.
func changesOnlyByTag(field compare.Field, listed []tagChange) bool {
	lines := field.Lines
	replacesOneLine := len(lines) == 2 &&
		diffLineStyle(lines[0]) == styleRemoved && diffLineStyle(lines[1]) == styleAdded
	if !replacesOneLine {
		return false
	}

	// In other fields than an image, such as a label, the reader must be able to tell which tag is meant.
	isImageField := strings.HasSuffix(field.Path, "].image")
	isUnambiguous := len(listed) == 1 && len(listed[0].to) >= minDistinctTagLength
	if !isImageField && !isUnambiguous {
		return false
	}

	oldValue := strings.TrimPrefix(lines[0], "-")
	newValue := strings.TrimPrefix(lines[1], "+")
	if oldValue == newValue {
		return false
	}

	return slices.ContainsFunc(listed, func(tags tagChange) bool {
		return strings.ReplaceAll(oldValue, tags.from, tags.to) == newValue
	})
}
