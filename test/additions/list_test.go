package additions_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/additions"
)

func TestParseListNamesAMalformedEntry(t *testing.T) {
	tests := []struct {
		name    string
		entry   string
		wantErr string
	}{
		{name: "an unknown key", entry: "verdict: harmless, reason: r, value: [a]", wantErr: `unknown field "value"`},
		{name: "an unknown verdict", entry: "verdict: fine, reason: r, values: [a]", wantErr: `unknown verdict "fine"`},
		{name: "no reason", entry: "verdict: harmless, values: [a]", wantErr: "10.4.0, entry 1: the reason is missing"},
		{name: "no rule", entry: "verdict: covered, reason: r, values: [a]", wantErr: "the rule is missing"},
		{name: "a needless rule", entry: "verdict: harmless, rule: a.B", wantErr: "takes a rule"},
		{name: "no name", entry: "verdict: harmless, reason: r", wantErr: "no addition is named"},
		{name: "a name twice", entry: "verdict: harmless, reason: r, values: [a, a]", wantErr: "is listed twice"},
		{name: "a pattern for all", entry: "verdict: harmless, reason: r, values: ['**.**']", wantErr: "names no key"},
		{name: "a pattern for kinds", entry: "verdict: harmless, reason: r, kinds: [kas/**]", wantErr: "only values"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := additions.ParseList([]byte("- {chart: 10.4.0, entries: [{" + tt.entry + "}]}"))

			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("ParseList() error = %v, want it to contain %q", err, tt.wantErr)
			}
		})
	}
}

func TestParseListRequiresTheChartOfASection(t *testing.T) {
	for _, text := range []string{"- entries: []", "- chart: next"} {
		if _, err := additions.ParseList([]byte(text)); err == nil {
			t.Errorf("ParseList(%q) succeeded, want an error", text)
		}
	}
}

func TestEachRuleInTheCommittedListExists(t *testing.T) {
	list, err := additions.CommittedList()
	if err != nil {
		t.Fatalf("CommittedList() error = %v", err)
	}

	namesByFolder := map[string]map[string]bool{}
	for _, section := range list {
		for _, entry := range section.Entries {
			if entry.Rule == "" {
				continue
			}

			folder, name, _ := strings.Cut(entry.Rule, ".")
			if namesByFolder[folder] == nil {
				namesByFolder[folder] = declaredNames(t, filepath.Join("../..", folder))
			}
			if !namesByFolder[folder][name] {
				t.Errorf("chart %s names the rule %q, which is not declared", section.Chart, entry.Rule)
			}
		}
	}
}

// declaredNames returns the names of the functions, constants and variables in the Go files of a folder.
func declaredNames(t *testing.T, folder string) map[string]bool {
	t.Helper()

	paths, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil {
		t.Fatalf("listing %s: %v", folder, err)
	}

	names := map[string]bool{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatalf("parsing %s: %v", path, err)
		}

		for node := range ast.Preorder(file) {
			switch declaration := node.(type) {
			case *ast.FuncDecl:
				names[declaration.Name.Name] = true
			case *ast.ValueSpec:
				for _, name := range declaration.Names {
					names[name.Name] = true
				}
			}
		}
	}
	return names
}
