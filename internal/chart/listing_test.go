package chart_test

import (
	"encoding/hex"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestAListedArchiveIsReadWholeOnlyWhenItIsOpened(t *testing.T) {
	archive := largeArchive(t, "1.0.0", 0)
	files := &countingFS{MapFS: fstest.MapFS{"web.tgz": {Data: archive}}}

	failOnProblem := func(p chart.Problem) { t.Errorf("problem on opening: %s", p.Error()) }
	catalogue, problems := chart.ListCatalogue(files, chart.DefaultLimits(), failOnProblem)
	if len(problems) > 0 {
		t.Fatalf("ListCatalogue() problems = %v, want none", problems)
	}
	if files.bytes > len(archive)/4 {
		t.Errorf("listing has read %d of %d bytes, want at most a quarter", files.bytes, len(archive))
	}

	files.bytes = 0
	for range 2 {
		if _, err := catalogue.Open(chart.Ref{Name: "web", Version: "1.0.0"}); err != nil {
			t.Fatal(err)
		}
	}
	if files.bytes != len(archive) {
		t.Errorf("opening twice has read %d bytes, want %d", files.bytes, len(archive))
	}
}

// ListCatalogue reads lazily and OpenCatalogue eagerly. Both get random folders of sound, broken and clashing archives.
func TestListCatalogueAgreesWithOpenCatalogue(t *testing.T) {
	versions := []string{"1.0.0", "1.1.0", "2.0.0"}
	var archives [][]byte
	for _, version := range versions {
		whole := largeArchive(t, version, 0)
		cutInContent := whole[:len(whole)/2]
		cutInHeader := whole[:20]
		otherContent := largeArchive(t, version, 1)
		archives = append(archives, whole, cutInContent, cutInHeader, otherContent)
	}

	digests := func(catalogue *chart.Catalogue) map[string]string {
		found := map[string]string{}
		for _, version := range versions {
			if opened, err := catalogue.Open(chart.Ref{Name: "web", Version: version}); err == nil {
				found[version] = opened.Digest
			}
		}
		return found
	}
	inAnyOrder := cmpopts.SortSlices(func(a, b chart.Problem) bool { return a.Entry < b.Entry })

	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		files := fstest.MapFS{}
		for i := range 5 {
			files[fmt.Sprintf("%d.tgz", i)] = &fstest.MapFile{Data: archives[random.IntN(len(archives))]}
		}

		whole, want := chart.OpenCatalogue(files, chart.DefaultLimits())
		// The lazy catalogue returns some problems at once, and reports the others when digests opens the charts.
		var got []chart.Problem
		listed, got := chart.ListCatalogue(files, chart.DefaultLimits(), func(p chart.Problem) { got = append(got, p) })

		if diff := cmp.Diff(digests(whole), digests(listed)); diff != "" {
			t.Errorf("seed %d: charts (-want +got):\n%s", seed, diff)
		}
		if diff := cmp.Diff(want, got, inAnyOrder, cmpopts.EquateErrors()); diff != "" {
			t.Errorf("seed %d: problems (-want +got):\n%s", seed, diff)
		}
		if diff := cmp.Diff(whole.Refs(), listed.Usable().Refs()); diff != "" {
			t.Errorf("seed %d: usable versions (-want +got):\n%s", seed, diff)
		}
	}
}

// largeArchive has about 100 KB, and its content depends on the seed.
func largeArchive(t *testing.T, version string, seed byte) []byte {
	t.Helper()
	noise := make([]byte, 100_000)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(noise)

	entries := append(small("web", "web", version), entry{name: "web/noise", body: hex.EncodeToString(noise)})
	return tgz(t, entries...)
}

// countingFS counts the bytes that are read from its files.
type countingFS struct {
	fstest.MapFS
	bytes int
}

type countingFile struct {
	fs.File
	bytes *int
}

func (c *countingFS) Open(name string) (fs.File, error) {
	file, err := c.MapFS.Open(name)
	return countingFile{File: file, bytes: &c.bytes}, err
}

func (c countingFile) Read(buffer []byte) (int, error) {
	count, err := c.File.Read(buffer)
	*c.bytes += count
	return count, err
}
