package program

import (
	"fmt"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

// Names of Flux's programs.
const (
	SourceController    = "source-controller"
	KustomizeController = "kustomize-controller"
	HelmController      = "helm-controller"
)

// FluxNames lists the programs that a cluster runs on request, after those of Names.
func FluxNames() []string { return []string{SourceController, KustomizeController, HelmController} }

// FluxPorts are the ports of one controller. Only the source controller has storage.
type FluxPorts struct{ Health, Storage int }

// Flux returns one of Flux's controllers. Left alone, each of its listeners would be on every address of the machine.
func Flux(name, bin string, run folders.Run, ports FluxPorts) Spec {
	args := []string{
		"--metrics-addr=0",
		fmt.Sprintf("--health-addr=127.0.0.1:%d", ports.Health),
		"--requeue-dependency=5s",
		"--concurrent=8",
	}
	if name == SourceController {
		storage := fmt.Sprintf("127.0.0.1:%d", ports.Storage)
		args = append(args,
			"--storage-path="+filepath.Join(run.Folder, "artifacts"),
			"--storage-addr="+storage,
			"--storage-adv-addr="+storage,
		)
	}
	// The controllers have no flag for a kubeconfig, and ignore what follows their flags. This marks them as this
	// cluster's.
	args = append(args, "--", "cluster="+run.Folder+"/")
	return Spec{Name: name, Binary: filepath.Join(bin, name), Args: args, Env: []string{"KUBECONFIG=" + run.Kubeconfig}}
}
