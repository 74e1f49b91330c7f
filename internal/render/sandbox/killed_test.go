package sandbox

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// These shell scripts start a worker, but kill it instead while the marker file $1 exists.
const (
	killOnce      = `if [ -e "$1" ]; then /bin/rm "$1"; kill -KILL $$; fi; exec "$2" "$3"`
	killEveryTime = `if [ -e "$1" ]; then kill -KILL $$; fi; exec "$2" "$3"`
)

func TestAProcessThatIsKilledAtItsStartIsReplaced(t *testing.T) {
	pool, _ := poolWithKills(t, killOnce)

	_, err := pool.Render(t.Context(), oneTemplate(t, configMap, nil))
	if err != nil {
		t.Errorf("Render() error = %v, want a new process to render the chart", err)
	}
}

func TestRepeatedKillsAreNeitherBlamedOnTheChartNorCached(t *testing.T) {
	pool, marker := poolWithKills(t, killEveryTime)
	request := oneTemplate(t, configMap, nil)

	_, err := pool.ForReviews().Render(t.Context(), request)
	if !errors.Is(err, render.ErrInterrupted) {
		t.Fatalf("Render() error = %#v, want ErrInterrupted", err)
	}
	if _, blamesChart := errors.AsType[*render.Error](err); blamesChart {
		t.Fatalf("Render() error = %#v, want no *render.Error, which would blame the chart", err)
	}

	if err := os.Remove(marker); err != nil {
		t.Fatalf("ending the kills: %v", err)
	}
	_, err = pool.ForReviews().Render(t.Context(), request)
	if err != nil {
		t.Errorf("Render() error after the kills have ended = %v, want none", err)
	}
}

func TestARenderWhoseProcessGetsASignalIsRepeated(t *testing.T) {
	needsHardLimits(t)

	signals := []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGSEGV}
	for _, signal := range signals {
		t.Run(signal.String(), func(t *testing.T) {
			pool := poolOf(t, roleWorker, Config{Workers: 1})
			victim := settled(pool)[0].process
			slowRequest := oneTemplate(t, "{{ range 1000000 }}{{ end }}"+configMap, nil)

			// A stopped process cannot answer before the signal reaches it.
			sendSignal(t, victim, syscall.SIGSTOP)
			result := make(chan error)
			go func() {
				_, err := pool.Render(t.Context(), slowRequest)
				result <- err
			}()
			busy(pool, 1) // Wait until the worker has taken the request.

			sendSignal(t, victim, signal)
			_ = victim.command.Process.Signal(syscall.SIGCONT) // SIGKILL may have ended it already.

			if err := <-result; err != nil {
				t.Errorf("Render() error = %v, want none; the process wrote %q", err, victim.stderr)
			}
		})
	}
}

// poolWithKills returns a pool that must start its next process through the script, and the script's marker file.
func poolWithKills(t *testing.T, script string) (pool *Pool, marker string) {
	t.Helper()

	testBinary, err := os.Executable()
	if err != nil {
		t.Fatalf("finding the test binary: %v", err)
	}
	marker = filepath.Join(t.TempDir(), "kill")
	command := []string{"/bin/sh", "-c", script, "sh", marker, testBinary, roleWorker}
	pool = poolOf(t, roleWorker, Config{Workers: 1, Command: command})

	// Let the first process start unharmed, and end it once the marker exists.
	first := settled(pool)[0].process
	if err := os.WriteFile(marker, nil, 0o600); err != nil {
		t.Fatalf("writing the marker: %v", err)
	}
	first.kill()
	<-first.ended

	return pool, marker
}

// sendSignal signals a worker's process, which must still exist.
func sendSignal(t *testing.T, to *process, signal syscall.Signal) {
	t.Helper()

	if err := to.command.Process.Signal(signal); err != nil {
		t.Fatalf("sending %v: %v", signal, err)
	}
}
