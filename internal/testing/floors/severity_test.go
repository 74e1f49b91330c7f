package floors

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"
)

func TestOnePlaceLowersAFinding(t *testing.T) {
	excepted := map[string]string{
		"finding/lower.go":            "it is that place",
		"kube/objectcheck/problem.go": "Problem.Warn takes the severity from there",
		"gitlab/status":               "the problems of a running instance are no findings",
	}
	for _, at := range productCodeThat(t, lowersSeverity, excepted) {
		t.Errorf("%s may lower a severity; call Lower or Warn with the reason", at)
	}
}

func TestOnePlaceHidesAFinding(t *testing.T) {
	excepted := map[string]string{
		"lint/hide.go":               "it is that place",
		"lint/changechecks/merge.go": "an entry of the base joins the result without what was found there",
		"lint/compare/existing.go":   "it sorts what Hide has left",
		"lint/workspace/build.go":    "it keeps findings from the ignores, and puts them back",
		"cli/offline/upgrade.go":     "a copy of an entry starts without findings",
	}
	for _, at := range productCodeThat(t, dropsFindings, excepted) {
		t.Errorf("%s may drop findings; call Entry.Hide with the reason", at)
	}
}

func TestLoweringAndHidingAreToldFromRaisingAndAdding(t *testing.T) {
	for statement, want := range map[string]int{
		`f.Severity = finding.Warning`:                      1,
		`f.Code, all[i].Severity = code, severity`:          1,
		`f.Severity, f.Code = finding.Error, code`:          0,
		`f = finding.Fault{Severity: finding.Warning}`:      0,
		`e.Findings = slices.DeleteFunc(e.Findings, isOld)`: 1,
		`e.Findings = kept`:                                 1,
		`e.Findings = append(e.Findings, f)`:                0,
		`e.Findings[i] = f`:                                 0,
	} {
		either := func(n ast.Node) bool { return lowersSeverity(n) || dropsFindings(n) }
		if got := nodesThat(t, either, "a.go", "package a\nfunc _() {"+statement+"}"); len(got) != want {
			t.Errorf("%s: got %v, want %d", statement, got, want)
		}
	}
}

func lowersSeverity(n ast.Node) bool { return assignsOtherThan(n, "Severity", "finding.Error") }

func dropsFindings(n ast.Node) bool {
	return assignsOtherThan(n, "Findings", "append(", "slices.Concat(", "slices.Clone(")
}

// assignsOtherThan reports whether a statement gives a field a value that starts in none of some ways.
func assignsOtherThan(n ast.Node, field string, starts ...string) bool {
	assignment, ok := n.(*ast.AssignStmt)
	if !ok {
		return false
	}
	for i, target := range assignment.Lhs {
		if selector, ok := target.(*ast.SelectorExpr); !ok || selector.Sel.Name != field {
			continue
		}
		value := types.ExprString(assignment.Rhs[min(i, len(assignment.Rhs)-1)])
		if !slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(value, start) }) {
			return true
		}
	}
	return false
}
