//go:build bridge

package managers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"testing/fstest"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// Kubeconfig writes a file with the administrator's access to the server, and returns its path.
func Kubeconfig(tb testing.TB, s *world.Server) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), "kubeconfig")
	s.WriteKubeconfig(tb, path)
	return path
}

// RunProgram registers the webhooks and runs the built manager with the given chart archives until the test ends.
// It returns the process ID. A test that fails shows the manager's log.
func RunProgram(tb testing.TB, s *world.Server, program string, archives fstest.MapFS) int {
	tb.Helper()
	return InstallProgram(tb, s, program, archives).Start(tb).Pid
}

// Program is the built manager with its webhooks registered. It can be started again after it has ended.
type Program struct {
	path, kubeconfig, charts string
	port                     int
}

// InstallProgram registers the webhooks of the built manager, and writes its chart archives.
func InstallProgram(tb testing.TB, s *world.Server, program string, archives fstest.MapFS) Program {
	tb.Helper()
	port := servers.FreePort(tb)
	target := webhooks.Target{URL: fmt.Sprintf("https://localhost:%d", port)}
	mutating, validating := webhooks.Configurations(target, kinds.Checked()...)
	home := &corev1.Namespace{Name: Home}
	for _, o := range []client.Object{home, mutating, validating} {
		must(tb, s.Live.Create(tb.Context(), o))
	}

	charts := tb.TempDir()
	must(tb, os.CopyFS(charts, archives))
	return Program{path: program, kubeconfig: Kubeconfig(tb, s), charts: charts, port: port}
}

// Process is a running manager.
type Process struct {
	*os.Process
	// Ended waits for the end of the process, and returns an error unless its exit code is 0.
	Ended func() error
	// LogFile is the path of its output.
	LogFile string
}

// Start runs the manager until the test ends. A test that fails shows the manager's log.
func (p Program) Start(tb testing.TB, extraFlags ...string) Process {
	tb.Helper()
	log, err := os.Create(filepath.Join(tb.TempDir(), "manager.log"))
	must(tb, err)

	command := exec.CommandContext(
		tb.Context(),
		p.path,
		"--kubeconfig",
		p.kubeconfig,
		"--webhook-host=localhost",
		fmt.Sprintf("--webhook-port=%d", p.port),
		"--webhook-dns-names=localhost",
		"--health-probe-bind-address=0",
		"--metrics-bind-address=0",
		"--trusted-registries=127.0.0.1",
	)
	command.Args = append(command.Args, extraFlags...)
	command.Env = append(os.Environ(), "ENABLE_BRIDGE=true", "ENABLE_DYNAMIC_CHART_PULL=false", "HELM_CHARTS="+p.charts)
	command.Stdout = log
	command.Stderr = log
	must(tb, command.Start())

	ended := sync.OnceValue(command.Wait)
	tb.Cleanup(func() {
		_ = ended() // The test's context has killed it.
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && tb.Failed() {
			tb.Logf("the manager's log:\n%s", text)
		}
	})
	return Process{Process: command.Process, Ended: ended, LogFile: log.Name()}
}
