package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

var errNoVersion = errors.New("kube-apiserver --version printed no version")

// NamedVersion returns the version of the Kubernetes in a folder of the user. The folder must have every program of
// Kubernetes among the targets, because programs of different versions may not work together.
func NamedVersion(ctx context.Context, folder string, targets []Target) (string, error) {
	for _, t := range (Set{Targets: targets}).kubernetes() {
		if _, err := os.Stat(filepath.Join(folder, t.Name)); err != nil {
			return "", fmt.Errorf("find %s: %w", t.Name, err)
		}
	}
	output, err := exec.CommandContext(ctx, filepath.Join(folder, "kube-apiserver"), "--version").Output()
	if err != nil {
		return "", fmt.Errorf("run kube-apiserver --version: %w", err)
	}
	version, found := strings.CutPrefix(strings.TrimSpace(string(output)), "Kubernetes ")
	if !found {
		return "", errNoVersion
	}
	return version, nil
}

// linkNamed links the cache to the targets that a folder has. It replaces earlier links, which may lead to another
// folder.
func linkNamed(folder string, cache folders.Cache, targets []Target) error {
	if err := os.MkdirAll(cache.Bin, 0o755); err != nil {
		return fmt.Errorf("make the folder for programs: %w", err)
	}
	for _, t := range targets {
		// The folder may be a cache of this program, and a link must not lead to itself.
		program, err := filepath.EvalSymlinks(filepath.Join(folder, t.Name))
		if err != nil {
			continue
		}
		link := filepath.Join(cache.Bin, t.Name)
		if current, err := filepath.EvalSymlinks(link); err == nil && current == program {
			continue
		}
		if err := os.RemoveAll(link); err != nil {
			return fmt.Errorf("remove the earlier %s: %w", t.Name, err)
		}
		if err := os.Symlink(program, link); err != nil {
			return fmt.Errorf("link to %s: %w", program, err)
		}
	}
	return nil
}
