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

// Every changed path gets exactly one verdict. A file counts as compared only if it matters: with nonsense in it, the diff is not empty.
func TestEveryChangedPathGetsAVerdict(t *testing.T) {
	for _, name := range sampled(t, testCase.isChange, "never-named") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)
			dir := filepath.Join(work, "old")
			var files []string
			must(t, fs.WalkDir(os.DirFS(dir), ".", func(file string, entry fs.DirEntry, err error) error {
				if err == nil && entry.Type().IsRegular() && !strings.HasPrefix(entry.Name(), ".") && path.Ext(file) != ".md" {
					files = append(files, file)
				}
				return err
			}))
			c.initRevision(t, dir)
			run(t, dir, "git", "add", "--force", ".")
			run(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-q", "-m", "base")
			random := randomFor(name)
			random.Uint64() // The first number has chosen the case.
			for _, action := range []string{"edit", "add", "delete"} {
				file := files[random.IntN(len(files))]
				if action == "add" {
					file = path.Join(path.Dir(file), "added"+[]string{".yaml", ".json", ".sh"}[random.IntN(3)])
				}
				if action == "delete" {
					must(t, os.Remove(filepath.Join(dir, file)))
				} else {
					must(t, os.WriteFile(filepath.Join(dir, file), []byte("nonsense: [{{ 1\n"), 0o644))
				}
				must(t, os.WriteFile(filepath.Join(dir, "NOTES.md"), []byte(action), 0o644))
				checkVerdict(t, dir, action, file)
				run(t, dir, "git", "checkout", "-q", ".")
				run(t, dir, "git", "clean", "-qfd")
			}
		})
	}
}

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
	saysNoChanges := bytes.Contains(text, []byte("No changes"))
	var problem string
	switch {
	case len(all) != 2 || !slices.Contains(all, file) || !slices.Contains(paths["harmless"], "NOTES.md"):
		problem = "each changed file must have one verdict"
	case slices.Contains(paths["harmless"], file) && !bytes.Contains(settings, []byte("exclude")):
		problem = "nothing says that it is harmless"
	case slices.Contains(paths["unread"], file) && (saysNoChanges || !bytes.Contains(text, []byte(file))):
		problem = "an unread file must be named"
	case slices.Contains(paths["compared"], file) && saysNoChanges && action != "delete":
		problem = "nothing has read it"
	default:
		return
	}
	t.Errorf("seed %d, %s %s: %s: %v\n%s", *seed, action, file, problem, paths, text)
}
