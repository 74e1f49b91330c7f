package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// checkKey stops a release whose image could pull no chart, or would trust another key than the pinned one. A snapshot
// may have none.
func (r release) checkKey(fingerprint string, now time.Time) error {
	file := filepath.Join(r.charts, pull.BundledKeyring)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) && strings.HasSuffix(r.version, "-snapshot") {
		_, _ = fmt.Fprintln(
			r.out,
			"no signing key to bundle, so the image pulls no chart until it is given one: task retrieve-charts gets it",
		)
		return nil
	}
	if err == nil {
		err = pull.CheckPinnedKeyring(text, fingerprint, now)
	}
	if err != nil {
		return fmt.Errorf(
			"a release bundles GitLab's signing key as %s, which task retrieve-charts gets: %w",
			file,
			err,
		)
	}
	return nil
}

// withKey adds the signing key to the folder of charts, if it was retrieved.
func (r release) withKey(charts []entry) ([]entry, error) {
	key, err := os.ReadFile(filepath.Join(r.charts, pull.BundledKeyring))
	if errors.Is(err, fs.ErrNotExist) {
		return charts, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the signing key: %w", err)
	}
	return append(charts, entry{"charts/" + pull.BundledKeyring, 0o644, key}), nil
}
