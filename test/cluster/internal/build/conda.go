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
	"github.com/portcullis-operator/portcullis/test/cluster/internal/tail"
)

var errNoInstaller = errors.New("none of micromamba, mamba and conda is on the PATH")

// installFromConda installs Kubernetes from conda-forge into the cache. It links to every program of the packages, not
// only to the targets, so that a whole cluster needs no second installation after an API server.
func installFromConda(ctx context.Context, cache folders.Cache, targets []Target) error {
	installer, err := findInstaller()
	if err != nil {
		return err
	}
	// A killed installer leaves a folder that the next one would refuse.
	if err := os.RemoveAll(cache.Conda); err != nil {
		return fmt.Errorf("remove an unfinished installation: %w", err)
	}
	for _, dir := range []string{cache.Bin, cache.Logs} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("make the folder for programs: %w", err)
		}
	}
	logPath := filepath.Join(cache.Logs, "conda.log")
	logFile, err := os.Create(logPath)
	if err != nil {
		return fmt.Errorf("open the installer's log: %w", err)
	}
	defer func() { _ = logFile.Close() }()

	prefix := filepath.Join(cache.Conda, "environment")
	version := strings.TrimPrefix(targets[0].Version, "v")
	cmd := exec.CommandContext(
		ctx,
		installer,
		"create",
		"--yes",
		"--prefix",
		prefix,
		"--override-channels",
		"--channel",
		"conda-forge",
		"kubernetes-server="+version,
		"kubernetes-client="+version,
	)
	// Without these, the installer keeps its downloads, its locks and a list of environments in the user's home.
	home := filepath.Join(cache.Conda, "home")
	if err := makeHome(home); err != nil {
		return err
	}
	cmd.Env = append(os.Environ(),
		"CONDA_PKGS_DIRS="+filepath.Join(cache.Conda, "packages"),
		"MAMBA_ROOT_PREFIX="+cache.Conda,
		"HOME="+home,
		"XDG_CACHE_HOME="+filepath.Join(home, ".cache"),
	)
	cmd.Stdout = logFile
	cmd.Stderr = logFile
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w; the end of %s:\n%s", filepath.Base(installer), err, logPath, tail.Lines(logPath, 5))
	}
	if err := linkPrograms(filepath.Join(prefix, "bin"), cache.Bin); err != nil {
		return err
	}
	if absent := missing(cache, targets); len(absent) > 0 {
		return fmt.Errorf("find %s in the packages: %w", names(absent), os.ErrNotExist)
	}
	return nil
}

// makeHome makes a home folder for the installer, with links to the user's settings, which may name a proxy or a
// mirror.
func makeHome(home string) error {
	for _, name := range []string{
		".condarc", ".conda/.condarc", ".conda/condarc", ".mambarc", ".mamba/auth", ".netrc", ".config",
	} {
		link := filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
			return fmt.Errorf("make a home folder for the installer: %w", err)
		}
		settings := filepath.Join(os.Getenv("HOME"), name)
		if _, err := os.Stat(settings); err != nil {
			continue
		}
		if err := os.Symlink(settings, link); err != nil {
			return fmt.Errorf("link to %s: %w", settings, err)
		}
	}
	return nil
}

func findInstaller() (string, error) {
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errNoInstaller
}

// linkPrograms makes the programs of Kubernetes in one folder appear in another. They stay in place because they may
// load libraries by a relative path.
func linkPrograms(from, to string) error {
	programs, err := os.ReadDir(from)
	if err != nil {
		return fmt.Errorf("list the installed programs: %w", err)
	}
	relative, err := filepath.Rel(to, from)
	if err != nil {
		return fmt.Errorf("link to the installed programs: %w", err)
	}
	for _, program := range programs {
		if !strings.HasPrefix(program.Name(), "kube") {
			continue
		}
		err := os.Symlink(filepath.Join(relative, program.Name()), filepath.Join(to, program.Name()))
		if err != nil && !errors.Is(err, os.ErrExist) {
			return fmt.Errorf("link to %s: %w", program.Name(), err)
		}
	}
	return nil
}
