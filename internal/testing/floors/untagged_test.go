package floors

import (
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A plain "go test ./..." says nothing of a package whose tests all need a build tag, so nobody would miss them.
func TestEveryTestedPackageHasATestFileWithoutBuildTags(t *testing.T) {
	const root = "../../.."
	linuxWithoutTags := build.Default
	linuxWithoutTags.GOOS = "linux"

	hasUntaggedTest := map[string]bool{}
	for _, file := range testFilesBelow(t, root) {
		folder := filepath.Dir(file)
		isBuilt, err := linuxWithoutTags.MatchFile(filepath.Join(root, folder), filepath.Base(file))
		if err != nil {
			t.Fatalf("reading the build tags of %s: %v", file, err)
		}
		hasUntaggedTest[folder] = hasUntaggedTest[folder] || isBuilt
	}

	for folder, found := range hasUntaggedTest {
		if !found {
			t.Errorf("all tests of %s need a build tag; add one that skips with the command to use, "+
				"as in test/cases/untagged_test.go", folder)
		}
	}
}

// testFilesBelow returns the Go test files outside testdata and hidden folders, relative to root.
func testFilesBelow(t *testing.T, root string) []string {
	t.Helper()

	var files []string
	err := fs.WalkDir(os.DirFS(root), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || file == ".":
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || strings.HasPrefix(entry.Name(), ".")):
			return fs.SkipDir
		case strings.HasSuffix(file, "_test.go"):
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("listing the test files: %v", err)
	}
	if len(files) == 0 {
		t.Fatalf("found no test files below %s", root)
	}
	return files
}
