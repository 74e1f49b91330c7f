// Command portcullis validates resources in files as the cluster does. Installed as kubectl-portcullis, it runs as
// "kubectl portcullis".
package main

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

// version is what a release was built as: go build -ldflags "-X main.version=1.2.3". The linker writes into variables
// only, so this is the one of the package.
var version string

func main() {
	// Helm logs values when it merges them, and Kustomize logs unused vars.
	log.SetOutput(io.Discard)
	tuneGC()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	env := environment()
	env.Stdin = interruptible(ctx, env.Stdin)
	restore := hideVarsNotice()
	code := cli.Run(ctx, env, os.Args[1:])
	restore()
	stop()
	os.Exit(code)
}

func environment() cli.Env {
	workingDir, err := os.Getwd()
	if err != nil {
		workingDir = "" // Paths are then taken as they are written.
	}
	return cli.Env{
		Name: programName(os.Args[0]), Build: build(),
		Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		StdoutTerminal: isTerminal(os.Stdout) || os.Getenv("PORTCULLIS_FORCE_TTY") != "",
		StderrTerminal: isTerminal(os.Stderr), CreateFile: createFile, RemoveFile: os.Remove, Cache: resultCache,
		WorkingDir: workingDir, DirFS: os.DirFS, Root: openRoot, Lookup: os.LookupEnv, Puller: puller, MergeBase: mergeBase, Clones: clones,
		Branches: gitfs.Branches, Ignored: gitfs.Ignored, MakeDir: os.MkdirAll, Connect: connect, Now: time.Now,
		Helm: newHelmClient, GitLabCharts: gitLabCharts, TerminalWidth: terminalWidth(os.Stdout),
	}
}

func openRoot(dir string) (fs.FS, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("open the repository: %w", err)
	}
	return root.FS(), nil
}

func isTerminal(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }

// terminalWidth returns the number of columns of a terminal, or zero for a pipe or a file.
func terminalWidth(f *os.File) int {
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// programName returns how the program was called; kubectl runs a plugin by its file name.
func programName(file string) string {
	name := strings.TrimSuffix(filepath.Base(file), ".exe")
	return strings.Replace(name, "kubectl-", "kubectl ", 1)
}

// build returns the versions that the Go tool recorded.
func build() cli.Build {
	b := cli.Build{Version: "(unknown)", Go: runtime.Version(), Helm: "(none)", Kubernetes: "(none)"}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	b.Version = info.Main.Version
	if version != "" {
		b.Version = version
	}
	for _, m := range info.Deps {
		switch m.Path {
		case "helm.sh/helm/v3":
			b.Helm = m.Version
		case "k8s.io/apimachinery":
			b.Kubernetes = m.Version
		}
	}
	return b
}
