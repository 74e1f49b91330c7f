package chart

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"io/fs"
	"path"
	"slices"
	"sync"
)

// listing is an entry of a Catalogue. Its name and version are known, but its other files may not have been read.
type listing struct {
	ref     Ref
	standIn bool
	// open returns the whole chart, and always the same result. The error is a *Problem.
	open func() (*Chart, error)
}

// lister reads one entry of a folder of charts. It returns nil for an entry that is no chart.
type lister func(fsys fs.FS, name string, limits Limits) (*listing, error)

// ListCatalogue is OpenCatalogue for a program that needs few of the charts. It reads an archive only up to its
// Chart.yaml, and the rest when that chart is opened, so fsys must stay readable.
//
// The catalogue can therefore list a version that turns out to be damaged. Usable then passes that problem to warn.
func ListCatalogue(fsys fs.FS, limits Limits, warn func(Problem)) (*Catalogue, []Problem) {
	catalogue, problems := readCatalogue(fsys, limits, listByMetadata)
	catalogue.usable = sync.OnceValue(func() *Catalogue { return catalogue.withoutDamaged(warn) })
	return catalogue, problems
}

// Usable returns the catalogue in which every listed version can be opened. It reads all archives, so call it only
// if the selected version cannot be opened, or if several versions matter.
func (c *Catalogue) Usable() *Catalogue {
	if c.usable == nil {
		return c
	}
	return c.usable()
}

// Archives returns the catalogue without its unpacked charts.
func (c *Catalogue) Archives() *Catalogue {
	isUnpacked := func(listed shelved) bool { return path.Ext(listed.entry) != ".tgz" }

	archives := &Catalogue{charts: map[string][]shelved{}}
	for name, versions := range c.charts {
		if packed := slices.DeleteFunc(slices.Clone(versions), isUnpacked); len(packed) > 0 {
			archives.charts[name] = packed
		}
	}
	if c.usable != nil {
		archives.usable = sync.OnceValue(func() *Catalogue { return c.usable().Archives() })
	}
	return archives
}

func (c *Catalogue) withoutDamaged(warn func(Problem)) *Catalogue {
	usable := &Catalogue{charts: map[string][]shelved{}}
	for _, name := range c.Names() {
		for _, listed := range c.charts[name] {
			if _, err := listed.open(); err != nil {
				warn(*in(listed.entry, err))
				continue
			}
			usable.charts[name] = append(usable.charts[name], listed)
		}
	}
	return usable
}

// listWhole reads all files of a chart at once.
func listWhole(fsys fs.FS, name string, limits Limits) (*listing, error) {
	opened, err := Open(fsys, name, limits)
	if opened == nil {
		return nil, err
	}

	open := func() (*Chart, error) { return opened, nil }
	return &listing{ref: opened.Ref, standIn: opened.StandIn, open: open}, nil
}

// listByMetadata reads an archive up to its Chart.yaml. It leaves folders, and the wording of every problem, to
// listWhole.
func listByMetadata(fsys fs.FS, name string, limits Limits) (*listing, error) {
	metadata, found := readMetadata(fsys, name, limits)
	if !found {
		return listWhole(fsys, name, limits)
	}

	described, err := describe([]File{metadata}, limits)
	if err != nil {
		return listWhole(fsys, name, limits)
	}

	open := sync.OnceValues(func() (*Chart, error) { return Open(fsys, name, limits) })
	return &listing{ref: described.Ref, standIn: described.StandIn, open: open}, nil
}

// readMetadata returns the Chart.yaml of an entry that is an archive within the limits.
func readMetadata(fsys fs.FS, name string, limits Limits) (metadata File, found bool) {
	info, err := fs.Stat(fsys, name)
	if err != nil {
		return File{}, false
	}

	isArchive := info.Mode().IsRegular() && path.Ext(name) == ".tgz"
	if !isArchive || info.Size() > limits.Packed {
		return File{}, false
	}

	archive, err := fsys.Open(name)
	if err != nil {
		return File{}, false
	}
	defer func() { _ = archive.Close() }()

	return findMetadata(archive, newBudget(limits))
}

// findMetadata unpacks an archive up to its Chart.yaml, which "helm package" writes first.
func findMetadata(archive io.Reader, b *budget) (metadata File, found bool) {
	unzipped, err := gzip.NewReader(archive)
	if err != nil {
		return File{}, false
	}

	entries := tar.NewReader(meter{from: unzipped, budget: b})
	for {
		header, err := entries.Next()
		if err != nil {
			return File{}, false
		}

		file, _, err := readEntry(header, entries, b)
		if err != nil {
			return File{}, false
		}
		if file.Name == "Chart.yaml" {
			return file, true
		}
	}
}
