package checks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// writtenKey identifies a key in a file, however many releases get it.
type writtenKey struct {
	position repo.Position
	// topic is the path of the key, which tells several keys at one position apart.
	topic string
}

// hideSharedKeys hides the warning that a chart does not know a key, if another chart of the cluster gets the key
// from the same line and accepts it. For example, two charts may share a values file, and each read only its part.
// The user could not delete such a key.
func hideSharedKeys(_ context.Context, cluster *lint.Cluster) error {
	releases := slices.DeleteFunc(cluster.Releases(), func(entry *lint.Entry) bool {
		return entry.Release.GitOps == nil
	})

	// Collect the keys first, because hiding a warning would make its chart seem to accept the key.
	unknownKeys := map[*lint.Entry][]values.Path{}
	for _, entry := range releases {
		unknownKeys[entry] = unknownKeysOfFindings(entry)
	}

	isShared := map[writtenKey]bool{}
	for _, entry := range releases {
		entry.Hide(lint.UsedElsewhere, func(i int, f lint.Finding) bool {
			written := writtenKey{position: f.Position, topic: f.Topic}
			key := unknownKeys[entry][i]

			_, isDecided := isShared[written]
			if !isDecided && key != nil {
				isShared[written] = isUsedByOtherChart(entry, key, f.Position, releases, unknownKeys)
			}
			return isShared[written]
		})
	}

	return nil
}

// isUsedByOtherChart reports whether a release of another chart gets a key from the same position, and may use it.
func isUsedByOtherChart(
	entry *lint.Entry,
	key values.Path,
	position repo.Position,
	releases []*lint.Entry,
	unknownKeys map[*lint.Entry][]values.Path,
) bool {
	sourceName := entry.Release.Effective.Origin(key).In.Name

	for _, other := range releases {
		isSameChart := other.Release.GitOps.Chart.Name == entry.Release.GitOps.Chart.Name
		if isSameChart || !mayUseKey(other.Release, key, unknownKeys[other]) {
			continue
		}

		for _, origin := range other.Release.Effective.Origins(key) {
			if origin.In.Name == sourceName && other.Locate(finding.Fault{}.At(origin)) == position {
				return true
			}
		}
	}

	return false
}

// mayUseKey reports whether a release gets a key, and neither the key nor one of its parents is unknown to the chart.
func mayUseKey(release *lint.Release, key values.Path, unknownKeys []values.Path) bool {
	if !release.Effective.SetAnywhere(key) {
		return false
	}

	return !slices.ContainsFunc(unknownKeys, func(unknown values.Path) bool {
		return unknown != nil && key.Within(unknown)
	})
}

// unknownKeysOfFindings returns one item for each finding of a release: the key that it reports as unknown, or nil.
func unknownKeysOfFindings(entry *lint.Entry) []values.Path {
	keys := make([]values.Path, len(entry.Findings))

	var keyByField map[string]values.Path // Most releases have no unknown key, so this is built on first use.
	for i, f := range entry.Findings {
		if f.Code != finding.UnknownValue {
			continue
		}

		if keyByField == nil {
			keyByField = indexKeysByField(entry.Release.Effective)
		}
		keys[i] = keyByField[f.OriginalFault().Field]
	}

	return keys
}

// indexKeysByField maps each field that sets a value, such as spec.values.image.tag, to its key, image.tag.
func indexKeysByField(effective values.Effective) map[string]values.Path {
	keyByField := map[string]values.Path{}
	for _, leaf := range effective.Leaves() {
		for i := range leaf.Path {
			key := leaf.Path[:i+1]
			keyByField[effective.Origin(key).Field] = key
		}
	}
	return keyByField
}
