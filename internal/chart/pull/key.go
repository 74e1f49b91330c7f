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
	// GitLabFingerprint identifies the key that signs GitLab's charts.
	GitLabFingerprint = "5E46F79EF5836E986A663B4AE30F9C687683D663"
	// BundledKeyring is the name of the file with that key, in the folder of the bundled charts.
	BundledKeyring = "keyring.gpg"
)

// ErrWrongKey says that a text does not hold a usable key with the pinned fingerprint.
var ErrWrongKey = errors.New("not the pinned signing key")

// DownloadKey asks a key server for a key, with the protocol that gpg uses. Only PinnedKey can tell
// whether it is that key.
func DownloadKey(ctx context.Context, server, fingerprint string, allowHTTP bool) ([]byte, error) {
	address, err := url.JoinPath(server, "pks/lookup")
	if err != nil {
		return nil, ErrAddress
	}
	return File(ctx, address+"?op=get&options=mr&search=0x"+fingerprint, allowHTTP, nil)
}

// PinnedKey returns a keyring with only the key of a text whose primary key has the fingerprint. It
// must be able to sign at the given time: no signature of a key that has expired or is revoked
// would be accepted.
func PinnedKey(text []byte, fingerprint string, now time.Time) ([]byte, error) {
	keys, err := readKeys(text)
	if err != nil {
		return nil, fmt.Errorf("%w: no public key can be read: %w", ErrWrongKey, err)
	}

	for _, key := range keys {
		if !strings.EqualFold(fmt.Sprintf("%X", key.PrimaryKey.Fingerprint), fingerprint) {
			continue
		}
		if _, signs := key.SigningKey(now); !signs {
			return nil, fmt.Errorf("%w: key %s has expired, is revoked or cannot sign", ErrWrongKey, fingerprint)
		}
		var keyring bytes.Buffer
		if err := key.Serialize(&keyring); err != nil {
			return nil, fmt.Errorf("write key %s: %w", fingerprint, err)
		}
		return keyring.Bytes(), nil
	}

	return nil, fmt.Errorf("%w: no key has the fingerprint %s", ErrWrongKey, fingerprint)
}

// CheckPinnedKeyring says why a keyring is not the usable key with the fingerprint and no other.
func CheckPinnedKeyring(text []byte, fingerprint string, now time.Time) error {
	if keys, _ := readKeys(text); len(keys) > 1 { // PinnedKey reports a text that cannot be read.
		return fmt.Errorf("%w: the keyring has %d keys", ErrWrongKey, len(keys))
	}
	_, err := PinnedKey(text, fingerprint, now)
	return err
}
