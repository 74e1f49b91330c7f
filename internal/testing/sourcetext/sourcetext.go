// Package sourcetext finds the texts and commands that the programs can print, by reading their source.
// A test that starts from them also covers the messages that are added later.
package sourcetext

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// Text is a string of the source. A part that is computed at run time stands as its Go expression between angle
// quotes: "kubectl delete job -n ‹namespace› ‹job.Name›".
type Text struct {
	// File is relative to the root of the module.
	File     string
	Template string
}

// formatVerb matches "%s" or "%[2]s", and captures the number of the argument.
var formatVerb = regexp.MustCompile(`%(?:\[(\d)\])?[sqdvw]`)

// Texts returns the strings of the product in the module at root.
func Texts(tb testing.TB, root string) []Text {
	tb.Helper()

	var texts []Text
	for _, file := range sourceFiles(tb, root) {
		syntax, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, parser.SkipObjectResolution)
		if err != nil {
			tb.Fatal(err)
		}

		ast.Inspect(syntax, func(node ast.Node) bool {
			template, isText := templateOf(node)
			if isText {
				texts = append(texts, Text{File: file, Template: template})
			}
			return !isText
		})
	}
	return texts
}

// sourceFiles returns the product's Go files, relative to root.
func sourceFiles(tb testing.TB, root string) []string {
	tb.Helper()

	var files []string
	for _, folder := range []string{"cmd", "internal", "webhooks"} {
		err := fs.WalkDir(os.DirFS(root), folder, func(file string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.Name() == "testdata", file == "internal/testing":
				return fs.SkipDir
			case entry.Name() == "storedkeys.go": // These strings look like messages, but are never printed.
			case strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go"):
				files = append(files, file)
			}
			return nil
		})
		if err != nil {
			tb.Fatal(err)
		}
	}
	return files
}

// templateOf returns the template of a string literal, of a concatenation, or of a call that formats a text.
func templateOf(node ast.Node) (template string, isText bool) {
	switch node := node.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(node.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		if node.Op == token.ADD {
			return templateOrVariable(node.X) + templateOrVariable(node.Y), true
		}
	case *ast.CallExpr:
		return templateOfCall(node)
	}
	return "", false
}

// templateOfCall returns the template of a call of Sprintf, Errorf or kubectl.
func templateOfCall(call *ast.CallExpr) (template string, isText bool) {
	function, isSelector := call.Fun.(*ast.SelectorExpr)
	if !isSelector {
		return "", false
	}

	switch function.Sel.Name {
	case "Sprintf", "Errorf":
		format, isLiteral := templateOf(call.Args[0])
		return fillFormat(format, call.Args[1:]), isLiteral
	case "kubectl": // The status command builds its commands from words, which it quotes.
		words := []string{"kubectl"}
		for _, argument := range call.Args {
			words = append(words, templateOrVariable(argument))
		}
		return strings.Join(words, " "), !call.Ellipsis.IsValid()
	}
	return "", false
}

// fillFormat replaces each verb of a format with the template of its argument.
func fillFormat(format string, arguments []ast.Expr) string {
	position := 0
	return formatVerb.ReplaceAllStringFunc(format, func(verb string) string {
		position++
		if explicit, err := strconv.Atoi(formatVerb.FindStringSubmatch(verb)[1]); err == nil {
			position = explicit
		}
		if position > len(arguments) {
			return verb
		}
		return templateOrVariable(arguments[position-1])
	})
}

// templateOrVariable returns the template of a text, and any other expression between angle quotes.
func templateOrVariable(expression ast.Expr) string {
	if template, isText := templateOf(expression); isText {
		return template
	}
	return "‹" + types.ExprString(expression) + "›"
}
