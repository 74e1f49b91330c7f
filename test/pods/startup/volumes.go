package startup

import (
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
	// persists says that it outlives the pod.
	persists bool
}

// mount fills the volumes of a pod, and reports whether the kubelet would.
func (n *namespace) mount(p pod) (map[string]*volume, bool) {
	earlierFailures := len(n.failures)
	volumes := map[string]*volume{}
	for _, spec := range p.spec.Volumes {
		volumes[spec.Name] = n.fillVolume(p, spec)
	}

	for _, c := range slices.Concat(p.spec.InitContainers, p.spec.Containers) {
		for _, mount := range c.VolumeMounts {
			if volumes[mount.Name] == nil { // A claim of a StatefulSet.
				volumes[mount.Name] = &volume{files: files{}, opaque: true, persists: true}
			}
		}
		n.checkSecretVariables(p, c)
	}
	n.checkServiceAccount(p)

	return volumes, len(n.failures) == earlierFailures
}

// fillVolume returns a volume with the files of its sources.
func (n *namespace) fillVolume(p pod, spec corev1.Volume) *volume {
	mounted := &volume{files: files{}}
	switch {
	case spec.ConfigMap != nil:
		n.project(p, mounted, "ConfigMap", spec.ConfigMap.Name, spec.ConfigMap.Items, spec.ConfigMap.Optional)
	case spec.Secret != nil:
		n.project(p, mounted, "Secret", spec.Secret.SecretName, spec.Secret.Items, spec.Secret.Optional)
	case spec.Projected != nil:
		for _, source := range spec.Projected.Sources {
			if ref := source.ConfigMap; ref != nil {
				n.project(p, mounted, "ConfigMap", ref.Name, ref.Items, ref.Optional)
			}
			if ref := source.Secret; ref != nil {
				n.project(p, mounted, "Secret", ref.Name, ref.Items, ref.Optional)
			}
		}
	case spec.EmptyDir == nil && spec.VolumeSource != corev1.VolumeSource{}:
		// A claim, or other storage outside the pod.
		mounted.opaque, mounted.persists = true, true
	}
	return mounted
}

// checkSecretVariables requires the key of each Secret that a container takes a variable from.
func (n *namespace) checkSecretVariables(p pod, c corev1.Container) {
	for _, variable := range c.Env {
		if variable.ValueFrom == nil || variable.ValueFrom.SecretKeyRef == nil {
			continue
		}
		ref := variable.ValueFrom.SecretKeyRef
		n.project(p, &volume{files: files{}}, "Secret", ref.Name, []corev1.KeyToPath{{Key: ref.Key}}, ref.Optional)
	}
}

// checkServiceAccount requires the ServiceAccount of a pod.
func (n *namespace) checkServiceAccount(p pod) {
	account := p.spec.ServiceAccountName
	isDefault := account == "" || account == "default"
	if !isDefault && !n.userNamed(account) && n.findRendered("ServiceAccount", account) == nil {
		n.fail("ServiceAccount", account, p.name)
	}
}

// project puts keys of a ConfigMap or Secret into a volume, and records a failure for a missing one that is required.
func (n *namespace) project(p pod, into *volume, kind, name string, items []corev1.KeyToPath, optional *bool) {
	content, exists := n.secrets[name]
	if kind == "ConfigMap" {
		content, exists = dataOf(n.findRendered(kind, name))
	}

	required := optional == nil || !*optional
	if !exists && !n.userNamed(name) {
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
		case n.userNamed(name) && (kind == "Secret" || !found):
			into.files[path.Clean(item.Path)] = exampleContent(item.Path)
		case found:
			into.files[path.Clean(item.Path)] = value
		case required:
			n.fail(kind, name+" key "+item.Key, p.name)
		}
	}
}

// exampleContent is what the manual tells a user to put into the Secret key that is mounted at a path.
func exampleContent(file string) string {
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
