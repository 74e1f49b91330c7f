package main

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/distribution/reference"
)

// The addresses in the sources of the charts. A release replaces them with its own.
const (
	defaultRepository = "https://github.com/portcullis-operator/portcullis"
	defaultRegistry   = "ghcr.io/portcullis-operator"
)

var errRepository = errors.New("-repository must be a URL such as " + defaultRepository)

// addresses say where a release is published.
type addresses struct {
	// repository is the URL of the source and of the release's files.
	repository string
	// registry has the images.
	registry string
}

// parseAddresses checks the addresses before the build, because a wrong one would otherwise show only in a user's
// cluster.
func parseAddresses(repository, registry string) (addresses, error) {
	parsed, err := url.Parse(repository)
	if err != nil || parsed.Scheme == "" || parsed.Host == "" || parsed.User != nil {
		// The value is left out, because it may have a password.
		return addresses{}, errRepository
	}
	registry = strings.TrimSuffix(registry, "/")
	if _, err := reference.ParseNormalizedNamed(registry + "/portcullis"); err != nil {
		return addresses{}, fmt.Errorf(
			"-registry must be a host and a path in lower case, such as %s, and is %q: %w",
			defaultRegistry,
			registry,
			err,
		)
	}
	return addresses{repository: strings.TrimSuffix(repository, "/"), registry: registry}, nil
}

// downloadURL returns the address of a file of the release.
func (r release) downloadURL(file string) string {
	return r.repository + "/releases/download/v" + r.version + "/" + file
}

// replaceDefaults returns the text with these addresses in place of the default ones.
func (a addresses) replaceDefaults(text string) string {
	return strings.NewReplacer(defaultRepository, a.repository, defaultRegistry, a.registry).Replace(text)
}
