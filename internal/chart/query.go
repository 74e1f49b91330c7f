package chart

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
)

// Query asks a chart repository or an OCI registry for one chart. Digest wins over Tag, and Tag over Version.
type Query struct {
	// Repository is an https://, http:// or oci:// address without the chart's name, or a Helm
	// alias: @name or alias:name.
	Repository string
	// Name is the chart's name in the index, or the last element of its OCI repository.
	Name string
	// Version is a version or a range of versions. Empty selects the newest stable one.
	Version string
	// TagFilter is a regular expression that OCI tags must match before Version selects among them.
	TagFilter string
	// Tag is a literal OCI tag, such as latest or 1.0.0_build.1.
	Tag string
	// Digest is that of an OCI manifest, with its algorithm: sha256:….
	Digest string
	// LayerType is the media type of the OCI layer that holds the chart. Empty accepts those of Helm and Flux.
	LayerType string
	// Flux says that source-controller downloads the chart, which does not follow oci:// URLs in an index.
	Flux bool
}

// String returns the name with what selects its version, such as "web 1.x".
func (q Query) String() string {
	return strings.TrimSpace(q.Name + " " + cmp.Or(q.Digest, q.Tag, q.Version))
}

var (
	// ErrUnavailable is the cause of a Problem with a Query that the controller certainly cannot
	// satisfy either: the repository answered, and has no such chart or version.
	ErrUnavailable = errors.New("not available")
	// ErrNotCached says that the answer to a Query is not on disk and downloads are off.
	ErrNotCached = errors.New("not in the cache")
)

// Select returns the version that the query asks for among the given ones, which ascend. A digest
// matches none: only its registry knows what it stands for. The error is a *Problem.
func (q Query) Select(versions []string) (string, error) {
	filter, err := regexp.Compile(q.TagFilter)
	if err != nil {
		return "", problem(ErrUnavailable, "invalid tag filter: %v", err)
	}

	candidates := slices.DeleteFunc(slices.Clone(versions), func(version string) bool {
		tag := strings.ReplaceAll(version, "+", "_")
		return q.Digest != "" || (q.Tag != "" && strings.TrimPrefix(q.Tag, "v") != strings.TrimPrefix(tag, "v")) ||
			!filter.MatchString(tag)
	})
	if q.Tag != "" && len(candidates) > 0 {
		return candidates[0], nil
	}
	if version, ok := NewestOf(candidates, q.Version); ok {
		return version, nil
	}

	return "", q.Missing(versions)
}

// Missing returns the *Problem that a repository with the given versions of the chart does not have the one asked for.
func (q Query) Missing(versions []string) error {
	if len(versions) == 0 {
		return problem(ErrUnavailable, "chart %s not found", q)
	}
	nearest := Nearest(versions, cmp.Or(q.Tag, q.Version))
	return problem(
		ErrUnavailable,
		"chart %s not found; available: %s",
		q,
		strings.Join(nearest[:min(len(nearest), 3)], ", "),
	)
}
