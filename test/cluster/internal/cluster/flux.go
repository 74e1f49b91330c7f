//go:build unix

package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/process"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/program"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/state"
)

// UpFlux installs the CRDs of some folders into a cluster that runs, and starts those of Flux's controllers that do not
// run.
func (c *Cluster) UpFlux(ctx context.Context, bin string, definitions []string) error {
	lock, err := c.lock(ctx)
	if err != nil {
		return err
	}
	defer lock.Release()
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	if err := c.install(ctx, definitions); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(c.Run.Folder, "artifacts"), 0o700); err != nil {
		return fmt.Errorf("make the folder for artifacts: %w", err)
	}
	running, err := process.Find(c.Run.Folder)
	if err != nil {
		return fmt.Errorf("look for the controllers: %w", err)
	}
	for _, name := range program.FluxNames() {
		if slices.ContainsFunc(running, func(f process.Found) bool { return f.Program == name }) {
			continue
		}
		for range attempts {
			if err = c.startController(ctx, name, bin); !errors.Is(err, errPortTaken) {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) install(ctx context.Context, definitions []string) error {
	files := make([]string, 0, len(definitions))
	for _, folder := range definitions {
		files = append(files, "--filename="+folder)
	}
	for _, verb := range [][]string{
		{"apply", "--server-side"},
		{"wait", "--for=condition=Established", "--timeout=" + c.Timeout.String()},
	} {
		args := slices.Concat([]string{"--kubeconfig", c.Run.Kubeconfig}, verb, files)
		if out, err := exec.CommandContext(ctx, filepath.Join(c.Bin, "kubectl"), args...).CombinedOutput(); err != nil {
			return fmt.Errorf("install the CRDs: kubectl %s: %w: %s", verb[0], err, out)
		}
	}
	return nil
}

func (c *Cluster) startController(ctx context.Context, name, bin string) error {
	free, err := choosePorts(state.Ports{}, listenLocally)
	if err != nil {
		return err
	}
	ports := program.FluxPorts{Health: free.All()[0], Storage: free.All()[1]}
	started, err := c.launch(nil, program.Flux(name, bin, c.Run, ports))
	if err != nil {
		return err
	}
	return c.await(ctx, check{name, func(ctx context.Context) error {
		return probe(ctx, fmt.Sprintf("http://127.0.0.1:%d/readyz", ports.Health))
	}}, started)
}
