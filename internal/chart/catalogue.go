package chart

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// Catalogue is the set of charts there are. It is immutable and may be shared by any number of goroutines.
type Catalogue struct {
	charts map[string][]shelved // by chart name, versions ascending
	// usable is nil if every chart has been read whole.
	usable func() *Catalogue
}

type shelved struct {
	*listing
	version *semver.Version
	entry   string
}

// installs reports whether a folder is a chart that installs the operator. These lie beside the archives of the others in the repository.
func installs(folder string) bool { return folder == "portcullis" || folder == "harbor-operator" }

// OpenCatalogue reads every chart folder and every *.tgz that lies directly in fsys. Other files, hidden entries, folders
// without a Chart.yaml and the charts that install the operator are passed over. An entry that cannot be used is a Problem and does not keep the others
// from being used. A chart version that is a duplicate with different content is a Problem too: the entry that comes
// first by name is used.
func OpenCatalogue(fsys fs.FS, limits Limits) (*Catalogue, []Problem) {
	return readCatalogue(fsys, limits, listWhole)
}

func readCatalogue(fsys fs.FS, limits Limits, list lister) (*Catalogue, []Problem) {
	catalogue := &Catalogue{charts: map[string][]shelved{}}
	entries, err := fs.ReadDir(fsys, ".")
	if err != nil {
		return catalogue, []Problem{{Sentence: fmt.Sprintf("the folder of charts cannot be read: %v", err), Cause: ErrUnreadable}}
	}
	var problems []Problem
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), ".") || installs(entry.Name()) {
			continue
		}
		listed, err := list(fsys, entry.Name(), limits)
		if err != nil {
			problems = append(problems, *in(entry.Name(), err))
		}
		if listed == nil {
			continue
		}
		if skipped := catalogue.add(entry.Name(), listed); skipped != nil {
			problems = append(problems, *skipped)
		}
	}
	return catalogue, problems
}

// Open opens a chart folder or archive; it is nil for a path that is neither. The path may be a link, as mounted volumes make them;
// what lies inside a chart only with Limits.FollowLinks. The error is a *Problem.
func Open(fsys fs.FS, name string, limits Limits) (*Chart, error) {
	if info, err := fs.Stat(fsys, name); err == nil && !info.IsDir() && path.Ext(name) != ".tgz" {
		return nil, nil
	}
	return OpenNamed(fsys, name, limits)
}

// OpenNamed is Open for a chart that the user has named. As for Helm, any file is then an archive.
func OpenNamed(fsys fs.FS, name string, limits Limits) (*Chart, error) {
	info, err := fs.Stat(fsys, name)
	if err != nil {
		return nil, problem(ErrUnreadable, "it cannot be read: %v", err)
	}
	switch {
	case info.IsDir():
		return openFolder(fsys, name, limits)
	case !info.Mode().IsRegular():
		return nil, problem(ErrNoFile, "it is not a regular file")
	case info.Size() > limits.Packed:
		return nil, problem(ErrTooLarge, "it is larger than %d MiB", limits.Packed>>20)
	}
	packed, err := readLimited(fsys, name, limits.Packed)
	if err != nil {
		return nil, err
	}
	return FromArchive(packed, limits)
}

func openFolder(fsys fs.FS, name string, limits Limits) (*Chart, error) {
	folder, err := fs.Sub(fsys, name)
	if err != nil {
		return nil, problem(ErrUnreadable, "it cannot be read: %v", err)
	}
	if _, err := fs.Stat(folder, "Chart.yaml"); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	files, err := readFolder(folder, newBudget(limits))
	if err != nil {
		return nil, err
	}
	c, err := describe(files, limits)
	if err != nil {
		return nil, err
	}
	c.files = files
	return c, nil
}

// add lists a chart. It returns the problem of the entry that is skipped, if there is one.
func (c *Catalogue) add(entry string, listed *listing) *Problem {
	version, err := semver.NewVersion(listed.ref.Version)
	if err != nil {
		return in(entry, problem(ErrUnreadable, "its version %q is not a semantic version", listed.ref.Version))
	}
	added := shelved{listing: listed, version: version, entry: entry}
	shelf := c.charts[listed.ref.Name]
	for i, other := range shelf {
		if sameVersion(other.version, version) {
			kept, skipped := firstUsable(other, added)
			shelf[i] = kept
			return skipped
		}
	}
	shelf = append(shelf, added)
	slices.SortFunc(shelf, func(a, b shelved) int {
		return cmp.Or(a.version.Compare(b.version), cmp.Compare(a.version.Metadata(), b.version.Metadata()))
	})
	c.charts[listed.ref.Name] = shelf
	return nil
}

// firstUsable chooses between two entries with the same version. An exact copy is no problem.
func firstUsable(first, second shelved) (kept shelved, skipped *Problem) {
	firstChart, err := first.open()
	if err != nil {
		return second, in(first.entry, err)
	}

	secondChart, err := second.open()
	if err != nil {
		return first, in(second.entry, err)
	}
	if firstChart.Digest == secondChart.Digest {
		return first, nil
	}

	duplicate := problem(ErrDuplicate, "chart %s is in %s as well, with other content; this one is not used", second.ref, first.entry)
	return first, in(second.entry, duplicate)
}

// sameVersion also tells build metadata apart, which the order of versions does not.
func sameVersion(a, b *semver.Version) bool { return a.String() == b.String() }

// Open returns the chart of that name and version; a leading v of the version does not matter. The error is a
// *NotFoundError.
func (c *Catalogue) Open(ref Ref) (*Chart, error) {
	shelf := c.charts[ref.Name]
	wanted, err := semver.NewVersion(ref.Version)
	if err == nil {
		for _, s := range shelf {
			if !sameVersion(s.version, wanted) {
				continue
			}
			if opened, err := s.open(); err == nil {
				return opened, nil
			}
		}
	}
	if len(shelf) > 0 && c.usable != nil {
		return c.usable().Open(ref) // The error must not suggest a damaged version.
	}
	missing := &NotFoundError{Ref: ref, Available: Nearest(versionsOf(shelf), ref.Version)}
	if len(shelf) == 0 {
		missing.Names = c.Names()
	}
	return nil, missing
}

// Versions returns the versions of a chart, ascending; none when no chart has that name. A catalogue always knows what it has:
// the error is nil, and there for those who ask a repository too.
func (c *Catalogue) Versions(name string) ([]string, error) { return versionsOf(c.charts[name]), nil }

func versionsOf(shelf []shelved) []string {
	out := make([]string, len(shelf))
	for i, s := range shelf {
		out[i] = s.ref.Version
	}
	return out
}

// Names returns the names of the charts there are, sorted.
func (c *Catalogue) Names() []string {
	names := make([]string, 0, len(c.charts))
	for name := range c.charts {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// Refs returns every chart at hand, by name and then by version.
func (c *Catalogue) Refs() []Ref {
	var refs []Ref
	for _, name := range c.Names() {
		for _, s := range c.charts[name] {
			refs = append(refs, s.ref)
		}
	}
	return refs
}
