package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
)

func TestAReleaseBundlesThePinnedKeyOrStops(t *testing.T) {
	pinned, fingerprint := publicKey(t)
	other, _ := publicKey(t)

	tests := []struct {
		name      string
		version   string
		keyring   []byte // The content of keyring.gpg, or nil for no file.
		wantError bool
	}{
		{
			name:    "a release with the key passes",
			version: "1.2.3",
			keyring: pinned,
		},
		{
			name:      "a release without a key stops",
			version:   "1.2.3",
			wantError: true,
		},
		{
			name:      "a candidate without a key stops",
			version:   "1.2.3-rc.1",
			wantError: true,
		},
		{
			name:      "a release with a further key stops",
			version:   "1.2.3",
			keyring:   slices.Concat(pinned, other),
			wantError: true,
		},
		{
			name:    "a snapshot without a key passes",
			version: "0.0.0-snapshot",
		},
		{
			name:      "a snapshot with another key stops",
			version:   "0.0.0-snapshot",
			keyring:   other,
			wantError: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := release{version: tt.version, charts: t.TempDir(), out: io.Discard}
			if tt.keyring != nil {
				err := os.WriteFile(filepath.Join(r.charts, "keyring.gpg"), tt.keyring, 0o600)
				if err != nil {
					t.Fatal(err)
				}
			}

			err := r.checkKey(fingerprint, time.Now())
			if (err != nil) != tt.wantError {
				t.Errorf("checkKey() error = %v, want an error: %t", err, tt.wantError)
			}

			files, err := r.bundled()
			if err != nil {
				t.Fatalf("bundled() error = %v", err)
			}
			hasKeyring := slices.ContainsFunc(files, func(file entry) bool {
				return file.name == "charts/keyring.gpg" && bytes.Equal(file.content, tt.keyring)
			})
			if want := tt.keyring != nil; hasKeyring != want {
				t.Errorf("the keyring is bundled = %t, want %t", hasKeyring, want)
			}
		})
	}
}

func TestTheCommandStopsWithoutTheKeyBeforeItBuilds(t *testing.T) {
	args := []string{"-version", "1.2.3", "-charts", t.TempDir(), "-to", filepath.Join(t.TempDir(), "dist")}

	err := run(t.Context(), args)

	if err == nil || !strings.Contains(err.Error(), "signing key") {
		t.Errorf("run() error = %v, want one about the signing key", err)
	}
}

// publicKey generates an OpenPGP key, and returns a keyring with its public part.
func publicKey(t *testing.T) (keyring []byte, fingerprint string) {
	t.Helper()
	config := &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", config)
	if err != nil {
		t.Fatal(err)
	}

	var out bytes.Buffer
	if err := key.Serialize(&out); err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), fmt.Sprintf("%X", key.PrimaryKey.Fingerprint)
}
