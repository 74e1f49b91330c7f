package world

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// ownProcessVariable names the test that a process was started for.
const ownProcessVariable = "ENVTEST_OWN_PROCESS"

// skippedTest matches the line with which a verbose test program reports a skip.
var skippedTest = regexp.MustCompile(`(?m)^ *--- SKIP: (\S+)`)

// InOwnProcess reports whether the calling test has a process to itself. If not, it runs the test in a new process,
// beside other parallel tests, and takes over its result. The caller must then return.
func InOwnProcess(t *testing.T) bool {
	t.Helper()
	if os.Getenv(ownProcessVariable) == t.Name() {
		return true
	}

	requireAssets(t)
	t.Parallel()

	self, err := os.Executable()
	must(t, err)
	inputs := filepath.Join(t.TempDir(), "inputs")
	// Of two equal flags the later one counts.
	overrides := []string{
		"-test.run=^" + t.Name() + "$",
		"-test.bench=",
		"-test.count=1",
		"-test.v=true",
		"-test.testlogfile=" + inputs,
	}
	cmd := exec.CommandContext(t.Context(), self, slices.Concat(os.Args[1:], overrides)...)
	cmd.Env = append(os.Environ(), ownProcessVariable+"="+t.Name())
	output, err := cmd.CombinedOutput()

	// With the prefix, go test does not take the lines for results of this process.
	t.Logf("%s", bytes.ReplaceAll(append([]byte("\n"), output...), []byte("\n"), []byte("\n| ")))
	if err != nil {
		t.Fatalf("the test failed in its own process: %v", err)
	}

	for _, skipped := range skippedTest.FindAllSubmatch(output, -1) {
		t.Run(string(skipped[1]), func(t *testing.T) { t.Skip("it skipped in its own process; go test -v shows why") })
	}
	dependOnInputs(t, inputs)
	return false
}

// dependOnInputs touches the files and variables that the child process logged as its inputs.
// go test caches a result until an input changes, but sees only the inputs of this process.
func dependOnInputs(t *testing.T, logFile string) {
	t.Helper()
	log, err := os.ReadFile(logFile)
	must(t, err)

	for line := range strings.Lines(string(log)) {
		operation, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch operation {
		case "getenv":
			_ = os.Getenv(name)
		case "stat":
			_, _ = os.Stat(name)
		case "open":
			if file, err := os.Open(name); err == nil {
				_ = file.Close()
			}
		}
	}
}
