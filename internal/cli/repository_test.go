package cli_test

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// repoFiles is a repository in memory: the content of each file by its path.
type repoFiles map[string]string

// with returns a copy with further or replaced files.
func (files repoFiles) with(more repoFiles) repoFiles {
	out := maps.Clone(files)
	maps.Copy(out, more)
	return out
}

// inFolder returns the files moved into a folder.
func (files repoFiles) inFolder(folder string) repoFiles {
	moved := repoFiles{}
	for name, text := range files {
		moved[folder+"/"+name] = text
	}

	return moved
}

// oldAndNew returns two revisions in the folders old and new.
func oldAndNew(before, after repoFiles) repoFiles {
	return before.inFolder("old").with(after.inFolder("new"))
}

// writeTo writes the files into a folder on disk.
func (files repoFiles) writeTo(t *testing.T, dir string) {
	t.Helper()

	for name, text := range files {
		file := filepath.Join(dir, name)
		noError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		noError(t, os.WriteFile(file, []byte(text), 0o600))
	}
}

// env returns the environment of a command that runs in /repo.
func (files repoFiles) env(out *bytes.Buffer) cli.Env {
	disk := fstest.MapFS{"repo/.git/config": {}}
	for name, text := range files {
		disk[path.Join("repo", name)] = &fstest.MapFile{Data: []byte(text)}
	}

	return cli.Env{
		Name:       "portcullis",
		Stdout:     out,
		Stderr:     out,
		WorkingDir: "/repo",
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS: func(dir string) fs.FS {
			if !path.IsAbs(dir) {
				dir = path.Join("/repo", dir)
			}
			sub, _ := fs.Sub(disk, path.Join(".", dir))
			return sub
		},
		CreateFile: func(name string, content []byte) error {
			files[name] = string(content)
			return nil
		},
	}
}

// onlyNoColor looks up a variable in an environment that has only NO_COLOR.
func onlyNoColor(name string) (string, bool) {
	if name == "NO_COLOR" {
		return "1", true
	}

	return "", false
}

// answer is what one run gave.
type answer struct {
	stdout, stderr string
	code           int
}

// run runs a command line in the repository.
func (files repoFiles) run(t *testing.T, line string) answer {
	t.Helper()

	var stdout, stderr bytes.Buffer
	env := files.env(&stdout)
	env.Stderr = &stderr
	code := cli.Run(t.Context(), env, strings.Fields(line))
	return answer{stdout.String(), stderr.String(), code}
}
