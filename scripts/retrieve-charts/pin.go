package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// checkPins fails if an archive is not the one that its line pins.
func (w wanted) checkPins(archive []byte) error {
	if got := digest(archive); w.digest != "" && got != w.digest {
		return fmt.Errorf("%w: it has the SHA-256 %s, not %s", errNotPinned, got, w.digest)
	}
	return w.checkFiles(archive)
}

// checkFiles fails if the line pins the files of the chart, and the archive has others.
func (w wanted) checkFiles(archive []byte) error {
	if w.files == "" {
		return nil
	}
	got, err := filesDigest(archive)
	if err != nil {
		return err
	}
	if got != w.files {
		return fmt.Errorf(
			"%w: its files have the digest %s, not %s; "+
				"to check this archive and pin it, remove the pin and run: task pin-charts",
			errNotPinned,
			got,
			w.files,
		)
	}
	return nil
}

// filesDigest does not depend on how a chart was packed. In the folder of the unpacked chart, this prints the same:
//
//	find . -type f -printf '%P\n' | LC_ALL=C sort | xargs -d '\n' sha256sum | sha256sum
func filesDigest(archive []byte) (string, error) {
	unpacked, err := chart.FromArchive(archive, chart.DefaultLimits())
	if err != nil {
		return "", fmt.Errorf("unpack the archive: %w", err)
	}
	var listing []byte
	for _, file := range unpacked.Files() {
		listing = fmt.Appendf(listing, "%s  %s\n", digest(file.Data), file.Name)
	}
	return digest(listing), nil
}

// keepPinned leaves out the charts without a pin. It fails if the folder has another archive, since the image takes the
// whole folder.
func (r retrieval) keepPinned(versions []wanted) ([]wanted, error) {
	others, err := filepath.Glob(filepath.Join(r.folder, "*.tgz"))
	if err != nil {
		return nil, fmt.Errorf("list the archives: %w", err)
	}
	var pinned []wanted
	for _, v := range versions {
		if !v.isPinned() {
			r.say("left out, because it is not pinned: " + v.name + " " + v.version)
			continue
		}
		pinned = append(pinned, v)
		others = slices.DeleteFunc(others, func(file string) bool { return file == r.target(v) })
	}
	if len(others) > 0 {
		return nil, fmt.Errorf("%w; remove %s", errNoPin, strings.Join(others, ", "))
	}
	return pinned, nil
}
