package floors

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

// productCodeThat returns where the product has a construct, outside some files and folders below internal/.
func productCodeThat(t *testing.T, matches func(ast.Node) bool, excepted map[string]string) []token.Position {
	t.Helper()
	tree := os.DirFS("../../..")
	var found []token.Position
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case file == "internal/testing":
			return fs.SkipDir
		case entry.IsDir():
			return enter(tree, file)
		case !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go"):
			return nil
		}
		if below := strings.TrimPrefix(file, "internal/"); excepted[below] != "" || excepted[path.Dir(below)] != "" {
			return nil
		}
		code, err := fs.ReadFile(tree, file)
		found = append(found, nodesThat(t, matches, file, string(code))...)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for file := range excepted {
		if _, err := fs.Stat(tree, "internal/"+file); err != nil {
			t.Errorf("an exception is outdated: %v", err)
		}
	}
	return found
}

func nodesThat(t *testing.T, matches func(ast.Node) bool, file, code string) []token.Position {
	t.Helper()
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, file, code, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var out []token.Position
	ast.Inspect(parsed, func(n ast.Node) bool {
		if matches(n) {
			out = append(out, files.Position(n.Pos()))
		}
		return true
	})
	return out
}
