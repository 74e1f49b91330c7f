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

func publicKey(t *testing.T) (keyring []byte, fingerprint string) {
	t.Helper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	var out bytes.Buffer
	if err == nil {
		err = key.Serialize(&out)
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), fmt.Sprintf("%X", key.PrimaryKey.Fingerprint)
}

func TestAReleaseBundlesThePinnedKeyOrStops(t *testing.T) {
	pinned, fingerprint := publicKey(t)
	other, _ := publicKey(t)
	for name, c := range map[string]struct {
		version string
		keyring []byte
		stops   bool
	}{
		"a release with the key":       {"1.2.3", pinned, false},
		"a release without a key":      {"1.2.3", nil, true},
		"a candidate without a key":    {"1.2.3-rc.1", nil, true},
		"a release with a further key": {"1.2.3", slices.Concat(pinned, other), true},
		"a snapshot without a key":     {"0.0.0-snapshot", nil, false},
		"a snapshot with another key":  {"0.0.0-snapshot", other, true},
	} {
		r := release{version: c.version, charts: t.TempDir(), out: io.Discard}
		if c.keyring != nil {
			if err := os.WriteFile(filepath.Join(r.charts, "keyring.gpg"), c.keyring, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := r.checkKey(fingerprint, time.Now()); (err != nil) != c.stops {
			t.Errorf("%s: got %v", name, err)
		}
		files, err := r.bundled()
		has := slices.ContainsFunc(files, func(e entry) bool { return e.name == "charts/keyring.gpg" && bytes.Equal(e.content, c.keyring) })
		if err != nil || has != (c.keyring != nil) {
			t.Errorf("%s: the image has the key: %t, error %v", name, has, err)
		}
	}
}

func TestTheCommandStopsWithoutTheKeyBeforeItBuilds(t *testing.T) {
	err := run(t.Context(), []string{"-version", "1.2.3", "-charts", t.TempDir(), "-to", filepath.Join(t.TempDir(), "dist")})
	if err == nil || !strings.Contains(err.Error(), "signing key") {
		t.Errorf("got %v", err)
	}
}
