package floors

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayReadText lists the files and folders below internal/ that search or cut a message, each with its reason.
func mayReadText() map[string]string {
	const foreign, stored, layout = "the words are not ours: ", "a stored format: ", "it lays out text, whatever that says: "
	return map[string]string{
		"gitlab/plan/placeholder.go":    foreign + "a value that the chart quotes",
		"gitops/fluxrelease.go":         foreign + "the chart version in a value that the API server quotes",
		"gitops/postrender.go":          foreign + "Kustomize's, and a quoted variable",
		"harbor/kind":                   foreign + "Harbor's",
		"harborclient":                  foreign + "Harbor's",
		"kube/objectcheck/custom.go":    foreign + "the API server's",
		"kube/objectcheck/problem.go":   foreign + "the API server's; Identity takes the Remedy out",
		"lint/checks/numbers.go":        foreign + "the Text of a value",
		"lint/workspace/policytest.go":  foreign + "the user's policy and its test",
		"policy/compile.go":             foreign + "CEL's",
		"policy/validating/evaluate.go": foreign + "the API server's",

		"gitlabchart/binding":               stored + "the descriptions of places in the version record",
		"lint/changechecks/gitlabrename.go": stored + "the descriptions of gitlabchart/binding",
		"gitlab/plan/skipped.go":            stored + "the digest of a message in the status",
		"gitlab/status":                     stored + "conditions, which any release of the operator may have written",

		"finding/finding.go":       layout + "the Remedy stands once",
		"gitlab/plan/disclose.go":  layout + "it compares what a reader would see, without the suffix that the plan itself appended",
		"gitlab/secretgen/plan.go": layout + "a full stop",
		"lint/fleet/defaults.go":   "it still depends on our wording: the suffix of a softened finding",
		"lint/report/terminal.go":  layout + "the Remedy gets its own line",
	}
}

func TestNoCodeReadsOurOwnMessages(t *testing.T) {
	tree, excepted := os.DirFS("../../.."), mayReadText()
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
		for _, at := range textReads(t, file, string(code)) {
			t.Errorf("%s reads a message; give the finding or error a field that holds the fact", at)
		}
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
}

func TestReadingAMessageIsToldFromWritingOne(t *testing.T) {
	for expression, want := range map[string]int{
		`strings.HasSuffix(f.Message, "more like it")`: 1,
		`strings.Contains(f.Text()+f.Value, "x")`:      1,
		`strings.CutPrefix(p.Remedy, "did you mean ")`: 1,
		`pattern.FindStringSubmatch(p.Rule)`:           1,
		`f.Remedy == "remove it"`:                      1,
		`f.Remedy == ""`:                               0,
		`a.Message == b.Message`:                       0,
		`strings.TrimPrefix(f.Field+f.Message, ": ")`:  0,
		`strings.HasPrefix(f.Field, "spec.")`:          0,
	} {
		if got := textReads(t, "a.go", "package a\nvar _ = "+expression); len(got) != want {
			t.Errorf("%s: got %v, want %d", expression, got, want)
		}
	}
}

// searches matches the functions of package strings and the methods of a regular expression that look into their first argument.
var searches = regexp.MustCompile(`^(Contains|Has(Pre|Suf)fix|Cut(Prefix|Suffix)?|Trim(Pre|Suf)fix|(Last)?Index|Split(N|Seq)?|Count|` +
	`Replace(All)?|(Match|Find|FindAll|ReplaceAll)String\w*)$`)

// textReads returns where a file searches or cuts a message, or compares it with a literal. It goes by the names of fields, so it
// sees no message that was copied to a variable, and no text of an error.
func textReads(t *testing.T, file, code string) []token.Position {
	t.Helper()
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, file, code, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var out []token.Position
	ast.Inspect(parsed, func(n ast.Node) bool {
		if readsText(n) {
			out = append(out, files.Position(n.Pos()))
		}
		return true
	})
	return out
}

func readsText(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		_, literal := text(n.Y)
		return (n.Op == token.EQL || n.Op == token.NEQ) && literal != "" && isMessage(n.X)
	case *ast.CallExpr:
		called, ok := n.Fun.(*ast.SelectorExpr)
		if !ok || len(n.Args) == 0 || !searches.MatchString(called.Sel.Name) {
			return false
		}
		_, joined := n.Args[0].(*ast.BinaryExpr)
		dropsSeparator := joined && strings.HasPrefix(called.Sel.Name, "Trim")
		return !dropsSeparator && isMessage(n.Args[0])
	}
	return false
}

func isMessage(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return slices.Contains([]string{"Message", "Remedy", "Rule", "Note", "said"}, e.Sel.Name)
	case *ast.BinaryExpr:
		return isMessage(e.X) || isMessage(e.Y)
	case *ast.CallExpr:
		called, ok := e.Fun.(*ast.SelectorExpr)
		return ok && len(e.Args) == 0 && slices.Contains([]string{"Message", "Text"}, called.Sel.Name)
	}
	return false
}
