package floors

import (
	"go/ast"
	"go/token"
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
		"kube/definition/duration.go":   foreign + "the CEL expression of a CRD",
		"kube/objectcheck/custom.go":    foreign + "the API server's",
		"kube/objectcheck/problem.go":   foreign + "the API server's",
		"kube/readiness":                foreign + "those of the scheduler and the controllers of Kubernetes",
		"kube/references/provides.go":   foreign + "the When of a provider, which is a field path",
		"lint/checks/numbers.go":        foreign + "the Text of a value",
		"lint/workspace/policytest.go":  foreign + "the user's policy and its test",
		"policy/compile.go":             foreign + "CEL's",
		"policy/validating/evaluate.go": foreign + "the API server's",

		"gitlab/status": stored + "conditions, which any release of the operator may have written",

		"finding/lower.go":         layout + "the reason of a warning stands once",
		"gitlab/secretgen/plan.go": layout + "a full stop",
	}
}

func TestNoCodeReadsOurOwnMessages(t *testing.T) {
	for _, at := range productCodeThat(t, readsText, mayReadText()) {
		t.Errorf("%s reads a message; give the finding or error a field that holds the fact", at)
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
		if got := nodesThat(t, readsText, "a.go", "package a\nvar _ = "+expression); len(got) != want {
			t.Errorf("%s: got %v, want %d", expression, got, want)
		}
	}
}

// searches matches the functions of package strings and the methods of a regular expression that look into their first argument.
var searches = regexp.MustCompile(`^(Contains|Has(Pre|Suf)fix|Cut(Prefix|Suffix)?|Trim(Pre|Suf)fix|(Last)?Index|Split(N|Seq)?|Count|` +
	`Replace(All)?|(Match|Find|FindAll|ReplaceAll)String\w*)$`)

// readsText reports whether code searches or cuts a message, or compares it with a literal. It goes by the names of fields, so it
// sees no message that was copied to a variable, and no text of an error.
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
		return slices.Contains([]string{"Message", "Remedy", "Rule", "Note", "baseExplanation", "When", "Do", "Copy"}, e.Sel.Name)
	case *ast.BinaryExpr:
		return isMessage(e.X) || isMessage(e.Y)
	case *ast.CallExpr:
		called, ok := e.Fun.(*ast.SelectorExpr)
		texts := []string{"Message", "Text", "Statement", "RemedyText"}
		return ok && len(e.Args) == 0 && slices.Contains(texts, called.Sel.Name)
	}
	return false
}
