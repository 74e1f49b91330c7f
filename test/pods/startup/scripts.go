package startup

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// programs stands in for the programs of the image that generates Secrets.
//
//go:embed programs.sh
var programs string

// startPod mounts the volumes of a pod, runs its init container "configure", and returns the other containers.
func (n *namespace) startPod(ctx context.Context, p pod) ([]*container, error) {
	volumes, mounted := n.mount(p)
	if !mounted || p.hook {
		return nil, nil
	}

	for _, spec := range p.spec.InitContainers {
		if spec.Name != "configure" {
			continue
		}
		c := newContainer(p, spec, volumes)
		config := c.volumeAt(c.Env["CONFIG_DIRECTORY"])
		if len(spec.Command) == 0 && config != nil { // The entry point runs gomplate first.
			for _, name := range c.templates(".tpl") {
				config.files[strings.TrimSuffix(path.Base(name), ".tpl")] = n.checkGomplate(c, name)
			}
		}
		if passed, err := n.runCommand(ctx, c); err != nil || !passed {
			return nil, err
		}
	}

	var out []*container
	for _, spec := range p.spec.Containers {
		c := newContainer(p, spec, volumes)
		c.Templates = c.templates(".erb")
		out = append(out, c)
	}
	return out, nil
}

// scriptResult is what a script leaves: the files of each mount, and its last line if it failed.
type scriptResult struct {
	mounts  map[string]files
	failure string
}

// runCommand runs the command of a container on its volumes, and reports whether it passed.
func (n *namespace) runCommand(ctx context.Context, c *container) (bool, error) {
	command := slices.Concat(c.spec.Command, c.spec.Args)
	mounts := map[string]files{"/tmp": {}}
	for _, mount := range c.spec.VolumeMounts {
		// Scripts read no ERB, and most values change nothing else. Without it, most runs come from the cache.
		content := maps.Clone(c.volumes[mount.Name].files)
		maps.DeleteFunc(content, func(name, _ string) bool { return strings.HasSuffix(name, ".erb") })
		mounts[path.Clean(mount.MountPath)] = content
	}

	cacheKey := toJSON([]any{command, mounts})
	once, _ := n.judge.scripts.LoadOrStore(cacheKey, sync.OnceValues(func() (scriptResult, error) {
		return runScript(ctx, n.judge.Dir, command, mounts)
	}))
	result, err := once.(func() (scriptResult, error))()
	if err != nil {
		return false, fmt.Errorf("run %s of %s: %w", c.spec.Name, c.pod, err)
	}

	for _, mount := range c.spec.VolumeMounts {
		maps.Copy(c.volumes[mount.Name].files, result.mounts[path.Clean(mount.MountPath)])
	}
	if result.failure != "" {
		n.fail("script", c.spec.Name+": "+result.failure, c.pod)
	}
	return result.failure == "", nil
}

// runScript runs a command with its mounts in a temporary folder, and rewrites their paths in the command and the
// files. This takes the place of a mount namespace, which needs rights that CI may not have.
func runScript(ctx context.Context, dir string, command []string, mounts map[string]files) (scriptResult, error) {
	root, err := os.MkdirTemp(dir, "pod")
	if err != nil {
		return scriptResult{}, err
	}
	relocate := relocator(root, mounts)
	if err := writeMounts(root, mounts, relocate); err != nil {
		return scriptResult{}, err
	}

	cmd := exec.CommandContext(ctx, command[0])
	for _, arg := range command[1:] {
		cmd.Args = append(cmd.Args, relocate(arg))
	}
	cmd.Dir = root
	// No real kubectl is reached: bash prefers the functions of BASH_ENV, and the home folder has no configuration.
	cmd.Env = []string{
		"PATH=/usr/bin:/bin",
		"HOME=" + root,
		"TMPDIR=" + root + "/tmp",
		"BASH_ENV=" + root + "/programs.sh",
	}
	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return scriptResult{}, err
	}

	result := scriptResult{mounts: map[string]files{}}
	if err != nil {
		lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(string(log), root, "")), "\n")
		result.failure = cmp.Or(lines[len(lines)-1], err.Error())
	}
	for folder := range mounts {
		if result.mounts[folder], err = readFolder(root, folder); err != nil {
			return scriptResult{}, err
		}
	}
	return result, os.RemoveAll(root)
}

// relocator returns a function that puts root before each mount path in a text.
func relocator(root string, mounts map[string]files) func(string) string {
	var quoted []string
	for folder := range mounts {
		quoted = append(quoted, regexp.QuoteMeta(folder))
	}
	mountPath := regexp.MustCompile(`(?m)(^|[\s"'=(>])(` + strings.Join(quoted, "|") + `)\b`)
	return func(text string) string { return mountPath.ReplaceAllString(text, "${1}"+root+"${2}") }
}

// writeMounts writes programs.sh and the files of the mounts below root.
func writeMounts(root string, mounts map[string]files, relocate func(string) string) error {
	written := files{"programs.sh": relocate(programs)}
	for folder, content := range mounts {
		if err := os.MkdirAll(root+folder, 0o700); err != nil {
			return err
		}
		for name, text := range content {
			written[path.Join(folder, name)] = relocate(text)
		}
	}

	for name, text := range written {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// readFolder returns the files of a mount below root, with the paths in them restored.
func readFolder(root, folder string) (files, error) {
	out, tree := files{}, os.DirFS(root+folder)
	return out, fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(tree, name)
		out[name] = strings.ReplaceAll(string(content), root, "")
		return err
	})
}
