package compatibility_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// goFeatures lists the exported declarations of the packages that other modules import.
func goFeatures(t *testing.T, root string) []string {
	t.Helper()
	var all []string
	for _, name := range sourceFiles(t, root, "api", "config", "docs", "webhooks") {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, name), nil, parser.SkipObjectResolution)
		must(t, err)
		if file.Name.Name == "main" {
			continue
		}
		normalize(file)
		ast.FileExports(file)
		ast.Inspect(file, func(node ast.Node) bool {
			found := declared(node)
			for _, feature := range found {
				all = append(all, "go "+path.Dir(name)+"."+feature)
			}
			_, function := node.(*ast.FuncDecl)
			return !function && len(found) == 0
		})
	}
	return all
}

func sourceFiles(t *testing.T, root string, folders ...string) []string {
	t.Helper()
	var names []string
	for _, folder := range folders {
		must(t, fs.WalkDir(os.DirFS(root), folder, func(name string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
				names = append(names, name)
			}
			return err
		}))
	}
	return names
}

// normalize removes what a caller cannot depend on: the names of parameters and of internal packages.
func normalize(file *ast.File) {
	internal := map[string]bool{}
	for _, i := range file.Imports {
		internal[path.Base(strings.Trim(i.Path.Value, `"`))] = strings.Contains(i.Path.Value, "/internal/")
	}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if name, ok := node.X.(*ast.Ident); ok && internal[name.Name] {
				name.Name = "internal"
			}
		case *ast.FuncType:
			node.Params, node.Results = unnamed(node.Params), unnamed(node.Results)
		}
	}
}

func unnamed(list *ast.FieldList) *ast.FieldList {
	if list == nil {
		return nil
	}
	out := &ast.FieldList{}
	for _, field := range list.List {
		out.List = append(out.List, slices.Repeat([]*ast.Field{{Type: field.Type}}, max(1, len(field.Names)))...)
	}
	return out
}

func declared(node ast.Node) []string {
	var out []string
	switch node := node.(type) {
	case *ast.FuncDecl:
		name := node.Name.Name
		if node.Recv != nil {
			name = types.ExprString(node.Recv.List[0].Type) + "." + name
		}
		if ast.IsExported(strings.TrimPrefix(name, "*")) {
			out = append(out, name+" = "+types.ExprString(node.Type))
		}
	case *ast.ValueSpec:
		for i, name := range node.Names {
			out = append(out, name.Name)
			if node.Type != nil {
				out = append(out, name.Name+" type = "+types.ExprString(node.Type))
			}
			if i < len(node.Values) {
				if literal, ok := node.Values[i].(*ast.BasicLit); ok {
					out = append(out, name.Name+" value = "+literal.Value)
				}
			}
		}
	case *ast.TypeSpec:
		fields, ok := node.Type.(*ast.StructType)
		if !ok {
			return []string{node.Name.Name + " = " + types.ExprString(node.Type)}
		}
		out = append(out, node.Name.Name+" = struct")
		for _, field := range fields.Fields.List {
			if len(field.Names) == 0 {
				out = append(out, node.Name.Name+" embeds "+types.ExprString(field.Type))
			}
			for _, name := range field.Names {
				out = append(out, node.Name.Name+"."+name.Name+" = "+types.ExprString(field.Type))
			}
		}
	}
	return out
}
