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

// controller is a running program whose use of resources is measured, including that of its child processes.
type controller struct {
	pid            int
	metricsAddress string
}

// controllerCommand says how to start a controller.
type controllerCommand struct {
	program     string
	metricsFlag string // The name of the flag that takes the metrics address.
	args        []string
	env         []string
}

// usage is what a controller consumed in a period.
type usage struct {
	wallSeconds float64
	cpuSeconds  float64
	apiRequests float64
	peakMiB     float64 // Set by the caller, who samples memoryMiB.
}

// startController runs a program until the benchmark ends, and waits for its first request to the API server.
func startController(b *testing.B, command controllerCommand) controller {
	b.Helper()

	log, err := os.Create(filepath.Join(b.TempDir(), "log"))
	Expect(err).NotTo(HaveOccurred())

	metricsAddress := freeAddress(b)
	cmd := exec.Command(command.program, append(command.args, command.metricsFlag+"="+metricsAddress)...)
	// Nothing else is inherited, so that the user's GOGC does not affect the result.
	cmd.Env = append([]string{"KUBECONFIG=" + os.Getenv("KUBECONFIG"), "HOME=" + b.TempDir()}, command.env...)
	cmd.Stdout = log
	cmd.Stderr = log
	Expect(cmd.Start()).To(Succeed())

	b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && b.Failed() {
			b.Logf("the end of the log of %s:\n%s", command.program, text[max(0, len(text)-2000):])
		}
	})

	started := controller{pid: cmd.Process.Pid, metricsAddress: metricsAddress}
	Eventually(started.apiRequests, time.Minute, 200*time.Millisecond).
		Should(BeNumerically(">", 0), "API requests of %s", command.program)
	return started
}

// startMeasuring returns a function that gives the usage since this call.
func (c controller) startMeasuring() func() usage {
	requestsBefore, err := c.apiRequests()
	Expect(err).NotTo(HaveOccurred())
	start := time.Now()
	cpuBefore := c.cpuSeconds()

	return func() usage {
		used := usage{wallSeconds: time.Since(start).Seconds(), cpuSeconds: c.cpuSeconds() - cpuBefore}

		// Ask last, because serving the metrics takes CPU time.
		requests, err := c.apiRequests()
		Expect(err).NotTo(HaveOccurred())
		used.apiRequests = requests - requestsBefore
		return used
	}
}

// apiRequests returns how many requests the controller has sent to the API server, by client-go's own count.
func (c controller) apiRequests() (float64, error) {
	response, err := http.Get("http://" + c.metricsAddress + "/metrics")
	if err != nil {
		return 0, err
	}
	defer func() { _ = response.Body.Close() }()

	metrics, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err
	}

	sum := 0.0
	for line := range strings.Lines(string(metrics)) {
		if strings.HasPrefix(line, "rest_client_requests_total{") {
			fields := strings.Fields(line)
			sum += parseNumber(fields[len(fields)-1])
		}
	}
	return sum, nil
}

// cpuSeconds returns the CPU time so far, including that of children that have ended.
func (c controller) cpuSeconds() float64 {
	const ticksPerSecond = 100

	ticks := 0.0
	for _, pid := range c.processIDs() {
		if _, afterName, ok := strings.Cut(readProcFile("/proc/"+pid+"/stat"), ") "); ok {
			for _, field := range strings.Fields(afterName)[11:15] { // utime, stime, cutime and cstime
				ticks += parseNumber(field)
			}
		}
	}
	return ticks / ticksPerSecond
}

// memoryMiB returns the proportional set size, which counts the program's text once for all its processes.
func (c controller) memoryMiB() float64 {
	kibibytes := 0.0
	for _, pid := range c.processIDs() {
		if _, size, ok := strings.Cut(readProcFile("/proc/"+pid+"/smaps_rollup"), "\nPss:"); ok {
			kibibytes += parseNumber(strings.Fields(size)[0])
		}
	}
	return kibibytes / 1024
}

// processIDs returns the controller and its running children, in which the operator renders charts.
func (c controller) processIDs() []string {
	childLists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", c.pid))
	Expect(err).NotTo(HaveOccurred())

	pids := []string{strconv.Itoa(c.pid)}
	for _, file := range childLists {
		pids = append(pids, strings.Fields(readProcFile(file))...)
	}
	return pids
}

// readProcFile returns a file of /proc, or nothing if its process has just ended.
func readProcFile(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

// parseNumber fails the benchmark unless the text is a number.
func parseNumber(text string) float64 {
	number, err := strconv.ParseFloat(text, 64)
	Expect(err).NotTo(HaveOccurred())
	return number
}

// freeAddress returns an unused port on loopback, as host:port.
func freeAddress(b *testing.B) string {
	b.Helper()
	return fmt.Sprint("127.0.0.1:", servers.FreePort(b))
}
