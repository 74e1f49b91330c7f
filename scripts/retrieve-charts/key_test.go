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
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// signingKey is a key that was made two days ago and lives for the given seconds, 0 for ever.
func signingKey(t *testing.T, life uint32) *openpgp.Entity {
	t.Helper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{
		Algorithm: packet.PubKeyAlgoEdDSA, KeyLifetimeSecs: life, Time: func() time.Time { return time.Now().Add(-48 * time.Hour) },
	})
	must(t, err)
	return key
}

func exported(t *testing.T, key *openpgp.Entity) (binary, armored []byte) {
	t.Helper()
	var raw, text bytes.Buffer
	w, err := armor.Encode(&text, openpgp.PublicKeyType, nil)
	must(t, err)
	must(t, key.Serialize(io.MultiWriter(&raw, w)))
	must(t, w.Close())
	return raw.Bytes(), append(text.Bytes(), '\n')
}

func TestOnlyThePinnedKeyIsWritten(t *testing.T) {
	key, expired := signingKey(t, 0), signingKey(t, 3600)
	pinned, pinnedText := exported(t, key)
	other, otherText := exported(t, signingKey(t, 0))
	_, expiredText := exported(t, expired)
	must(t, key.RevokeKey(packet.KeyCompromised, "", nil))
	_, revokedText := exported(t, key)
	for name, c := range map[string]struct {
		pin *openpgp.Entity
		// served is the answer, nil for a server without the key. present is in the folder before, want afterwards.
		served, present, want []byte
	}{
		"the pinned key":                    {key, pinnedText, nil, pinned},
		"the pinned key among others":       {key, slices.Concat(otherText, pinnedText), other, pinned},
		"another key":                       {key, otherText, nil, nil},
		"a web page":                        {key, []byte("<html>"), nil, nil},
		"a key that has expired":            {expired, expiredText, nil, nil},
		"a key that was revoked since":      {key, revokedText, pinned, nil},
		"no answer":                         {key, nil, nil, nil},
		"no answer, and the key from a run": {key, nil, pinned, pinned},
	} {
		t.Run(name, func(t *testing.T) {
			fingerprint := fmt.Sprintf("%X", c.pin.PrimaryKey.Fingerprint)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if c.served == nil || r.URL.String() != "/pks/lookup?op=get&options=mr&search=0x"+fingerprint {
					http.NotFound(w, r)
					return
				}
				_, _ = w.Write(c.served)
			}))
			defer server.Close()
			r := retrieval{folder: t.TempDir(), keyserver: server.URL, fingerprint: fingerprint, onlyKey: true, allowHTTP: true, log: io.Discard}
			file := filepath.Join(r.folder, "keyring.gpg")
			if c.present != nil {
				must(t, os.WriteFile(file, c.present, 0o600))
			}
			err := r.run(t.Context())
			got, _ := os.ReadFile(file)
			if (err == nil) != (c.want != nil) || !bytes.Equal(got, c.want) {
				t.Errorf("error %v, and the file has %d bytes, want %d", err, len(got), len(c.want))
			}
		})
	}
}

func TestOnlyTheRetrievalForAReleaseFailsWithoutTheKey(t *testing.T) {
	archive := []byte("an archive")
	address := repository(t, archive) // It has no keys.
	list := filepath.Join(t.TempDir(), "versions")
	must(t, os.WriteFile(list, []byte("10.4.1\n10.4.1 sha256:"+digest(archive)+"\n"), 0o600))
	for _, release := range []bool{false, true} {
		var log bytes.Buffer
		r := retrieval{
			repository: address, keyserver: address, fingerprint: "00", versionsFile: list, folder: t.TempDir(),
			allowHTTP: true, onlyPinned: release, out: io.Discard, log: &log,
		}
		err := r.run(t.Context())
		if warned := bytes.Contains(log.Bytes(), []byte("warning: download the signing key")); (err != nil) != release || warned == release {
			t.Errorf("for a release: %t; error %v, log %s", release, err, &log)
		}
	}
}
