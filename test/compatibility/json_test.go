package compatibility_test

import (
	"go/ast"
	"go/types"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file describes the output of -o json for TestReleasedInterfacesStillExist, in lines such as
// "json validate .results[].code". It reads the keys from the Go types, since no single run prints all of them.

const modulePrefix = "github.com/portcullis-operator/portcullis/"

// jsonOutput is a JSON document of the CLI that the manual describes.
type jsonOutput struct {
	command string
	// page describes the keys.
	page string
	// folder is the package that has the declaration.
	folder string
	// declaration names the document's type, or a function whose first struct type is the document.
	declaration string
}

var jsonOutputs = []jsonOutput{
	{
		command:     "validate",
		page:        "docs/reference/output.md",
		folder:      "internal/lint/report",
		declaration: "writeJSONReport",
	},
	{
		command:     "diff",
		page:        "docs/reference/output.md",
		folder:      "internal/lint/compare",
		declaration: "Diff",
	},
	{
		command:     "plan secrets",
		page:        "docs/reference/output.md",
		folder:      "internal/cli/offline",
		declaration: "writePlans",
	},
	{
		command:     "plan upgrade",
		page:        "docs/reference/output.md",
		folder:      "internal/cli/offline",
		declaration: "writeUpgrades",
	},
	{
		command:     "status",
		page:        "docs/gitlab/status.md",
		folder:      "internal/gitlab/status",
		declaration: "Report",
	},
}

// prefix starts each feature of the output.
func (o jsonOutput) prefix() string { return "json " + o.command + " " }

// jsonFeatures lists all keys of the outputs.
func jsonFeatures(t *testing.T) []string {
	t.Helper()
	source := sourceTypes{t: t, packages: map[string][]goFile{}}

	var features []string
	for _, output := range jsonOutputs {
		file, document := source.find(output.folder, output.declaration)
		if document == nil {
			t.Fatalf("%s does not declare %s; correct jsonOutputs", output.folder, output.declaration)
		}
		features = append(features, source.keys(output.prefix(), file, document)...)
	}
	return features
}

var (
	inlineCode = regexp.MustCompile("`[^`\n]+`")
	word       = regexp.MustCompile(`\w+`)
)

// withoutUndocumentedJSONKeys drops a key unless its page names it, and each key above it, in inline code.
func withoutUndocumentedJSONKeys(t *testing.T, features []string) []string {
	t.Helper()
	features = slices.Clone(features)

	for _, output := range jsonOutputs {
		code := inlineCode.FindAllString(string(readFile(t, output.page)), -1)
		documented := word.FindAllString(strings.Join(code, " "), -1)
		isUndocumented := func(key string) bool { return !slices.Contains(documented, key) }

		features = slices.DeleteFunc(features, func(feature string) bool {
			keyPath, isOfOutput := strings.CutPrefix(feature, output.prefix())
			return isOfOutput && slices.ContainsFunc(word.FindAllString(keyPath, -1), isUndocumented)
		})
	}
	return features
}

// goFile is a parsed file, with the folder of its package.
type goFile struct {
	*ast.File

	folder string
}

// sourceTypes follows the types of this module through its source, without compiling it.
type sourceTypes struct {
	t *testing.T
	// packages has the files that were parsed so far, by folder.
	packages map[string][]goFile
}

// keys lists the JSON keys below a value whose type is written in a file. A type of another module has none.
func (s sourceTypes) keys(keyPath string, file goFile, valueType ast.Expr) []string {
	switch valueType := valueType.(type) {
	case *ast.StarExpr:
		return s.keys(keyPath, file, valueType.X)
	case *ast.ArrayType:
		return s.keys(keyPath+"[]", file, valueType.Elt)
	case *ast.MapType:
		return s.mapKeys(keyPath, file, valueType)
	case *ast.StructType:
		return s.structKeys(keyPath, file, valueType)
	case *ast.Ident, *ast.SelectorExpr:
		declaringFile, definition := s.find(file.resolve(valueType))
		return s.keys(keyPath, declaringFile, definition)
	default:
		return nil
	}
}

// structKeys lists the key of each field with a JSON name, and the keys below it. An embedded field adds its own keys.
func (s sourceTypes) structKeys(keyPath string, file goFile, structType *ast.StructType) []string {
	var keys []string
	for _, field := range structType.Fields.List {
		name := jsonName(field)
		switch {
		case name == "" && len(field.Names) == 0:
			keys = append(keys, s.keys(keyPath, file, field.Type)...)
		case name != "" && name != "-":
			keys = append(keys, keyPath+"."+name)
			keys = append(keys, s.keys(keyPath+"."+name, file, field.Type)...)
		}
	}
	return keys
}

// mapKeys lists the string constants of a map's key type, such as the reasons in summary.hidden.
func (s sourceTypes) mapKeys(keyPath string, file goFile, mapType *ast.MapType) []string {
	folder, keyType := file.resolve(mapType.Key)

	var keys []string
	for _, declaringFile := range s.files(folder) {
		for node := range ast.Preorder(declaringFile.File) {
			constant, ok := node.(*ast.ValueSpec)
			if !ok || len(constant.Values) != 1 {
				continue
			}

			_, declaredType := declaringFile.resolve(constant.Type)
			if literal, ok := constant.Values[0].(*ast.BasicLit); ok && declaredType == keyType {
				keys = append(keys, keyPath+"."+strings.Trim(literal.Value, `"`))
			}
		}
	}
	return keys
}

// find returns the definition of a package's type, or else the first struct type in its function of that name.
// The type is nil if the package has neither.
func (s sourceTypes) find(folder, name string) (goFile, ast.Expr) {
	for _, file := range s.files(folder) {
		if definition := file.typeNamed(name); definition != nil {
			return file, definition
		}
	}
	for _, file := range s.files(folder) {
		if definition := file.firstStructIn(name); definition != nil {
			return file, definition
		}
	}
	return goFile{}, nil
}

// files returns the files of a package, without tests. The folder "" stands for another module, and has none.
func (s sourceTypes) files(folder string) []goFile {
	if folder == "" || s.packages[folder] != nil {
		return s.packages[folder]
	}

	for _, name := range sourceFiles(s.t, folder) {
		if path.Dir(name) == folder {
			s.packages[folder] = append(s.packages[folder], goFile{File: parseFile(s.t, name), folder: folder})
		}
	}
	return s.packages[folder]
}

// resolve returns the folder and the name of a named type. The folder is "" for a type of another module.
func (f goFile) resolve(typeName ast.Expr) (folder, name string) {
	switch typeName := typeName.(type) {
	case *ast.Ident:
		return f.folder, typeName.Name
	case *ast.SelectorExpr:
		return f.importedFolder(types.ExprString(typeName.X)), typeName.Sel.Name
	default:
		return "", ""
	}
}

// importedFolder returns the folder of the package that the file imports under a name, or "" for another module.
func (f goFile) importedFolder(packageName string) string {
	for _, imported := range f.Imports {
		folder, isOurs := strings.CutPrefix(strings.Trim(imported.Path.Value, `"`), modulePrefix)
		name := path.Base(folder)
		if imported.Name != nil {
			name = imported.Name.Name
		}
		if isOurs && name == packageName {
			return folder
		}
	}
	return ""
}

// typeNamed returns the definition of a type at the top level of the file, or nil.
func (f goFile) typeNamed(name string) ast.Expr {
	for _, declaration := range f.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok {
			continue
		}

		for _, spec := range group.Specs {
			if spec, ok := spec.(*ast.TypeSpec); ok && spec.Name.Name == name {
				return spec.Type
			}
		}
	}
	return nil
}

// firstStructIn returns the first struct type in a function or method of the file, or nil.
func (f goFile) firstStructIn(functionName string) ast.Expr {
	for _, declaration := range f.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Name.Name != functionName {
			continue
		}

		for node := range ast.Preorder(function) {
			if structType, ok := node.(*ast.StructType); ok {
				return structType
			}
		}
	}
	return nil
}

// jsonName returns the name in the json tag of a field, or "".
func jsonName(field *ast.Field) string {
	if field.Tag == nil {
		return ""
	}

	tag := reflect.StructTag(strings.Trim(field.Tag.Value, "`"))
	name, _, _ := strings.Cut(tag.Get("json"), ",")
	return name
}
