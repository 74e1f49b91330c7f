package lint

import (
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Target describes the cluster that resources are checked against.
// These facts come from flags, the configuration and the repository.
type Target struct {
	// Capabilities are the Kubernetes version and the APIs that chart templates see.
	Capabilities render.Capabilities
	// Assumed is true if the cluster may serve more APIs than Capabilities lists.
	Assumed bool
	// KubeVersionAssumed is true if the Kubernetes version is only the default.
	KubeVersionAssumed bool
	// Flux is the version of the Flux controllers that apply to the cluster.
	Flux flux.Version
	// Providers are the configured rules for objects that the cluster has although no file declares them.
	Providers []references.Provider
}

// NewTarget returns a Target that serves the built-in APIs of a Kubernetes version and the given additional APIs.
//
// The list counts as complete only if it names kinds, as in "monitoring.coreos.com/v1/ServiceMonitor".
// An empty list, or a bare "monitoring.coreos.com/v1", leaves open which other kinds the cluster serves.
func NewTarget(kubeVersion string, apiVersions []string) Target {
	target := Target{Capabilities: render.BuiltIn(kubeVersion), Assumed: len(apiVersions) == 0}

	served := target.Capabilities.APIVersions
	for _, api := range apiVersions {
		groupVersion, hasKind := cutKind(api)
		if !hasKind && !slices.Contains(served, api) {
			target.Assumed = true
		}

		// Templates can ask for an API with or without its kind.
		for _, name := range []string{groupVersion, api} {
			if !slices.Contains(served, name) {
				served = append(served, name)
			}
		}
	}

	slices.Sort(served)
	target.Capabilities.APIVersions = served
	return target
}

// cutKind removes the kind from an API such as "apps/v1/Deployment". Unlike a version, a kind is capitalized.
func cutKind(api string) (groupVersion string, hasKind bool) {
	lastSlash := strings.LastIndex(api, "/")
	if lastSlash < 0 || !isCapitalized(api[lastSlash+1:]) {
		return api, false
	}

	return api[:lastSlash], true
}

func isCapitalized(word string) bool {
	return word != "" && word[0] >= 'A' && word[0] <= 'Z'
}

// KubeVersion normalizes a Kubernetes version to the form that templates see, such as "v1.34.0" for "1.34".
// An invalid version is returned unchanged.
func KubeVersion(text string) (normalized string, valid bool) {
	version, err := semver.NewVersion(text)
	if err != nil {
		return text, false
	}

	return "v" + version.String(), true
}

// IsAPI reports whether text has the form of an API, such as "v1", "apps/v1" or "apps/v1/Deployment".
func IsAPI(text string) bool {
	const maxSegments = 3 // group, version and kind

	segments := strings.Split(text, "/")
	return len(segments) <= maxSegments && !slices.Contains(segments, "")
}
