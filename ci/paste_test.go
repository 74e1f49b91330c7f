//go:build bridge

// Package ci_test runs the commands of the files that people copy into their repositories.
package ci_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const broken = `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  name: gitlab
spec:
  version:
    type: Static
    version: 10.4.1
  hostname: gitlab.example.com
  edition: premium
`

// wantLine is the line of the broken field.
const wantLine = "manifests/gitlab.yaml:10:3: error: GitLabCore default/gitlab: spec.edition: must be one of ce, ee (found \"premium\") [FieldInvalid]"

// TestFilesToPasteFindTheBrokenLine runs the commands as they are written, in a repository with a broken manifest.
func TestFilesToPasteFindTheBrokenLine(t *testing.T) {
	r := newRepository(t, buildPrograms(t))
	r.write(t, "manifests/gitlab.yaml", broken)
	if err := os.MkdirAll(filepath.Join(r.dir, "charts"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := charts.WriteArchives(filepath.Join(r.dir, "charts"), "10.4.1"); err != nil {
		t.Fatal(err)
	}
	t.Run("pre-commit hook", r.preCommit)
	t.Run("GitHub action", r.githubAction)
	t.Run("GitLab component", r.gitlabComponent)
	t.Run("editor tasks", r.editorTasks)
}

// repository is one that the files were copied into.
type repository struct{ dir, root, tools, programs string }

func (r repository) write(t *testing.T, name, text string) {
	t.Helper()
	file := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// sh runs a command line and returns its output.
func (r repository) sh(t *testing.T, line string, env ...string) (output string, failed bool) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-c", line)
	cmd.Dir = r.dir
	// The variables of the pipeline that runs this test must not reach the scripts.
	cmd.Env = slices.DeleteFunc(os.Environ(), regexp.MustCompile(`^(CI|GITHUB|PORTCULLIS)_`).MatchString)
	cmd.Env = append(cmd.Env, "PATH="+r.tools+":"+os.Getenv("PATH"), "GIT_CONFIG_GLOBAL="+os.DevNull)
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	return string(out), err != nil
}

func (r repository) finds(t *testing.T, line, want string, env ...string) {
	t.Helper()
	out, failed := r.sh(t, line, env...)
	if !failed || !strings.Contains(out, want) {
		t.Errorf("%s\nfailed %v, want %q in:\n%s", line, failed, want, out)
	}
}

func (r repository) preCommit(t *testing.T) {
	var hooks []struct{ Entry, Language string }
	decode(t, testfile.Text(t, "../.pre-commit-hooks.yaml"), &hooks)
	if hooks[0].Language != "script" {
		t.Fatalf("the language is %s", hooks[0].Language)
	}
	// pre-commit finds a script in its copy of this repository, and adds the changed files.
	r.finds(t, filepath.Join(r.mirror(t).dir, hooks[0].Entry)+" manifests/gitlab.yaml", wantLine)
}

func (r repository) githubAction(t *testing.T) {
	out, failed := r.action(t, t.TempDir(), nil)
	if want := "::error file=manifests/gitlab.yaml,line=10,col=3,title=FieldInvalid::"; !failed || !strings.Contains(out, want) {
		t.Errorf("failed %v, want %q in:\n%s", failed, want, out)
	}
}

func (r repository) gitlabComponent(t *testing.T) {
	if out, failed := r.component(t, r.mirror(t), nil); !failed || !strings.Contains(out, wantLine) {
		t.Errorf("failed %v, want %q in:\n%s", failed, wantLine, out)
	}
	var report []struct {
		Location struct {
			Path  string
			Lines struct{ Begin int }
		}
	}
	decode(t, testfile.Text(t, filepath.Join(r.dir, "gl-code-quality-report.json")), &report)
	if len(report) == 0 || report[0].Location.Path != "manifests/gitlab.yaml" || report[0].Location.Lines.Begin == 0 {
		t.Errorf("the report is %+v", report)
	}
}

func (r repository) editorTasks(t *testing.T) {
	r.tools = r.programs // The editor finds the installed command.
	var file struct {
		Tasks []struct {
			Command        string
			ProblemMatcher json.RawMessage
		}
	}
	decode(t, testfile.Text(t, "vscode/tasks.json"), &file)
	var matcher struct {
		Pattern struct {
			Regexp     string
			File, Line int
		}
	}
	decode(t, string(file.Tasks[0].ProblemMatcher), &matcher)
	out, _ := r.sh(t, "HELM_CHARTS=charts "+file.Tasks[0].Command)
	found := regexp.MustCompile("(?m)" + matcher.Pattern.Regexp).FindStringSubmatch(out)
	if found == nil || found[matcher.Pattern.File] != "manifests/gitlab.yaml" || found[matcher.Pattern.Line] == "" {
		t.Errorf("the problem matcher finds %q in:\n%s", found, out)
	}
	var settings struct {
		Schemas map[string][]string `json:"yaml.schemas"`
	}
	decode(t, testfile.Text(t, "vscode/settings.json"), &settings)
	r.write(t, ".vscode/settings.json", "{}")
	if out, failed := r.sh(t, file.Tasks[1].Command); failed {
		t.Fatal(out)
	}
	for schema, manifests := range settings.Schemas {
		if !json.Valid([]byte(testfile.Text(t, filepath.Join(r.dir, schema)))) || manifests[0] != "manifests/gitlab.yaml" {
			t.Errorf("%s is no schema for %s", schema, manifests)
		}
	}
}

// decode reads YAML or JSON.
func decode(t *testing.T, text string, into any) {
	t.Helper()
	raw, err := values.YAMLToJSON([]byte(text))
	if err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}
