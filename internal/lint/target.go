package lint

import (
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Target is what is known about the API server of a cluster.
type Target struct {
	Capabilities render.Capabilities
	// Assumed says that it may serve more APIs, and KubeVersionAssumed that its version is only the default.
	Assumed, KubeVersionAssumed bool
	// Flux is the release of the controllers that apply to it.
	Flux flux.Version
	// Providers are what the configuration says it has besides the objects of the files.
	Providers []references.Provider
}

// NewTarget returns a cluster that serves APIs besides the built-in ones. Only when apiVersions
// lists kinds, and no bare group/version, is a kind that is not listed known to be missing.
func NewTarget(kubeVersion string, apiVersions []string) Target {
	capabilities := render.BuiltIn(kubeVersion)
	assumed := len(apiVersions) == 0
	for _, api := range apiVersions {
		parts := strings.Split(api, "/")
		group := api
		if len(parts) > 1 && isKind(parts[len(parts)-1]) {
			group = strings.Join(parts[:len(parts)-1], "/")
		} else if !slices.Contains(capabilities.APIVersions, api) {
			assumed = true
		}
		for _, entry := range []string{group, api} {
			if !slices.Contains(capabilities.APIVersions, entry) {
				capabilities.APIVersions = append(capabilities.APIVersions, entry)
			}
		}
	}

	slices.Sort(capabilities.APIVersions)
	return Target{Capabilities: capabilities, Assumed: assumed}
}

// isKind tells a kind from a version by its capital letter.
func isKind(part string) bool { return part != "" && part[0] >= 'A' && part[0] <= 'Z' }

// KubeVersion returns a Kubernetes version in the form that templates see, and false for an invalid one.
func KubeVersion(text string) (string, bool) {
	v, err := semver.NewVersion(text)
	if err != nil {
		return text, false
	}
	return "v" + v.String(), true
}

// IsAPI reports whether a text has the form group/version or group/version/Kind.
func IsAPI(text string) bool {
	parts := strings.Split(text, "/")
	return len(parts) <= 3 && !slices.Contains(parts, "")
}
