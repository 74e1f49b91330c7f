package once

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/docker/cli/cli/config/configfile"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Logins is an authn.Keychain that finds the credentials for an OCI registry, first in Helm's login file and then in
// Docker's. A broken file or credential helper is logged and skipped, so that public charts can still be pulled.
type Logins struct {
	// HelmFile is the path of the file in which "helm registry login" stores credentials.
	HelmFile string
	// Docker provides the credentials that "docker login" has stored.
	Docker authn.Keychain
	// Logf logs a warning when credentials are skipped.
	Logf func(format string, args ...any)

	// resolved caches the result of Resolve for each repository.
	resolved memo.Results[string, authn.Authenticator]
	// loggedErrors is the set of error messages that have been logged already.
	loggedErrors sync.Map
}

// resolveFunc looks up credentials in one store. It returns authn.Anonymous if the store has no login for the target.
type resolveFunc func(target authn.Resource) (authn.Authenticator, error)

// Resolve returns the credentials for a repository of a registry, or authn.Anonymous if no login is stored.
func (l *Logins) Resolve(target authn.Resource) (authn.Authenticator, error) {
	return l.resolved.Get(target.String(), func() (authn.Authenticator, error) {
		if login := l.findLogin(target, l.resolveFromHelm); login != authn.Anonymous {
			return login, nil
		}
		return l.findLogin(target, l.Docker.Resolve), nil
	})
}

// findLogin searches one store under every name of the target.
// It returns authn.Anonymous if the store has no login or cannot be read.
func (l *Logins) findLogin(target authn.Resource, resolve resolveFunc) authn.Authenticator {
	for _, alias := range registryAliases(target) {
		login, err := resolve(alias)
		if err != nil {
			l.warnOnce(target, err)
			return authn.Anonymous
		}
		if login != authn.Anonymous {
			return login
		}
	}

	return authn.Anonymous
}

// warnOnce logs each distinct error once, because a broken store fails again for every repository.
func (l *Logins) warnOnce(target authn.Resource, err error) {
	if _, alreadyLogged := l.loggedErrors.LoadOrStore(err.Error(), true); !alreadyLogged {
		l.Logf("warning: skipped the stored credentials for %s: %v", target.RegistryStr(), err)
	}
}

// resolveFromHelm looks up credentials in Helm's login file, which has the format of Docker's config.json.
func (l *Logins) resolveFromHelm(target authn.Resource) (authn.Authenticator, error) {
	content, err := os.ReadFile(l.HelmFile)
	if errors.Is(err, fs.ErrNotExist) {
		return authn.Anonymous, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", l.HelmFile, err)
	}

	loginFile := configfile.New(l.HelmFile)
	if err := loginFile.LoadFromReader(bytes.NewReader(content)); err != nil {
		return nil, fmt.Errorf("read %s: %w", l.HelmFile, err)
	}

	login, err := loginFile.GetAuthConfig(target.RegistryStr())
	if err != nil {
		return nil, fmt.Errorf("ask the credential helper: %w", err)
	}

	config := authn.AuthConfig{
		Username:      login.Username,
		Password:      login.Password,
		Auth:          login.Auth,
		IdentityToken: login.IdentityToken,
		RegistryToken: login.RegistryToken,
	}
	if config == (authn.AuthConfig{}) {
		return authn.Anonymous, nil
	}

	return authn.FromConfig(config), nil
}

// registryAliases returns the names under which the login for a target may be stored. Only Docker Hub has several:
// a login for https://index.docker.io/v1/ also applies to registry-1.docker.io.
func registryAliases(target authn.Resource) []authn.Resource {
	dockerHubNames := []server{authn.DefaultAuthKey, "registry-1.docker.io", name.DefaultRegistry, "docker.io"}

	aliases := []authn.Resource{target}
	if slices.Contains(dockerHubNames, server(target.RegistryStr())) {
		for _, alias := range dockerHubNames {
			aliases = append(aliases, alias)
		}
	}

	return aliases
}

// server is the name of a registry in a login file. It implements authn.Resource.
type server string

func (s server) String() string      { return string(s) }
func (s server) RegistryStr() string { return string(s) }
