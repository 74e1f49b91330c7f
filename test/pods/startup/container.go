package startup

import (
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// container is a started container, with its view of the volumes. The exported fields are shared with evaluate.rb.
type container struct {
	pod     string
	spec    corev1.Container
	volumes map[string]*volume

	// Files has the files of its mounts, by their absolute paths.
	Files files
	// Templates names the files that Ruby evaluates.
	Templates []string
	Env       map[string]string
	// Results has the text of each evaluated template.
	Results map[string]string `json:"-"`
	// Errors has the message of each template that raised.
	Errors map[string]string `json:"-"`
}

// newContainer returns a container that sees the files that its volumes have now.
func newContainer(p pod, spec corev1.Container, volumes map[string]*volume) *container {
	c := &container{pod: p.name, spec: spec, volumes: volumes, Files: files{}, Env: map[string]string{}}
	for _, variable := range spec.Env {
		c.Env[variable.Name] = variable.Value
	}
	for _, mount := range spec.VolumeMounts {
		for name, content := range volumes[mount.Name].files {
			if below, found := within(name, mount.SubPath); found {
				c.Files[path.Join(mount.MountPath, below)] = content
			}
		}
	}
	return c
}

// volumeAt returns the volume that holds a path. It is nil for a path of the image.
func (c *container) volumeAt(file string) *volume {
	var found corev1.VolumeMount
	for _, mount := range c.spec.VolumeMounts {
		if _, inside := within(file, mount.MountPath); inside && len(mount.MountPath) > len(found.MountPath) {
			found = mount
		}
	}
	return c.volumes[found.Name]
}

// persists reports whether a folder is on a volume that outlives the pod.
func (c *container) persists(folder string) bool {
	holder := c.volumeAt(folder)
	return holder != nil && holder.persists
}

// lacksFile reports whether a path lies among the container's configuration and Secrets, and is not there.
func (c *container) lacksFile(file string) bool {
	file = path.Clean(file)
	if !c.knowsAllFilesAt(file) {
		return false
	}

	for name := range c.Files {
		if _, found := within(name, file); found {
			return false
		}
	}
	return true
}

// knowsAllFilesAt reports whether a path could only come from a mounted ConfigMap or Secret. The image and an empty
// volume may have any file, except in /etc/gitlab, where the chart puts its Secrets.
func (c *container) knowsAllFilesAt(file string) bool {
	_, amongSecrets := within(file, "/etc/gitlab")
	switch holder := c.volumeAt(file); {
	case holder == nil:
		return amongSecrets
	case holder.opaque:
		return false
	default:
		return amongSecrets || len(holder.files) > 0
	}
}

// templates returns the files with a suffix that the image's entry point turns into configuration.
func (c *container) templates(suffix string) []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(c.Files)) {
		if path.Dir(name) == c.Env["CONFIG_TEMPLATE_DIRECTORY"] && strings.HasSuffix(name, suffix) {
			out = append(out, name)
		}
	}
	return out
}

// within returns a path relative to a folder, and whether the path is that folder or lies in it.
func within(file, folder string) (string, bool) {
	if folder = strings.TrimSuffix(folder, "/"); folder == "" {
		return file, true
	}
	if file == folder {
		return "", true
	}
	return strings.CutPrefix(file, folder+"/")
}
