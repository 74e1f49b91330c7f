package build

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/pins"
)

// Flux are Flux's controllers.
func Flux(src folders.Sources, controllers pins.Flux) []Target {
	targets := make([]Target, 0, len(controllers))
	for _, m := range controllers {
		targets = append(
			targets,
			Target{Name: path.Base(m.Path), Version: m.Version, Module: src.Flux, Package: m.Path, Flags: "-s -w"},
		)
	}
	return targets
}

// Definitions returns the folders with the CRDs of Flux's controllers, which are a part of their modules.
func Definitions(ctx context.Context, controllers []Target) ([]string, error) {
	found := make([]string, 0, len(controllers))
	for _, t := range controllers {
		var problems bytes.Buffer
		cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", t.Package+"@"+t.Version)
		cmd.Dir, cmd.Env, cmd.Stderr = t.Module, environment(os.Environ()), &problems
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("download %s: %w: %s%s", t.Package, err, out, &problems)
		}
		var module struct{ Dir string }
		if err := json.Unmarshal(out, &module); err != nil {
			return nil, fmt.Errorf("read where %s lies: %w", t.Package, err)
		}
		found = append(found, filepath.Join(module.Dir, "config", "crd", "bases"))
	}
	return found, nil
}
