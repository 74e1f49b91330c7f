package remote

import "testing"

func TestIgnoreCombinesSourceIgnoreFilesWithThePatternsOfTheSource(t *testing.T) {
	files := filesOf(map[string]string{
		".sourceignore":      "# all\r\n/*\r\n!/apps/\r\n!/deep/down/\r\n*.bak.yaml\r\n",
		"apps/.sourceignore": "old/\n/top.yaml\n",
	})
	ignore := NewIgnore(files, Filter{Patterns: "apps/**/test.yaml\n!apps/old/kept.yaml"})

	tests := []struct {
		name         string
		file         string
		wantExcluded bool
	}{
		{name: "a wildcard excludes a file at the root", file: "a.yaml", wantExcluded: true},
		{name: "a wildcard excludes a folder at the root", file: "docs/a.yaml", wantExcluded: true},
		{name: "an exception keeps a folder", file: "apps/a.yaml"},
		{name: "an exception works inside an excluded folder", file: "deep/down/a.yaml"},
		{name: "a later pattern wins over an exception", file: "apps/x/a.bak.yaml", wantExcluded: true},
		{name: "a folder pattern matches at any depth", file: "apps/x/old/a.yaml", wantExcluded: true},
		{name: "a folder pattern does not match a file", file: "apps/x/old"},
		{name: "an anchored pattern matches in its folder", file: "apps/top.yaml", wantExcluded: true},
		{name: "an anchored pattern does not match deeper", file: "apps/x/top.yaml"},
		{name: "a pattern of the source excludes a file", file: "apps/test.yaml", wantExcluded: true},
		{name: "an exception of the source wins over the files", file: "apps/old/kept.yaml"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ignore.Excludes(tt.file); got != tt.wantExcluded {
				t.Errorf("Excludes(%q) = %t, want %t", tt.file, got, tt.wantExcluded)
			}
		})
	}
}

func TestSparseCheckoutExcludesEverythingOutsideItsFolders(t *testing.T) {
	spec := map[string]any{"sparseCheckout": []any{"./apps/web", "infra/"}, "ignore": "!/apps/db"}
	source := ReadGitRepository(map[string]any{"spec": spec})
	ignore := NewIgnore(filesOf(map[string]string{".sourceignore": "infra"}), source.Ignore)

	tests := []struct {
		name         string
		file         string
		wantExcluded bool
	}{
		{name: "keeps a listed folder", file: "apps/web/a.yaml"},
		{name: "keeps a folder that starts with a listed name", file: "apps/webhook/a.yaml"},
		{name: "does not read a .sourceignore outside the folders", file: "infra/a.yaml"},
		{name: "excludes another folder despite an exception", file: "apps/db/a.yaml", wantExcluded: true},
		{name: "excludes a file at the root", file: "a.yaml", wantExcluded: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ignore.Excludes(tt.file); got != tt.wantExcluded {
				t.Errorf("Excludes(%q) = %t, want %t", tt.file, got, tt.wantExcluded)
			}
		})
	}
}
