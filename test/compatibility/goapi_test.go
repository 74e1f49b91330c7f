package compatibility_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

// This file describes the Go API for TestReleasedInterfacesStillExist, in lines such as
// "go PACKAGE.Function = func(string) error" and "go PACKAGE.Type.Field = string".

// goFeatures lists the exported declarations of the packages that other modules may import.
func goFeatures(t *testing.T) []string {
	t.Helper()
	var features []string
	for _, name := range sourceFiles(t, "api", "webhooktest") {
		file := parseFile(t, name)
		removeParameterNames(file)
		for _, declaration := range exportedDeclarations(file) {
			features = append(features, "go "+path.Dir(name)+"."+declaration)
		}
	}
	return features
}

// exportedDeclarations describes the exported functions, constants, variables and types of a file.
func exportedDeclarations(file *ast.File) []string {
	ast.FileExports(file)

	var features []string
	ast.Inspect(file, func(node ast.Node) (descend bool) {
		switch node := node.(type) {
		case *ast.FuncDecl:
			features = append(features, functionFeatures(node)...)
		case *ast.ValueSpec:
			features = append(features, valueFeatures(node)...)
		case *ast.TypeSpec:
			features = append(features, typeFeatures(node)...)
		default:
			return true
		}
		return false
	})
	return features
}

// functionFeatures gives the signature of a function, or of a method of an exported type.
func functionFeatures(node *ast.FuncDecl) []string {
	name := node.Name.Name
	if node.Recv != nil {
		name = types.ExprString(node.Recv.List[0].Type) + "." + name
	}
	if !ast.IsExported(strings.TrimPrefix(name, "*")) {
		return nil
	}
	return []string{name + " = " + types.ExprString(node.Type)}
}

// valueFeatures gives the names of constants or variables, with their declared types and literal values.
func valueFeatures(node *ast.ValueSpec) []string {
	var features []string
	for i, name := range node.Names {
		features = append(features, name.Name)
		if node.Type != nil {
			features = append(features, name.Name+" type = "+types.ExprString(node.Type))
		}
		if i < len(node.Values) {
			if literal, ok := node.Values[i].(*ast.BasicLit); ok {
				features = append(features, name.Name+" value = "+literal.Value)
			}
		}
	}
	return features
}

// typeFeatures gives the definition of a type. Each field of a struct is a feature, so that fields can be added.
func typeFeatures(node *ast.TypeSpec) []string {
	structType, ok := node.Type.(*ast.StructType)
	if !ok {
		return []string{node.Name.Name + " = " + types.ExprString(node.Type)}
	}

	features := []string{node.Name.Name + " = struct"}
	for _, field := range structType.Fields.List {
		if len(field.Names) == 0 {
			features = append(features, node.Name.Name+" embeds "+types.ExprString(field.Type))
		}
		for _, name := range field.Names {
			features = append(features, node.Name.Name+"."+name.Name+" = "+types.ExprString(field.Type))
		}
	}
	return features
}

// removeParameterNames removes the names of all parameters and results, since a caller cannot depend on them.
func removeParameterNames(file *ast.File) {
	for node := range ast.Preorder(file) {
		if function, ok := node.(*ast.FuncType); ok {
			function.Params, function.Results = withoutNames(function.Params), withoutNames(function.Results)
		}
	}
}

// withoutNames turns the parameters (a, b string) into (string, string).
func withoutNames(parameters *ast.FieldList) *ast.FieldList {
	if parameters == nil {
		return nil
	}
	unnamed := &ast.FieldList{}
	for _, field := range parameters.List {
		for range max(1, len(field.Names)) {
			unnamed.List = append(unnamed.List, &ast.Field{Type: field.Type})
		}
	}
	return unnamed
}

// parseFile parses a Go file, by its path from the root.
func parseFile(t *testing.T, name string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, readFile(t, name), parser.SkipObjectResolution)
	must(t, err)
	return file
}

// sourceFiles lists the Go files below some folders, without tests, by their paths from the root.
func sourceFiles(t *testing.T, folders ...string) []string {
	t.Helper()
	var names []string
	for _, folder := range folders {
		err := fs.WalkDir(os.DirFS(root), folder, func(name string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
				names = append(names, name)
			}
			return err
		})
		must(t, err)
	}
	return names
}
