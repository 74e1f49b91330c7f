package chart

import (
	"cmp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// VersionKey returns what two spellings of one version have in common: a leading v does not matter, build metadata does.
// It is empty for a text that is no semantic version.
func VersionKey(version string) string {
	v, err := semver.NewVersion(version)
	if err != nil {
		return ""
	}
	return v.String()
}

// IsVersion tells a version of three numbers from a range or a tag.
func IsVersion(text string) bool {
	_, err := semver.NewVersion(text)
	numbers, _, _ := strings.Cut(text, "-")
	return err == nil && strings.Count(numbers, ".") >= 2
}

// SortVersions returns the semantic versions among the given ones, ascending and each once.
func SortVersions(versions []string) []string {
	sorted := parse(versions)
	slices.SortStableFunc(sorted, func(a, b *semver.Version) int {
		return cmp.Or(a.Compare(b), cmp.Compare(a.Metadata(), b.Metadata()))
	})
	return texts(slices.CompactFunc(sorted, sameVersion))
}

// NewestOf returns the version that a range selects among those there are, which ascend, as Flux, Argo CD and Helm do: the one that is
// written just so, or else the highest.
func NewestOf(available []string, wanted string) (string, bool) {
	if slices.Contains(available, wanted) {
		return wanted, true
	}
	if wanted == "" {
		wanted = "*"
	}
	constraint, err := semver.NewConstraint(wanted)
	if err != nil {
		return "", false
	}
	for _, version := range slices.Backward(available) { // They are ascending.
		if v, err := semver.NewVersion(version); err == nil && constraint.Check(v) {
			return version, true
		}
	}
	return "", false
}

// Nearest orders versions, which ascend, by how far they are from the wanted one, newer before older at the same distance;
// newest first when the wanted one is no version. How far two minors or patches are apart counts only within one major or
// minor: of another minor its newest patch is the one to suggest.
func Nearest(versions []string, wanted string) []string {
	sorted := parse(versions)
	slices.Reverse(sorted)
	if w, err := semver.NewVersion(wanted); err == nil {
		slices.SortStableFunc(sorted, func(a, b *semver.Version) int { return slices.Compare(distance(a, w), distance(b, w)) })
	}
	return texts(sorted)
}

func parse(versions []string) []*semver.Version {
	out := make([]*semver.Version, 0, len(versions))
	for _, text := range versions {
		if v, err := semver.NewVersion(text); err == nil {
			out = append(out, v)
		}
	}
	return out
}

func texts(versions []*semver.Version) []string {
	out := make([]string, len(versions))
	for i, v := range versions {
		out[i] = v.Original()
	}
	return out
}

func distance(v, wanted *semver.Version) []uint64 {
	major, minor, patch := gap(v.Major(), wanted.Major()), gap(v.Minor(), wanted.Minor()), gap(v.Patch(), wanted.Patch())
	switch {
	case major != 0:
		return []uint64{major}
	case minor != 0:
		return []uint64{0, minor}
	default:
		return []uint64{0, 0, patch}
	}
}

func gap(a, b uint64) uint64 { return max(a, b) - min(a, b) }
