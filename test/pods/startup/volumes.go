package startup

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// files is a folder: the content of each file, by its path.
type files map[string]string

// generated starts the content of each key that a hook creates.
const generated = "generated"

// volume is a volume of a pod.
type volume struct {
	files files
	// opaque says that the volume may have further files: it is a claim, or all of a Secret of the user.
	opaque bool
	// lasts says that it outlives the pod.
	lasts bool
}

// mount fills the volumes of a pod, and reports whether the kubelet would.
func (n *namespace) mount(p pod) (map[string]*volume, bool) {
	before := len(n.failures)
	out := map[string]*volume{}
	for _, v := range p.spec.Volumes {
		mounted := &volume{files: files{}}
		out[v.Name] = mounted
		switch {
		case v.ConfigMap != nil:
			n.project(p, mounted, "ConfigMap", v.ConfigMap.Name, v.ConfigMap.Items, v.ConfigMap.Optional)
		case v.Secret != nil:
			n.project(p, mounted, "Secret", v.Secret.SecretName, v.Secret.Items, v.Secret.Optional)
		case v.Projected != nil:
			for _, s := range v.Projected.Sources {
				if s.ConfigMap != nil {
					n.project(p, mounted, "ConfigMap", s.ConfigMap.Name, s.ConfigMap.Items, s.ConfigMap.Optional)
				}
				if s.Secret != nil {
					n.project(p, mounted, "Secret", s.Secret.Name, s.Secret.Items, s.Secret.Optional)
				}
			}
		case v.EmptyDir == nil && v.VolumeSource != corev1.VolumeSource{}:
			mounted.opaque, mounted.lasts = true, true
		}
	}
	for _, c := range slices.Concat(p.spec.InitContainers, p.spec.Containers) {
		for _, m := range c.VolumeMounts {
			if out[m.Name] == nil { // A claim of a StatefulSet.
				out[m.Name] = &volume{files: files{}, opaque: true, lasts: true}
			}
		}
		for _, e := range c.Env {
			if ref := cmp.Or(e.ValueFrom, &corev1.EnvVarSource{}).SecretKeyRef; ref != nil {
				n.project(p, &volume{files: files{}}, "Secret", ref.Name, []corev1.KeyToPath{{Key: ref.Key}}, ref.Optional)
			}
		}
	}
	if account := p.spec.ServiceAccountName; account != "" && account != "default" && !n.named(account) && n.find("ServiceAccount", account) == nil {
		n.fail("ServiceAccount", account, p.name)
	}
	return out, len(n.failures) == before
}

// project puts keys of a ConfigMap or Secret into a volume.
func (n *namespace) project(p pod, into *volume, kind, name string, items []corev1.KeyToPath, optional *bool) {
	content, exists := n.secrets[name]
	if kind == "ConfigMap" {
		content, exists = dataOf(n.find(kind, name))
	}
	required := optional == nil || !*optional
	if !exists && !n.named(name) {
		if required {
			n.fail(kind, name, p.name)
		}
		return
	}
	if len(items) == 0 {
		maps.Copy(into.files, content)
		into.opaque = into.opaque || !exists
	}
	for _, item := range items {
		switch value, found := content[item.Key]; {
		case n.named(name) && (kind == "Secret" || !found):
			into.files[path.Clean(item.Path)] = example(item.Path)
		case found:
			into.files[path.Clean(item.Path)] = value
		case required:
			n.fail(kind, name+" key "+item.Key, p.name)
		}
	}
}

// example is what the manual tells a user to put into the Secret key that is mounted at a path.
func example(file string) string {
	switch {
	case file == "storage/config":
		return "s3:\n  bucket: images\n"
	case strings.HasPrefix(file, "objectstorage/"), strings.HasPrefix(file, "omniauth/"):
		return "provider: AWS\nname: example\n"
	case strings.HasSuffix(file, "notificationSecret"):
		return `["example-only"]`
	}
	return "example-only"
}

// container is one that has started, with its view of the volumes.
type container struct {
	pod     string
	spec    corev1.Container
	volumes map[string]*volume

	// Files has the files of its mounts by their absolute paths, and Templates names those that Ruby evaluates.
	Files     files
	Templates []string
	Env       map[string]string
	// Results has the text of each template, and Errors why one has none.
	Results, Errors map[string]string `json:"-"`
}

func newContainer(p pod, spec corev1.Container, volumes map[string]*volume) *container {
	c := &container{pod: p.name, spec: spec, volumes: volumes, Files: files{}, Env: map[string]string{}}
	for _, e := range spec.Env {
		c.Env[e.Name] = e.Value
	}
	for _, m := range spec.VolumeMounts {
		for name, content := range volumes[m.Name].files {
			if below, found := within(name, m.SubPath); found {
				c.Files[path.Join(m.MountPath, below)] = content
			}
		}
	}
	return c
}

// within returns the rest of a path that is a folder or lies in it.
func within(file, folder string) (string, bool) {
	if folder = strings.TrimSuffix(folder, "/"); folder == "" {
		return file, true
	}
	if file == folder {
		return "", true
	}
	return strings.CutPrefix(file, folder+"/")
}

// volumeAt returns the volume that holds a path. It is nil for a path of the image.
func (c *container) volumeAt(file string) *volume {
	var found corev1.VolumeMount
	for _, m := range c.spec.VolumeMounts {
		if _, inside := within(file, m.MountPath); inside && len(m.MountPath) > len(found.MountPath) {
			found = m
		}
	}
	return c.volumes[found.Name]
}

// lacks reports whether a path lies among the container's configuration and Secrets, and is not there.
func (c *container) lacks(file string) bool {
	file = path.Clean(file)
	v := c.volumeAt(file)
	if _, secret := within(file, "/etc/gitlab"); v == nil && !secret || v != nil && (v.opaque || len(v.files) == 0 && !secret) {
		return false
	}
	for name := range c.Files {
		if _, found := within(name, file); found {
			return false
		}
	}
	return true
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
