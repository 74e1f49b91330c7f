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

// These helpers let a test forbid a construct in the product's source. See messages_test.go and severity_test.go.

// findInProduct returns the positions of the matching syntax nodes in the product.
// The exceptions map files and folders below internal/ to the reason why they are not searched. Each must exist.
func findInProduct(t *testing.T, matches func(ast.Node) bool, exceptions map[string]string) []token.Position {
	t.Helper()
	module := os.DirFS("../../..")

	for name := range exceptions {
		if _, err := fs.Stat(module, "internal/"+name); err != nil {
			t.Errorf("the exception for %s is outdated: %v", name, err)
		}
	}

	var found []token.Position
	for _, file := range productFiles(t, module) {
		name := strings.TrimPrefix(file, "internal/")
		if exceptions[name] != "" || exceptions[path.Dir(name)] != "" {
			continue
		}

		code, err := fs.ReadFile(module, file)
		if err != nil {
			t.Fatalf("reading the product: %v", err)
		}
		found = append(found, findInFile(t, matches, file, string(code))...)
	}
	return found
}

// productFiles returns the module's Go files, without tests and their helpers.
func productFiles(t *testing.T, module fs.FS) []string {
	t.Helper()

	var files []string
	err := fs.WalkDir(module, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case file == "internal/testing":
			return fs.SkipDir
		case entry.IsDir():
			return enter(module, file) // Skips test data, suites and nested modules.
		case strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go"):
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("listing the product's files: %v", err)
	}
	if len(files) == 0 {
		t.Fatal("found no Go files of the product")
	}
	return files
}

// findInFile returns the positions of the matching syntax nodes in the code of one file.
func findInFile(t *testing.T, matches func(ast.Node) bool, file, code string) []token.Position {
	t.Helper()

	fileSet := token.NewFileSet()
	parsed, err := parser.ParseFile(fileSet, file, code, parser.SkipObjectResolution)
	if err != nil {
		t.Fatalf("ParseFile() error = %v", err)
	}

	var found []token.Position
	for node := range ast.Preorder(parsed) {
		if matches(node) {
			found = append(found, fileSet.Position(node.Pos()))
		}
	}
	return found
}
