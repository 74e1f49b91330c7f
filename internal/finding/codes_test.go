package finding_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// TestEveryCodeIsProduced keeps codes away that nothing says yet: a reader of the list would wait for them.
func TestEveryCodeIsProduced(t *testing.T) {
	codes := declared(t)
	produced := map[string]bool{}
	used := regexp.MustCompile(`\bfinding\.(\w+)`)
	for _, folder := range []string{"..", "../../webhooks"} {
		err := filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := os.ReadFile(path)
			for _, m := range used.FindAllStringSubmatch(string(source), -1) {
				produced[m[1]] = true
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range codes {
		if c[1] != c[2] {
			t.Errorf("the code %s is called %s", c[2], c[1])
		}
		if !produced[c[1]] {
			t.Errorf("nothing produces %s", c[1])
		}
	}
}

// declared returns the name and the value of each code, as submatches.
func declared(t *testing.T) [][]string {
	t.Helper()
	files, err := filepath.Glob("codes*.go")
	var codes [][]string
	for _, file := range files {
		codes = append(codes, regexp.MustCompile(`(?m)^(?:\t|const )(\w+) +Code = "(\w+)"`).FindAllStringSubmatch(testfile.Text(t, file), -1)...)
	}
	if err != nil || len(codes) < 30 {
		t.Fatalf("found only %d codes: %v", len(codes), err)
	}
	return codes
}

func TestEveryCodeIsDocumentedOnce(t *testing.T) {
	known := map[string]bool{}
	for _, c := range declared(t) {
		if known[c[2]] = true; docs.Code(c[2]) == "" {
			t.Errorf("docs/reference/codes does not explain %s", c[2])
		}
	}
	for _, code := range docs.Codes() {
		if !known[code] {
			t.Errorf("%s is not a code, or is explained twice", code)
		}
		delete(known, code)
	}
}
