package once

import (
	"bytes"
	"cmp"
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

// Logins finds the credentials for a registry in Helm's file and then in Docker's. A file or
// credential helper that does not work is reported and skipped, so that public charts can still be
// pulled.
type Logins struct {
	// HelmFile is where "helm registry login" stores them.
	HelmFile string
	// Docker has those of "docker login".
	Docker authn.Keychain
	// Logf reports what is skipped.
	Logf func(format string, args ...any)

	found    memo.Results[string, authn.Authenticator]
	reported sync.Map // errors, by their text
}

// Resolve returns the credentials for a repository of a registry.
func (l *Logins) Resolve(target authn.Resource) (authn.Authenticator, error) {
	return l.found.Get(target.String(), func() (authn.Authenticator, error) {
		for _, resolve := range []func(authn.Resource) (authn.Authenticator, error){l.ofHelm, l.Docker.Resolve} {
			for _, alias := range aliasesOf(target) {
				login, err := resolve(alias)
				if err != nil {
					if _, again := l.reported.LoadOrStore(err.Error(), true); !again {
						l.Logf("warning: skipped the stored credentials for %s: %v", target.RegistryStr(), err)
					}
					break
				}
				if login != authn.Anonymous {
					return login, nil
				}
			}
		}

		return authn.Anonymous, nil
	})
}

// server is a key under which credentials are stored.
type server string

func (s server) String() string      { return string(s) }
func (s server) RegistryStr() string { return string(s) }

// aliasesOf returns the names under which a login may be stored. Docker Hub has several.
func aliasesOf(target authn.Resource) []authn.Resource {
	hub := []authn.Resource{
		server(authn.DefaultAuthKey),
		server("registry-1.docker.io"),
		server(name.DefaultRegistry),
		server("docker.io"),
	}
	if slices.Contains(hub, authn.Resource(server(target.RegistryStr()))) {
		return append([]authn.Resource{target}, hub...)
	}
	return []authn.Resource{target}
}

func (l *Logins) ofHelm(target authn.Resource) (authn.Authenticator, error) {
	text, err := os.ReadFile(l.HelmFile)
	if errors.Is(err, fs.ErrNotExist) {
		return authn.Anonymous, nil
	}

	logins := configfile.New(l.HelmFile)
	if err := cmp.Or(err, logins.LoadFromReader(bytes.NewReader(text))); err != nil {
		return nil, fmt.Errorf("read %s: %w", l.HelmFile, err)
	}

	login, err := logins.GetAuthConfig(target.RegistryStr())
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
