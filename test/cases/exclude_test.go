//go:build bridge

package cases_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	sourcePath = regexp.MustCompile(`\bpath: ["']?(?:\./)?(\w[\w/-]*)["']?[\s,}]`)
	// ownerKind matches what may be a root, or what a root needs.
	ownerKind = regexp.MustCompile(`argoproj\.io/v1|(kustomize|source)\.toolkit\.fluxcd\.io/v1|controlplane\.io`)
)

// To exclude a folder that a Kustomization or an Application names takes none of its objects out of the diff.
func TestExcludeHidesNothingThatAnOwnerApplies(t *testing.T) {
	for _, name := range sampled(t, testCase.isChange, "misspelt-namespace") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			checkout(t, name, work)
			folders := leafSources(t, work)
			settings := filepath.Join(work, "new", ".portcullis.yaml")
			if _, err := os.Stat(settings); err == nil || len(folders) == 0 {
				return
			}
			want := ownedChanges(t, work)
			folder := folders[randomFor(name+" exclude").IntN(len(folders))]
			must(t, os.WriteFile(settings, fmt.Appendf(nil, "version: 1\nexclude: [%q]\n", folder), 0o644))
			got := ownedChanges(t, work)
			for _, change := range want {
				if !slices.Contains(got, change) {
					t.Errorf("seed %d: excluding %s hides %s", *seed, folder, change)
				}
			}
		})
	}
}

// leafSources returns the paths that owners name, and that hold no owner themselves.
func leafSources(t *testing.T, work string) []string {
	t.Helper()
	var folders, owners []string
	must(t, filepath.WalkDir(work, func(file string, _ os.DirEntry, err error) error {
		text, _ := os.ReadFile(file) // A folder has no text.
		if ownerKind.Match(text) {
			owners = append(owners, strings.TrimPrefix(file, work))
			for _, match := range sourcePath.FindAllSubmatch(text, -1) {
				folders = append(folders, strings.TrimSuffix(string(match[1]), "/"))
			}
		}
		return err
	}))
	return slices.DeleteFunc(folders, func(folder string) bool { return strings.Contains(strings.Join(owners, " "), "/"+folder+"/") })
}

// ownedChanges returns the objects that the diff lists below a Kustomization or an Application.
func ownedChanges(t *testing.T, work string) []string {
	t.Helper()
	text, _ := output(t, inProcess, work, "diff", "-o", "json", "--base", "old", "new")
	var found diffOutput
	if len(text) > 0 {
		must(t, json.Unmarshal(text, &found))
	}
	var out []string
	for _, r := range found.Releases {
		hasOwner := strings.HasPrefix(r.Name, "Kustomization ") || strings.HasPrefix(r.Name, "Application ")
		if hasOwner && !strings.Contains(r.Name, "not applied") {
			for _, o := range r.Objects {
				out = append(out, fmt.Sprint(o.Kind, " ", o.Name))
			}
		}
	}
	return out
}
