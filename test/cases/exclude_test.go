//go:build bridge

package cases_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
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
	names := selectCases(t, selection{
		appliesTo: func(c storedCase) bool {
			_, hasSettings := readTexts(t, c.files)["new/.portcullis.yaml"]
			return c.isChange() && !hasSettings && len(leafSources(t, c.files)) > 0
		},
		alwaysSample: []string{"misspelt-namespace"},
		atLeast:      5,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			checkout(t, name, work)
			want := ownedChanges(t, work)

			settings := filepath.Join(work, "new", ".portcullis.yaml")
			folders := leafSources(t, os.DirFS(work))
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
func leafSources(t *testing.T, files fs.FS) []string {
	t.Helper()

	var folders, ownerFiles []string
	must(t, fs.WalkDir(files, ".", func(file string, _ fs.DirEntry, err error) error {
		text, _ := fs.ReadFile(files, file) // A folder has no text.
		if file != "case.json" && ownerKind.Match(text) {
			ownerFiles = append(ownerFiles, "/"+file)
			for _, match := range sourcePath.FindAllSubmatch(text, -1) {
				folders = append(folders, strings.TrimSuffix(string(match[1]), "/"))
			}
		}
		return err
	}))

	holdsOwner := func(folder string) bool { return strings.Contains(strings.Join(ownerFiles, " "), "/"+folder+"/") }
	return slices.DeleteFunc(folders, holdsOwner)
}

// ownedChanges returns the objects that the diff lists below a Kustomization or an Application.
func ownedChanges(t *testing.T, work string) []string {
	t.Helper()

	text, _ := output(t, inProcess, work, "diff", "-o", "json", "--base", "old", "new")
	var diff diffOutput
	if len(text) > 0 {
		must(t, json.Unmarshal(text, &diff))
	}

	var changed []string
	for _, release := range diff.Releases {
		hasOwner := strings.HasPrefix(release.Name, "Kustomization ") || strings.HasPrefix(release.Name, "Application ")
		if hasOwner && !strings.Contains(release.Name, "not applied") {
			for _, object := range release.Objects {
				changed = append(changed, fmt.Sprint(object.Kind, " ", object.Name))
			}
		}
	}

	return changed
}
