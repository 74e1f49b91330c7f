package pull

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"
)

const (
	// GitLabFingerprint is the fingerprint of the OpenPGP key that signs GitLab's charts.
	// Pinning it here means that the key server need not be trusted.
	GitLabFingerprint = "5E46F79EF5836E986A663B4AE30F9C687683D663"
	// BundledKeyring is the name of the file with GitLab's key, in the folder of the bundled charts.
	BundledKeyring = "keyring.gpg"
)

// ErrWrongKey means that a keyring does not hold a usable key with the pinned fingerprint, or holds further keys.
var ErrWrongKey = errors.New("not the pinned signing key")

// DownloadKey downloads a public key from a key server over HKP, the protocol that gpg uses.
// The server can answer with any key, so pass the result to PinnedKey before using it.
func DownloadKey(ctx context.Context, server, fingerprint string, allowHTTP bool) ([]byte, error) {
	lookupURL, err := url.JoinPath(server, "pks/lookup")
	if err != nil {
		return nil, ErrAddress
	}

	// The option "mr" asks for machine-readable output.
	return File(ctx, lookupURL+"?op=get&options=mr&search=0x"+fingerprint, allowHTTP, nil)
}

// PinnedKey finds the key whose primary key has the given fingerprint, and returns a keyring with only that key.
// The key must be able to sign at the time now, because no signature of an expired or revoked key would be accepted.
func PinnedKey(keyring []byte, fingerprint string, now time.Time) ([]byte, error) {
	keys, err := readKeys(keyring)
	if err != nil {
		return nil, fmt.Errorf("%w: no public key can be read: %w", ErrWrongKey, err)
	}

	for _, key := range keys {
		keyFingerprint := fmt.Sprintf("%X", key.PrimaryKey.Fingerprint)
		if !strings.EqualFold(keyFingerprint, fingerprint) {
			continue
		}
		if _, canSign := key.SigningKey(now); !canSign {
			return nil, fmt.Errorf("%w: key %s has expired, is revoked or cannot sign", ErrWrongKey, fingerprint)
		}

		var pinned bytes.Buffer
		if err := key.Serialize(&pinned); err != nil {
			return nil, fmt.Errorf("write key %s: %w", fingerprint, err)
		}
		return pinned.Bytes(), nil
	}

	return nil, fmt.Errorf("%w: no key has the fingerprint %s", ErrWrongKey, fingerprint)
}

// CheckPinnedKeyring verifies that a keyring holds exactly one key, which has the given fingerprint and can sign.
func CheckPinnedKeyring(keyring []byte, fingerprint string, now time.Time) error {
	keys, _ := readKeys(keyring) // PinnedKey reports this error below.
	if len(keys) > 1 {
		return fmt.Errorf("%w: the keyring has %d keys", ErrWrongKey, len(keys))
	}

	_, err := PinnedKey(keyring, fingerprint, now)
	return err
}
