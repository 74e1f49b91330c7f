package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
)

func TestOnlyThePinnedKeyIsWritten(t *testing.T) {
	key := signingKey(t, neverExpires)
	binaryKey, armoredKey := exportKey(t, key)
	must(t, key.RevokeKey(packet.KeyCompromised, "", nil))
	_, armoredRevoked := exportKey(t, key)

	binaryOther, armoredOther := exportKey(t, signingKey(t, neverExpires))
	expired := signingKey(t, time.Hour)
	_, armoredExpired := exportKey(t, expired)

	tests := []struct {
		name        string
		pinned      *openpgp.Entity
		served      []byte // The keyserver's answer, or nil for 404.
		oldKeyring  []byte // The file from an earlier run.
		wantKeyring []byte
		wantError   bool
	}{
		{
			name:        "writes the pinned key",
			pinned:      key,
			served:      armoredKey,
			wantKeyring: binaryKey,
		},
		{
			name:        "picks the pinned key from several, and replaces the old keyring",
			pinned:      key,
			served:      slices.Concat(armoredOther, armoredKey),
			oldKeyring:  binaryOther,
			wantKeyring: binaryKey,
		},
		{
			name:      "refuses another key",
			pinned:    key,
			served:    armoredOther,
			wantError: true,
		},
		{
			name:      "refuses a web page",
			pinned:    key,
			served:    []byte("<html>"),
			wantError: true,
		},
		{
			name:      "refuses an expired key",
			pinned:    expired,
			served:    armoredExpired,
			wantError: true,
		},
		{
			name:       "removes a key that was revoked since the last run",
			pinned:     key,
			served:     armoredRevoked,
			oldKeyring: binaryKey,
			wantError:  true,
		},
		{
			name:      "fails if the server lacks the key",
			pinned:    key,
			wantError: true,
		},
		{
			name:        "keeps the old keyring if the server lacks the key",
			pinned:      key,
			oldKeyring:  binaryKey,
			wantKeyring: binaryKey,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fingerprint := fmt.Sprintf("%X", tt.pinned.PrimaryKey.Fingerprint)
			r := retrieval{
				folder:      t.TempDir(),
				keyserver:   serveKey(t, fingerprint, tt.served),
				fingerprint: fingerprint,
				onlyKey:     true,
				allowHTTP:   true,
				log:         io.Discard,
			}
			keyring := filepath.Join(r.folder, "keyring.gpg")
			if tt.oldKeyring != nil {
				must(t, os.WriteFile(keyring, tt.oldKeyring, 0o600))
			}

			err := r.run(t.Context())

			if (err != nil) != tt.wantError {
				t.Errorf("run() error = %v, want an error: %t", err, tt.wantError)
			}
			got, _ := os.ReadFile(keyring) // A missing file counts as empty.
			if !bytes.Equal(got, tt.wantKeyring) {
				t.Errorf("keyring.gpg = [%x], want [%x]", got, tt.wantKeyring)
			}
		})
	}
}

func TestOnlyTheRetrievalForAReleaseFailsWithoutTheKey(t *testing.T) {
	archive := []byte("an archive")
	address := repository(t, archive) // It has no keys.
	list := filepath.Join(t.TempDir(), "versions")
	must(t, os.WriteFile(list, []byte("10.4.1\n10.4.1 sha256:"+digest(archive)+"\n"), 0o600))

	tests := []struct {
		name        string
		forRelease  bool
		wantWarning bool
		wantError   bool
	}{
		{name: "an ordinary retrieval warns", wantWarning: true},
		{name: "the retrieval for a release fails", forRelease: true, wantError: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var log strings.Builder
			r := retrieval{
				repository:   address,
				keyserver:    address,
				fingerprint:  "00",
				versionsFile: list,
				folder:       t.TempDir(),
				allowHTTP:    true,
				onlyPinned:   tt.forRelease,
				out:          io.Discard,
				log:          &log,
			}

			err := r.run(t.Context())

			if (err != nil) != tt.wantError {
				t.Errorf("run() error = %v, want an error: %t", err, tt.wantError)
			}
			if got := strings.Contains(log.String(), "warning: download the signing key"); got != tt.wantWarning {
				t.Errorf("warned of the key = %t, want %t; log:\n%s", got, tt.wantWarning, &log)
			}
		})
	}
}

// serveKey starts a keyserver that answers the lookup of one fingerprint, and returns its URL.
func serveKey(t *testing.T, fingerprint string, answer []byte) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answer == nil || r.URL.String() != "/pks/lookup?op=get&options=mr&search=0x"+fingerprint {
			http.NotFound(w, r)
			return
		}
		_, _ = w.Write(answer)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

const neverExpires time.Duration = 0

// signingKey returns a key that was made two days ago.
func signingKey(t *testing.T, lifetime time.Duration) *openpgp.Entity {
	t.Helper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{
		Algorithm:       packet.PubKeyAlgoEdDSA,
		KeyLifetimeSecs: uint32(lifetime.Seconds()),
		Time:            func() time.Time { return time.Now().Add(-48 * time.Hour) },
	})
	must(t, err)
	return key
}

// exportKey returns a public key as a keyring stores it, and as a keyserver sends it.
func exportKey(t *testing.T, key *openpgp.Entity) (binary, armored []byte) {
	t.Helper()
	var raw, text bytes.Buffer
	w, err := armor.Encode(&text, openpgp.PublicKeyType, nil)
	must(t, err)
	must(t, key.Serialize(io.MultiWriter(&raw, w)))
	must(t, w.Close())
	return raw.Bytes(), append(text.Bytes(), '\n')
}

// must stops the test at an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
