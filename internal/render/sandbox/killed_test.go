package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// poolWithKills returns a pool whose processes are killed at their start, for as long as the returned file exists.
// With once, the first such process removes the file.
func poolWithKills(t *testing.T, once bool) (pool *Pool, marker string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	marker = filepath.Join(t.TempDir(), "kill")
	script := fmt.Sprintf(`if [ -e "$1" ]; then if %t; then /bin/rm "$1"; fi; kill -KILL $$; fi; exec "$2" "$3"`, once)
	pool = poolOf(t, roleWorker, Config{Workers: 1, Command: []string{"/bin/sh", "-c", script, "sh", marker, self, roleWorker}})

	first := settled(pool)[0].process
	if err := os.WriteFile(marker, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	first.kill()
	<-first.ended
	return pool, marker
}

func TestAProcessThatIsKilledAtItsStartIsReplaced(t *testing.T) {
	pool, _ := poolWithKills(t, true)
	if _, err := pool.Render(t.Context(), oneTemplate(t, configMap, nil)); err != nil {
		t.Errorf("Render = %v", err)
	}
}

func TestARenderThatIsKilledAgainAndAgainIsNoVerdictAndIsNotRemembered(t *testing.T) {
	pool, marker := poolWithKills(t, false)
	request := oneTemplate(t, configMap, nil)

	_, err := pool.ForReviews().Render(t.Context(), request)
	if _, isVerdict := errors.AsType[*render.Error](err); isVerdict || !errors.Is(err, render.ErrInterrupted) {
		t.Fatalf("Render = %#v, want ErrInterrupted", err)
	}

	if err := os.Remove(marker); err != nil {
		t.Fatal(err)
	}
	if _, err := pool.ForReviews().Render(t.Context(), request); err != nil {
		t.Errorf("the same request afterwards: %v", err)
	}
}

func TestARenderWhoseProcessGetsASignalIsRepeated(t *testing.T) {
	needsHardLimits(t)
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGSEGV} {
		t.Run(signal.String(), func(t *testing.T) {
			pool := poolOf(t, roleWorker, Config{Workers: 1})
			victim := settled(pool)[0].process

			// A stopped process cannot answer before the signal reaches it.
			send(t, victim, syscall.SIGSTOP)
			request := oneTemplate(t, "{{ range 1000000 }}{{ end }}"+configMap, nil)
			result := make(chan error)
			go func() {
				_, err := pool.Render(t.Context(), request)
				result <- err
			}()
			busy(pool, 1)
			send(t, victim, signal)
			_ = victim.command.Process.Signal(syscall.SIGCONT) // SIGKILL may have ended it already.

			if err := <-result; err != nil {
				t.Errorf("Render = %v; the process wrote %q", err, victim.stderr)
			}
		})
	}
}

func send(t *testing.T, to *process, signal syscall.Signal) {
	t.Helper()
	if err := to.command.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
}
