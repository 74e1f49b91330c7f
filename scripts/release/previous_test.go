package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// history makes a repository whose manager and chart say which commit they are from.
// Its commit "listed" has the name that is in the real test/compatibility/release.
const history = `set -e
git init -q -b main repository; cd repository
mkdir -p scripts cmd/manager charts/portcullis test/compatibility
cp "$ROOT/scripts/previous_release.sh" scripts
cp "$ROOT/test/compatibility/release" test/compatibility
echo 'module example.com/manager' >go.mod
commit() {
  echo "package main; func main() { println(\"manager $1\") }" >cmd/manager/main.go
  echo "chart $1" >charts/portcullis/Chart.yaml
  git add -A; git -c user.name=test -c user.email=test@example.com commit -qm "$1"
}
commit listed
git branch "$(cat test/compatibility/release)"
commit first
`

// usePreviousRelease runs the script under test, and prints the commits of the manager and chart that it provides.
const usePreviousRelease = `
variables=$(bash scripts/previous_release.sh ../previous)
export $variables
"$PREVIOUS_MANAGER"; cat "$PREVIOUS_CHART/Chart.yaml"
`

func TestThePreviousReleaseIsNeverTheOneBeingReleased(t *testing.T) {
	const (
		listedCommit = "manager listed\nchart listed"
		firstCommit  = "manager first\nchart first"
	)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}

	tests := []struct {
		name       string
		setup      string // Shell commands that start at the commit "first".
		wantOutput string
		wantError  bool
	}{
		{
			name:       "takes the listed commit before the first tag",
			wantOutput: listedCommit,
		},
		{
			name:       "takes the listed commit at the first tag",
			setup:      "git tag v0.1.0",
			wantOutput: listedCommit,
		},
		{
			name:       "passes over a release candidate",
			setup:      "git tag v0.1.0-rc.1; commit second; git tag v0.1.0",
			wantOutput: listedCommit,
		},
		{
			name:       "takes the tag of an earlier commit",
			setup:      "git tag v0.1.0; commit second",
			wantOutput: firstCommit,
		},
		{
			name:       "takes the highest earlier version at a later tag",
			setup:      "git tag v0.9.0 HEAD~; git tag v0.10.0; commit second; git tag v0.11.0",
			wantOutput: firstCommit,
		},
		{
			name:       "ignores a newer minor for a patch of an older one",
			setup:      "git tag v0.1.0; commit second; git tag v0.2.0; git checkout -q v0.1.0; commit patch",
			wantOutput: firstCommit,
		},
		{
			name:       "fails in a shallow clone",
			setup:      `git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow`,
			wantOutput: "fetch the whole history",
			wantError:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "bash", "-c", history+tt.setup+usePreviousRelease)
			cmd.Dir = t.TempDir()
			cmd.Env = append(os.Environ(), "ROOT="+root, "GIT_CONFIG_GLOBAL="+os.DevNull)

			output, err := cmd.CombinedOutput()

			if (err != nil) != tt.wantError {
				t.Errorf("error = %v, want an error: %t; output:\n%s", err, tt.wantError, output)
			}
			if !strings.Contains(string(output), tt.wantOutput) {
				t.Errorf("output lacks %q:\n%s", tt.wantOutput, output)
			}
		})
	}
}
