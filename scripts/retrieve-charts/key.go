package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// defaultKeyserver is where GitLab publishes its signing key.
const defaultKeyserver = "https://keys.openpgp.org"

// retrieveKey writes the pinned key beside the charts. The server is asked even if the key is there, since a key can be
// renewed or revoked; the one that is there only counts while the server does not answer.
func (r retrieval) retrieveKey(ctx context.Context) error {
	if r.keyserver == "" {
		return nil
	}
	target := filepath.Join(r.folder, pull.BundledKeyring)
	r.say("retrieving " + target + " ...")
	text, err := pull.DownloadKey(ctx, r.keyserver, r.fingerprint, r.allowHTTP)
	if err != nil {
		present, _ := os.ReadFile(target) // A missing file is no key either.
		if pull.CheckPinnedKeyring(present, r.fingerprint, time.Now()) == nil {
			r.say(fmt.Sprintf("%s is there already, and was not refreshed: %v", target, err))
			return nil
		}
		return fmt.Errorf(
			"download the signing key: %w; set CHART_KEYSERVER to another key server, or run: gpg --export %s > %s",
			err,
			r.fingerprint,
			target,
		)
	}
	keyring, err := pull.PinnedKey(text, r.fingerprint, time.Now())
	if err != nil {
		_ = os.Remove(target) // An older copy would hide that the key is revoked.
		return fmt.Errorf("check the answer of the key server: %w", err)
	}
	if err := os.MkdirAll(r.folder, 0o755); err != nil {
		return fmt.Errorf("make the folder: %w", err)
	}
	return write(target, keyring)
}
