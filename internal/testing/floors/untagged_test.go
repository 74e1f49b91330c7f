package floors

import (
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A plain go test ./... says nothing of a package whose tests all need a build tag.
func TestNoPackageLosesAllItsTestsWithoutBuildTags(t *testing.T) {
	const root = "../../.."
	hasUntagged := map[string]bool{}
	err := fs.WalkDir(os.DirFS(root), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == "." {
			return err
		}
		if entry.IsDir() && (entry.Name() == "testdata" || strings.HasPrefix(entry.Name(), ".")) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(file, "_test.go") {
			return nil
		}
		linux, folder := build.Default, filepath.Dir(file)
		linux.GOOS = "linux"
		matches, err := linux.MatchFile(filepath.Join(root, folder), entry.Name())
		hasUntagged[folder] = hasUntagged[folder] || matches
		return err
	})
	if err != nil || len(hasUntagged) == 0 {
		t.Fatalf("found no tests: %v", err)
	}
	for folder, has := range hasUntagged {
		if !has {
			t.Errorf("%s needs a test that skips with the command to use, as in test/cases/untagged_test.go", folder)
		}
	}
}
