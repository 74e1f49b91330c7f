//go:build bridge

package ci_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const commit = "git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change"

func (r repository) must(t *testing.T, line string) string {
	t.Helper()
	out, failed := r.sh(t, line)
	if failed {
		t.Fatalf("%s\n%s", line, out)
	}
	return strings.TrimSpace(out)
}

// action runs the shell steps of action.yml with the given expressions. Binaries left in temp count as a cache hit.
func (r repository) action(t *testing.T, temp string, expressions map[string]string, env ...string) (output string, failed bool) {
	t.Helper()
	var action struct {
		Inputs map[string]struct{ Default string }
		Runs   struct {
			Steps []struct {
				If, Run string
				Env     map[string]string
			}
		}
	}
	decode(t, testfile.Text(t, "../action.yml"), &action)
	env = append(env, "GITHUB_ACTION_PATH="+r.root, "RUNNER_TEMP="+temp, "GITHUB_OUTPUT="+temp+"/output", "GITHUB_STEP_SUMMARY="+temp+"/summary")
	_, notCached := os.Stat(filepath.Join(temp, "portcullis-bin"))
	for _, step := range action.Runs.Steps {
		if failed || step.Run == "" || step.If != "" && notCached == nil {
			continue
		}
		for name, value := range step.Env {
			for strings.HasPrefix(value, "${{") {
				key := strings.Trim(value, "${} ")
				value = cmp.Or(expressions[key], action.Inputs[strings.TrimPrefix(key, "inputs.")].Default)
			}
			env = append(env, name+"="+value)
		}
		output, failed = r.sh(t, "set -eo pipefail\n"+step.Run, env...)
	}
	return output, failed
}

// mirror returns a repository for the component to fetch. Its "go" builds this checkout instead, which is already compiled.
func (r repository) mirror(t *testing.T) repository {
	t.Helper()
	tool, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	mirror := repository{dir: t.TempDir(), root: r.root}
	mirror.write(t, "ci/review.sh", testfile.Text(t, "review.sh"))
	mirror.write(t, "go", fmt.Sprintf("#!/bin/sh\necho building\nshift 3\nexec %q build -C %q \"$@\"\n", tool, r.root))
	mirror.must(t, "chmod +x go && git init -q && "+commit)
	return mirror
}

// component runs the script of the GitLab component.
func (r repository) component(t *testing.T, mirror repository, inputs map[string]string, env ...string) (output string, failed bool) {
	t.Helper()
	head, body, _ := strings.Cut(testfile.Text(t, "../templates/validate.yml"), "\n---\n")
	var component struct {
		Spec struct {
			Inputs map[string]struct{ Default any }
		}
	}
	decode(t, head, &component)
	body = strings.ReplaceAll(body, "$[[ inputs.repository ]]", "file://"+mirror.dir)
	for name, input := range component.Spec.Inputs {
		body = strings.ReplaceAll(body, "$[[ inputs."+name+" ]]", cmp.Or(inputs[name], fmt.Sprint(input.Default)))
	}
	if strings.Contains(body, "$[[") {
		t.Errorf("the job uses an undeclared input:\n%s", body)
	}
	var jobs map[string]struct{ Script []string }
	decode(t, body, &jobs)
	env = append(env, "PATH="+mirror.dir+":"+os.Getenv("PATH"), "TMPDIR="+t.TempDir())
	return r.sh(t, "set -eo pipefail\n"+strings.Join(jobs["portcullis-validate"].Script, "\n"), env...)
}
