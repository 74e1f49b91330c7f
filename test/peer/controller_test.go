//go:build e2e && linux

package peer_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// controller is a running program, with the child processes that it renders in.
type controller struct {
	pid     int
	metrics string
}

func freeAddress(b *testing.B) string {
	b.Helper()
	return fmt.Sprint("127.0.0.1:", servers.FreePort(b))
}

// start runs a program until the benchmark ends, with Go's default garbage collection. The flag names its metrics address.
func start(b *testing.B, program, metricsFlag string, env []string, args ...string) controller {
	b.Helper()
	c := controller{metrics: freeAddress(b)}
	log, err := os.Create(filepath.Join(b.TempDir(), "log"))
	Expect(err).NotTo(HaveOccurred())
	cmd := exec.Command(program, append(args, metricsFlag+"="+c.metrics)...)
	cmd.Env = append([]string{"KUBECONFIG=" + os.Getenv("KUBECONFIG"), "HOME=" + b.TempDir()}, env...)
	cmd.Stdout, cmd.Stderr = log, log
	Expect(cmd.Start()).To(Succeed())
	b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && b.Failed() {
			b.Logf("the end of the log of %s:\n%s", program, text[max(0, len(text)-2000):])
		}
	})
	c.pid = cmd.Process.Pid
	Eventually(c.requests, time.Minute, 200*time.Millisecond).Should(BeNumerically(">", 0))
	return c
}

// requests is how many the controller has sent to the API server, by client-go's own count.
func (c controller) requests() (float64, error) {
	answer, err := http.Get("http://" + c.metrics + "/metrics")
	if err != nil {
		return 0, err
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	sum := 0.0
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "rest_client_requests_total{") {
			sum += number(line[strings.LastIndex(line, " "):])
		}
	}
	return sum, err
}

func number(text string) float64 {
	n, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return n
}

func (c controller) processes() []string {
	pids := []string{strconv.Itoa(c.pid)}
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", c.pid))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		pids = append(pids, strings.Fields(string(text))...)
	}
	return pids
}

// cpu is in seconds, and includes the children that have ended.
func (c controller) cpu() float64 {
	const ticksPerSecond = 100
	ticks := 0.0
	for _, pid := range c.processes() {
		text, _ := os.ReadFile("/proc/" + pid + "/stat")
		if _, after, ok := strings.Cut(string(text), ") "); ok {
			for _, field := range strings.Fields(after)[11:15] { // utime, stime, cutime and cstime
				ticks += number(field)
			}
		}
	}
	return ticks / ticksPerSecond
}

// memory is the proportional set size in MiB, which counts the program's text once for all its processes.
func (c controller) memory() float64 {
	kibibytes := 0.0
	for _, pid := range c.processes() {
		text, _ := os.ReadFile("/proc/" + pid + "/smaps_rollup")
		if _, after, ok := strings.Cut(string(text), "\nPss:"); ok {
			kibibytes += number(strings.Fields(after)[0])
		}
	}
	return kibibytes / 1024
}

// usage is what a controller took.
type usage struct{ seconds, cpu, requests, memory float64 }

// measure returns a function that gives the usage since this call.
func (c controller) measure() func() usage {
	count := func() float64 {
		n, err := c.requests()
		Expect(err).NotTo(HaveOccurred())
		return n
	}
	requests := count()
	began, cpu := time.Now(), c.cpu()
	return func() usage {
		return usage{seconds: time.Since(began).Seconds(), cpu: c.cpu() - cpu, requests: count() - requests}
	}
}
