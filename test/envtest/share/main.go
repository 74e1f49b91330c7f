// Command share runs a command beside an API server, which all suites that call world.Shared then use.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: share COMMAND [ARGUMENT ...]")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1], os.Args[2:])
	stop()
	if err != nil {

		fmt.Fprintln(os.Stderr, "share:", err)
		os.Exit(1)
	}
}

// run starts the API server, runs the program with the path of its kubeconfig, and stops the server.
func run(ctx context.Context, program string, args []string) (err error) {
	folder, err := os.MkdirTemp("", "portcullis-envtest-")
	if err != nil {
		return fmt.Errorf("make a folder for the kubeconfig: %w", err)
	}

	environment := world.Environment(world.Lean())
	defer func() { err = errors.Join(err, environment.Stop(), os.RemoveAll(folder)) }()
	if _, err := environment.Start(); err != nil {
		return fmt.Errorf("start the API server: %w", err)
	}

	kubeconfig := filepath.Join(folder, "kubeconfig")
	if err := os.WriteFile(kubeconfig, environment.KubeConfig, 0o600); err != nil {
		return fmt.Errorf("write the kubeconfig: %w", err)
	}

	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = append(os.Environ(), world.SharedVariable+"="+kubeconfig)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("run %s: %w", filepath.Base(program), err)
	}
	return nil
}
