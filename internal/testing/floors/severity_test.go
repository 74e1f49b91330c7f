package floors

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// A user must be able to learn why a finding is only a warning, or is not shown. These tests search the product's
// source for code that bypasses the functions that record the reason. Exceptions are paths below internal/.

func TestOnlyLowerReducesTheSeverityOfAFinding(t *testing.T) {
	exceptions := map[string]string{
		"finding/lower.go":            "it defines Lower",
		"kube/objectcheck/problem.go": "Problem.Warn takes the severity from Lower",
		"gitlab/status":               "the problems of a running instance are no findings",
	}

	for _, position := range findInProduct(t, lowersSeverity, exceptions) {
		t.Errorf("%s may lower a severity; call Lower or Warn with the reason", position)
	}
}

func TestOnlyHideDropsAFinding(t *testing.T) {
	exceptions := map[string]string{
		"lint/hide.go":               "it defines Hide",
		"lint/changechecks/merge.go": "an entry of the base joins the result without what was found there",
		"lint/compare/existing.go":   "it sorts what Hide has left",
		"lint/workspace/build.go":    "it keeps findings from the ignores, and puts them back",
		"cli/offline/upgrade.go":     "a copy of an entry starts without findings",
	}

	for _, position := range findInProduct(t, dropsFindings, exceptions) {
		t.Errorf("%s may drop findings; call Entry.Hide with the reason", position)
	}
}

func TestTheSearchMatchesLoweringAndDroppingButNotRaisingOrAdding(t *testing.T) {
	lowersOrDrops := func(node ast.Node) bool { return lowersSeverity(node) || dropsFindings(node) }

	tests := []struct {
		name        string
		code        string
		wantMatches int
	}{
		{name: "lowering to a warning", code: `f.Severity = finding.Warning`, wantMatches: 1},
		{name: "assigning an unknown severity", code: `f.Code, all[i].Severity = code, severity`, wantMatches: 1},
		{name: "deleting findings", code: `e.Findings = slices.DeleteFunc(e.Findings, isOld)`, wantMatches: 1},
		{name: "replacing all findings", code: `e.Findings = kept`, wantMatches: 1},
		{name: "raising to an error is allowed", code: `f.Severity, f.Code = finding.Error, code`},
		{name: "raising inside package finding is allowed", code: `f.Severity = Error`},
		{name: "creating a warning is allowed", code: `f = finding.Fault{Severity: finding.Warning}`},
		{name: "adding a finding is allowed", code: `e.Findings = append(e.Findings, f)`},
		{name: "replacing one finding is allowed", code: `e.Findings[i] = f`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			matches := findInFile(t, lowersOrDrops, "a.go", "package a\nfunc _() {"+tt.code+"}")

			if len(matches) != tt.wantMatches {
				t.Errorf("%s has %d matches, want %d", tt.code, len(matches), tt.wantMatches)
			}
		})
	}
}

// lowersSeverity reports whether a statement sets a Severity to anything but an error.
func lowersSeverity(node ast.Node) bool {
	return assignsOtherThan(node, "Severity", "finding.Error", "Error")
}

// dropsFindings reports whether a statement sets Findings other than by extending or copying a list.
func dropsFindings(node ast.Node) bool {
	return assignsOtherThan(node, "Findings", "append(", "slices.Concat(", "slices.Clone(")
}

// assignsOtherThan reports whether a statement gives a field a value whose source has none of the allowed prefixes.
func assignsOtherThan(node ast.Node, field string, allowedPrefixes ...string) bool {
	assignment, ok := node.(*ast.AssignStmt)
	if !ok {
		return false
	}

	for i, target := range assignment.Lhs {
		if selector, ok := target.(*ast.SelectorExpr); !ok || selector.Sel.Name != field {
			continue
		}

		// In "a, b = f()", all targets share one expression.
		value := types.ExprString(assignment.Rhs[min(i, len(assignment.Rhs)-1)])
		if !slices.ContainsFunc(allowedPrefixes, func(prefix string) bool { return strings.HasPrefix(value, prefix) }) {
			return true
		}
	}
	return false
}
