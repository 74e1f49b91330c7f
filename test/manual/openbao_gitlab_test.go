//go:build bridge

package manual_test

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// mockGitLab issues tokens for OpenBao, and accepts its audit log.
type mockGitLab struct {
	issuer    *httptest.Server
	auditSink *httptest.Server
	key       *rsa.PrivateKey
}

// startMockGitLab starts an OIDC issuer with a new signing key, and a server that accepts any audit event.
func startMockGitLab(t *testing.T) *mockGitLab {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)

	routes := http.NewServeMux()
	issuer := httptest.NewTLSServer(routes)
	t.Cleanup(issuer.Close)
	discovery := fmt.Sprintf(`{"issuer": %q, "jwks_uri": %q}`, issuer.URL, issuer.URL+"/keys")
	keys := fmt.Sprintf(`{"keys": [{"kty": "RSA", "e": "AQAB", "n": %q}]}`, base64URL(key.N.Bytes()))
	routes.Handle("/.well-known/openid-configuration", answerWith(discovery))
	routes.Handle("/keys", answerWith(keys))

	auditSink := httptest.NewServer(answerWith("{}"))
	t.Cleanup(auditSink.Close)
	return &mockGitLab{issuer: issuer, auditSink: auditSink, key: key}
}

// certificate returns the issuer's self-signed TLS certificate as PEM.
func (g *mockGitLab) certificate() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: g.issuer.Certificate().Raw})
}

// token returns a JWT with the claims of GitLab's own login.
func (g *mockGitLab) token(t *testing.T) string {
	t.Helper()
	claims := fmt.Sprintf(`{
		"iss": %q,
		"iat": %d,
		"aud": "https://openbao.example.com",
		"sub": "gitlab_secrets_manager",
		"secrets_manager_scope": "privileged",
		"user_id": "1"
	}`, g.issuer.URL, time.Now().Unix())
	signed := base64URL([]byte(`{"alg": "RS256"}`)) + "." + base64URL([]byte(claims))

	digest := sha256.Sum256([]byte(signed))
	signature, err := rsa.SignPKCS1v15(nil, g.key, crypto.SHA256, digest[:])
	must(t, err)
	return signed + "." + base64URL(signature)
}

// answerWith returns a handler that always sends this JSON.
func answerWith(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(body)) // A lost answer fails the login.
	}
}

// base64URL encodes a part of a JWT or of its key.
func base64URL(data []byte) string { return base64.RawURLEncoding.EncodeToString(data) }
