//go:build bridge

package ci_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// commit is a shell command that commits the whole work tree.
const commit = "git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change"

// must runs a shell command that must succeed, and returns its trimmed output.
func (r repository) must(t *testing.T, line string) string {
	t.Helper()
	out, failed := r.sh(t, line)
	if failed {
		t.Fatalf("%s\n%s", line, out)
	}
	return strings.TrimSpace(out)
}

// action runs the shell steps of action.yml with the given expressions. Binaries left in temp count as a cache hit.
func (r repository) action(
	t *testing.T,
	temp string,
	expressions map[string]string,
	env ...string,
) (output string, failed bool) {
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

	env = append(env,
		"GITHUB_ACTION_PATH="+r.root,
		"RUNNER_TEMP="+temp,
		"GITHUB_OUTPUT="+temp+"/output",
		"GITHUB_STEP_SUMMARY="+temp+"/summary",
	)
	_, err := os.Stat(filepath.Join(temp, "portcullis-bin"))
	isCached := err == nil

	for _, step := range action.Runs.Steps {
		onlyOnCacheMiss := step.If != ""
		if failed || step.Run == "" || (onlyOnCacheMiss && isCached) {
			continue
		}

		for name, value := range step.Env {
			// The default of an input can be an expression too.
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

// goStandIn checks that the packages of "go build -C DIR -tags bridge -o OUT PACKAGE..." are programs of this module,
// and links to the ones that are already built.
const goStandIn = `#!/bin/sh
set -eu
echo building
[ "$1 $2 $4 $5 $6" = "build -C -tags bridge -o" ] || { echo "unexpected: go $*"; exit 2; }
cd "$3"
out=$7
shift 7
for package; do
  [ -f "%[1]s/$package/main.go" ] && [ -x "%[2]s/${package##*/}" ] || { echo "no such program: $package"; exit 2; }
  case $out in */) target=$out${package##*/} ;; *) target=$out ;; esac
  mkdir -p "$(dirname "$target")"
  ln -s "%[2]s/${package##*/}" "$target"
done
`

// newRepository returns an empty repository, whose scripts find a stand-in for go. Programs is a folder with the built
// ones.
func newRepository(t *testing.T, programs string) repository {
	t.Helper()
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}

	r := repository{dir: t.TempDir(), root: root, tools: t.TempDir(), programs: programs}
	script := fmt.Appendf(nil, goStandIn, root, programs)
	if err := os.WriteFile(filepath.Join(r.tools, "go"), script, 0o700); err != nil {
		t.Fatal(err)
	}
	return r
}

// buildPrograms returns a folder with the programs that the pipelines build.
func buildPrograms(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds the command")
	}

	dir := filepath.Dir(program.Build(t, "cmd/portcullis-comment", "bridge"))
	if err := os.Symlink(program.Command(t), filepath.Join(dir, "portcullis")); err != nil {
		t.Fatal(err)
	}
	return dir
}

// mirror returns a repository with the scripts of this one, for the component to fetch and for pre-commit to keep.
func (r repository) mirror(t *testing.T) repository {
	t.Helper()
	mirror := newRepository(t, r.programs)
	if err := os.CopyFS(filepath.Join(mirror.dir, "ci"), os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	mirror.must(t, "git init -q && "+commit)
	return mirror
}

// component runs the script of the GitLab component.
func (r repository) component(
	t *testing.T,
	mirror repository,
	inputs map[string]string,
	env ...string,
) (output string, failed bool) {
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
		value := cmp.Or(inputs[name], fmt.Sprint(input.Default))
		body = strings.ReplaceAll(body, "$[[ inputs."+name+" ]]", value)
	}
	if strings.Contains(body, "$[[") {
		t.Errorf("the job uses an undeclared input:\n%s", body)
	}

	var jobs map[string]struct{ Script []string }
	decode(t, body, &jobs)
	env = append(env, "TMPDIR="+t.TempDir())
	return r.sh(t, "set -eo pipefail\n"+strings.Join(jobs["portcullis-validate"].Script, "\n"), env...)
}
