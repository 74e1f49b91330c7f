package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// history makes a repository whose manager and chart say which commit they are from.
// Its commit "listed" has the name of the last release in the real list of test/compatibility.
const history = `set -e
git init -q -b main repository; cd repository
mkdir -p scripts cmd/manager charts/portcullis test/compatibility
cp "$ROOT/scripts/previous_release.sh" scripts
cp "$ROOT/test/compatibility/compatibility_test.go" test/compatibility
echo 'module example.com/manager' >go.mod
commit() {
  echo "package main; func main() { println(\"manager $1\") }" >cmd/manager/main.go
  echo "chart $1" >charts/portcullis/Chart.yaml
  git add -A; git -c user.name=test -c user.email=test@example.com commit -qm "$1"
}
commit listed
git branch "$(grep -Eo '"[0-9a-f]{7,40}"' test/compatibility/compatibility_test.go | tail -n 1 | tr -d '"')"
commit first
`

const usePreviousRelease = `
variables=$(bash scripts/previous_release.sh ../previous)
export $variables
"$PREVIOUS_MANAGER"; cat "$PREVIOUS_CHART/Chart.yaml"
`

func TestThePreviousReleaseIsNeverTheOneBeingReleased(t *testing.T) {
	const (
		listed = "manager listed\nchart listed"
		first  = "manager first\nchart first"
	)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct{ setup, want string }{
		"before the first tag":    {"", listed},
		"at the first tag":        {"git tag v0.1.0", listed},
		"after a candidate":       {"git tag v0.1.0-rc.1; commit second; git tag v0.1.0", listed},
		"after the first tag":     {"git tag v0.1.0; commit second", first},
		"at a later tag":          {"git tag v0.9.0 HEAD~; git tag v0.10.0; commit second; git tag v0.11.0", first},
		"patch of an older minor": {"git tag v0.1.0; commit second; git tag v0.2.0; git checkout -q v0.1.0; commit patch", first},
		"shallow clone":           {`git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow`, "fetch the whole history"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "bash", "-c", history+c.setup+usePreviousRelease)
			cmd.Dir = t.TempDir()
			cmd.Env = append(os.Environ(), "ROOT="+root, "GIT_CONFIG_GLOBAL="+os.DevNull)

			if output, err := cmd.CombinedOutput(); !strings.Contains(string(output), c.want) {
				t.Errorf("want %q, got %v and:\n%s", c.want, err, output)
			}
		})
	}
}
