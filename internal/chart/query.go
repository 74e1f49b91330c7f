package chart

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
)

// maxSuggestedVersions is how many available versions a "not found" error lists.
const maxSuggestedVersions = 3

var (
	// ErrUnavailable means that the repository answered and does not offer the chart or version of a Query.
	// Unlike a network error, it shows that Flux or Argo CD cannot get the chart either.
	ErrUnavailable = errors.New("not available")
	// ErrNotCached means that the answer to a Query is not on disk, and downloads are disabled.
	ErrNotCached = errors.New("not in the cache")
)

// Query identifies the chart that a release asks for, in a chart repository or an OCI registry.
// Digest takes precedence over Tag, and Tag over Version.
type Query struct {
	// Repository is an https://, http:// or oci:// URL without the chart's name, or a Helm alias: @name or alias:name.
	Repository string
	// Name is the chart's name in the index, or the last element of its OCI repository.
	Name string
	// Version is a version or a range of versions. If it is empty, the newest stable version is selected.
	Version string
	// TagFilter is a regular expression that OCI tags must match before Version selects among them.
	TagFilter string
	// Tag is a literal OCI tag, such as latest or 1.0.0_build.1.
	Tag string
	// Digest is the digest of an OCI manifest, including a prefix such as "sha256:".
	Digest string
	// LayerType is the media type of the OCI layer that holds the chart.
	// If it is empty, the media types that Helm and Flux push are accepted.
	LayerType string
	// Flux is true if Flux downloads the chart. Its source-controller does not follow oci:// URLs in an index.
	Flux bool
}

// String returns the chart's name followed by the digest, tag or version, such as "web 1.x".
func (q Query) String() string {
	selector := cmp.Or(q.Digest, q.Tag, q.Version)
	return strings.TrimSpace(q.Name + " " + selector)
}

// Select picks the requested version from the available versions, which must be in ascending order.
// The error is a *Problem. A query by digest always fails, because only the registry can resolve a digest.
func (q Query) Select(versions []string) (string, error) {
	tagFilter, err := regexp.Compile(q.TagFilter)
	if err != nil {
		return "", problem(ErrUnavailable, "invalid tag filter: %v", err)
	}
	if q.Digest != "" {
		return "", q.Missing(versions)
	}

	var candidates []string
	for _, version := range versions {
		// An OCI tag cannot contain a plus sign, so Helm writes an underscore.
		tag := strings.ReplaceAll(version, "+", "_")
		if q.allowsTag(tag) && tagFilter.MatchString(tag) {
			candidates = append(candidates, version)
		}
	}

	if q.Tag != "" && len(candidates) > 0 {
		return candidates[0], nil
	}
	if version, found := NewestOf(candidates, q.Version); found {
		return version, nil
	}

	return "", q.Missing(versions)
}

// allowsTag reports whether the query names this tag or no tag at all. A leading "v" is ignored.
func (q Query) allowsTag(tag string) bool {
	return q.Tag == "" || strings.TrimPrefix(q.Tag, "v") == strings.TrimPrefix(tag, "v")
}

// Missing returns a *Problem which says that the chart was not found, and lists the nearest available versions.
func (q Query) Missing(versions []string) error {
	if len(versions) == 0 {
		return problem(ErrUnavailable, "chart %s not found", q)
	}

	nearest := Nearest(versions, cmp.Or(q.Tag, q.Version))
	suggested := nearest[:min(len(nearest), maxSuggestedVersions)]
	return problem(ErrUnavailable, "chart %s not found; available: %s", q, strings.Join(suggested, ", "))
}
