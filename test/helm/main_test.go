package helm_test

import (
	"log"
	"os"
	"path/filepath"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// buildDir keeps the built command until all tests have ended.
var buildDir string

func TestMain(m *testing.M) {
	var err error
	buildDir, err = os.MkdirTemp("", "portcullis-helm-test")
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(buildDir) }()

	m.Run()
}

// commandPath returns the command that the variable PORTCULLIS names. Without it, the first caller builds the command
// for all tests, because linking takes longer than a test. The tests of this package do not run in parallel.
func commandPath(tb testing.TB) string {
	tb.Helper()

	if prebuilt := os.Getenv("PORTCULLIS"); prebuilt != "" {
		return prebuilt
	}

	path := filepath.Join(buildDir, "portcullis")
	if _, err := os.Stat(path); err != nil {
		// Copy the build, which is deleted at the end of the calling test.
		must(tb, os.WriteFile(path, readFile(tb, program.Command(tb)), 0o700))
	}
	return path
}
