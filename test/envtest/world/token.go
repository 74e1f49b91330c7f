package world

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// tokenLogin is an envtest.Authn that lets the administrator in by a token. The API server verifies a client
// certificate again for each request, which takes a tenth of its processor time.
type tokenLogin struct{ token string }

func newTokenLogin() tokenLogin { return tokenLogin{token: rand.Text()} }

// Configure writes the file from which the API server reads the token.
func (l tokenLogin) Configure(folder string, args *envtest.Arguments) error {
	file := filepath.Join(folder, "tokens.csv")
	line := fmt.Sprintf("%s,admin,admin,%s\n", l.token, user.SystemPrivilegedGroup)
	if err := os.WriteFile(file, []byte(line), 0o600); err != nil {
		return fmt.Errorf("write the administrator's token: %w", err)
	}

	args.Set("token-auth-file", file)
	return nil
}

// AddUser returns the configuration of the administrator. A test impersonates any other user.
func (l tokenLogin) AddUser(wanted envtest.User, base *rest.Config) (*rest.Config, error) {
	if !slices.Contains(wanted.Groups, user.SystemPrivilegedGroup) {
		return nil, fmt.Errorf("user %s is no administrator: impersonate that user", wanted.Name)
	}

	config := rest.CopyConfig(base)
	config.BearerToken = l.token
	return config, nil
}

func (tokenLogin) Start() error { return nil }

func (tokenLogin) Stop() error { return nil }
