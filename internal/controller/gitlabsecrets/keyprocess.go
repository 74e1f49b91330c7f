package gitlabsecrets

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// niceness is the priority of a key process: about a tenth of the processor time of another one.
const niceness = 10

// GenerateRSA is the life of a key process: it writes an RSA key of this many bits to stdout and returns the exit code. It gives
// up when stdin ends, as it does when the manager was killed.
func GenerateRSA(bits string, stdin io.Reader, stdout io.Writer) int {
	code := make(chan int, 2)
	go func() { code <- generateRSA(bits, stdout) }()
	go func() {
		_, _ = io.Copy(io.Discard, stdin)
		code <- 1
	}()
	return <-code
}

func generateRSA(bits string, stdout io.Writer) int {
	// The priority of a group covers all threads. In a shared group it would slow the other processes too.
	if unix.Getpgrp() == unix.Getpid() {
		_ = unix.Setpriority(unix.PRIO_PGRP, 0, niceness) // Where it fails the process is only less polite.
	}
	size, err := strconv.Atoi(bits)
	if err != nil {
		return 2
	}
	key, err := rsa.GenerateKey(rand.Reader, size)
	if err != nil {
		return 1
	}
	if _, err := stdout.Write(x509.MarshalPKCS1PrivateKey(key)); err != nil {
		return 1
	}
	return 0
}

// keyProcess generates RSA keys in a process of its own: Go cannot interrupt one, and in the manager it would take
// processor time from everything else. All other random bytes come from the reader.
type keyProcess struct {
	io.Reader
	command []string
	// dropped ends the process.
	dropped <-chan struct{}
}

// errNoKey says that the process sent something else. What it sent may be half a key, so it is not told.
var errNoKey = errors.New("the key process sent no key")

// RSA generates a key.
func (p keyProcess) RSA(bits int) (*rsa.PrivateKey, error) {
	command := exec.Command(p.command[0], append(p.command[1:len(p.command):len(p.command)], strconv.Itoa(bits))...)
	command.Env = []string{"GOMAXPROCS=1"}
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	var out bytes.Buffer
	command.Stdout = &out
	if _, err := command.StdinPipe(); err != nil {
		return nil, fmt.Errorf("connect a key process: %w", err)
	}
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("start a key process: %w", err)
	}
	ended := make(chan struct{})
	defer close(ended)
	go func() {
		select {
		case <-p.dropped:
			_ = command.Process.Kill()
		case <-ended:
		}
	}()
	if err := command.Wait(); err != nil {
		return nil, fmt.Errorf("wait for a key process: %w", err)
	}
	key, err := x509.ParsePKCS1PrivateKey(out.Bytes())
	if err != nil {
		return nil, errNoKey
	}
	return key, nil
}
