//go:build bridge

package cases_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// After a random edit, diff gives each changed path exactly one verdict: compared, harmless or unread. It prints "No
// changes" only if all are harmless.
func TestEveryChangedPathGetsAVerdict(t *testing.T) {
	names := selectCases(t, selection{
		appliesTo:    storedCase.isChange,
		alwaysSample: []string{"never-named", "visible-effect"},
		atLeast:      10,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)
			dir := filepath.Join(work, "old")
			files := editableFiles(t, dir)
			c.initRevision(t, dir)
			run(t, dir, "git", "add", "--force", ".")
			commitAll(t, dir)

			random := randomFor(name)
			random.Uint64() // The first number has chosen the case.
			for _, action := range []string{"edit", "extend", "add", "delete"} {
				file := files[random.IntN(len(files))]
				if action == "add" {
					file = path.Join(path.Dir(file), "added"+[]string{".yaml", ".json", ".sh"}[random.IntN(3)])
				}
				changeFile(t, action, filepath.Join(dir, file))
				must(t, os.WriteFile(filepath.Join(dir, "NOTES.md"), []byte(action), 0o644))

				checkVerdict(t, dir, action, file)

				run(t, dir, "git", "checkout", "-q", ".")
				run(t, dir, "git", "clean", "-qfd")
			}
		})
	}
}

// changeFile deletes a file, extends it with a key, or fills it with invalid YAML.
func changeFile(t *testing.T, action, file string) {
	t.Helper()

	switch action {
	case "delete":
		must(t, os.Remove(file))
	case "extend": // Most files stay valid, and a file of values renders as before.
		text, err := os.ReadFile(file)
		must(t, err)
		must(t, os.WriteFile(file, append(text, "\nunusedKey: 1\n"...), 0o644))
	default:
		must(t, os.WriteFile(file, []byte("nonsense: [{{ 1\n"), 0o644))
	}
}

// checkVerdict runs diff on a working tree in which one file and NOTES.md have changed.
func checkVerdict(t *testing.T, dir, action, file string) {
	t.Helper()

	report := filepath.Join(t.TempDir(), "diff.json")
	text, code := output(t, inProcess, dir, "diff", "--base", "HEAD", "--report", "diff-json="+report)
	if code == 2 && len(text) == 0 {
		return // The configuration needs the file, and the command refuses to run.
	}

	data, err := os.ReadFile(report)
	must(t, err)
	var found diffOutput
	must(t, json.Unmarshal(data, &found))

	paths := found.ChangedPaths
	settings, _ := os.ReadFile(filepath.Join(dir, ".portcullis.yaml")) // Most cases have none.
	all := slices.Concat(paths["compared"], paths["harmless"], paths["unread"])
	isHarmless := slices.Contains(paths["harmless"], file)
	saysNoChanges := bytes.Contains(text, []byte("No changes"))
	withoutEffect := slices.Contains(paths["withoutVisibleEffect"], file)
	isEmpty := len(found.Releases)+len(found.Hazards) == 0
	deletesCopyOfRoot := action == "delete" && strings.Contains(t.Name(), "dead-copy") &&
		path.Base(file) == "application.yaml"

	var problem string
	switch {
	case len(all) != 2 || !slices.Contains(all, file) || !slices.Contains(paths["harmless"], "NOTES.md"):
		problem = "each changed file must have one verdict"
	case isHarmless && !bytes.Contains(settings, []byte("exclude")) && !deletesCopyOfRoot:
		problem = "the file counts as harmless, although nothing excludes it"
	case saysNoChanges != isHarmless:
		problem = `"No changes" must mean that every file is harmless`
	case (withoutEffect || slices.Contains(paths["unread"], file)) && !bytes.Contains(text, []byte(file)):
		problem = "a file that the diff does not account for must be named"
	case withoutEffect && len(found.Releases) > 0:
		problem = "the only edit is said to have no effect, but a release changes"
	case slices.Contains(paths["compared"], file) && isEmpty && !withoutEffect:
		problem = "the file counts as compared, but the diff shows nothing of it"
	default:
		return
	}

	t.Errorf("seed %d, %s %s: %s: %v\n%s", *seed, action, file, problem, paths, text)
}

// editableFiles lists the files below a folder that are neither hidden nor Markdown.
func editableFiles(t *testing.T, dir string) []string {
	t.Helper()

	var files []string
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && !strings.HasPrefix(entry.Name(), ".") && path.Ext(file) != ".md" {
			files = append(files, file)
		}
		return err
	}))
	return files
}
