package startup

import (
	"context"
	"encoding/base64"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// createdSecretsFolder is where programs.sh writes Secrets, a folder for each.
const createdSecretsFolder = "/created-secrets"

// createSecrets applies the rendered Secrets and runs the hooks that create others.
func (n *namespace) createSecrets(ctx context.Context, pods []pod) error {
	for _, obj := range n.Objects {
		if obj.GetKind() == "Secret" {
			n.secrets[obj.GetName()], _ = dataOf(obj)
		}
	}

	for _, p := range pods {
		if !p.hook {
			continue
		}
		volumes, mounted := n.mount(p)
		if !mounted {
			continue
		}
		for _, spec := range p.spec.Containers {
			if err := n.runSecretsHook(ctx, p, spec, volumes); err != nil {
				return err
			}
		}
	}
	return nil
}

// runSecretsHook runs a container of a hook if its script creates Secrets, and adds those to the namespace.
func (n *namespace) runSecretsHook(
	ctx context.Context,
	p pod,
	spec corev1.Container,
	volumes map[string]*volume,
) error {
	scripts := toJSON(newContainer(p, spec, volumes).Files) + toJSON(spec)
	if !strings.Contains(scripts, "create secret") {
		return nil
	}
	if len(spec.Command) == 0 || path.Base(spec.Command[0]) != "bash" {
		return fmt.Errorf("hook %s does not run in bash, so it would call the programs of this machine", p.name)
	}
	if !n.mayCreateSecrets(p.spec.ServiceAccountName) {
		n.fail("rights", "to create Secrets", p.name)
	}

	// The scripts write to these folders, and find the certificates of an earlier container in the last.
	for _, folder := range []string{createdSecretsFolder, "/etc/ssh", "/output"} {
		spec.VolumeMounts = slices.DeleteFunc(slices.Clone(spec.VolumeMounts), func(mount corev1.VolumeMount) bool {
			return mount.MountPath == folder
		})
		spec.VolumeMounts = append(spec.VolumeMounts, corev1.VolumeMount{Name: folder, MountPath: folder})
		volumes[folder] = &volume{files: files{}}
	}
	volumes["/output"].files = files{"ca.pem": generated, "wildcard.pem": generated, "wildcard-key.pem": generated}

	if _, err := n.runCommand(ctx, newContainer(p, spec, volumes)); err != nil {
		return err
	}

	for file, content := range volumes[createdSecretsFolder].files {
		name, key := path.Split(file)
		name = path.Clean(name)
		if n.secrets[name] == nil {
			n.secrets[name] = files{}
		}
		n.secrets[name][key] = content
	}
	return nil
}

// mayCreateSecrets reports whether a ServiceAccount has that right. No Role of the release is applied, so only the
// manual's account and one that the user has prepared do.
func (n *namespace) mayCreateSecrets(account string) bool {
	if account == "gitlab-manager" {
		return true
	}
	leftToHelm := n.findRendered("RoleBinding", "gitlab-shared-secrets") != nil
	return account != "" && n.userNamed(account) && !leftToHelm
}

// dataOf returns the decoded keys of a ConfigMap or Secret, and whether the object exists.
func dataOf(obj *unstructured.Unstructured) (files, bool) {
	if obj == nil {
		return nil, false
	}

	out := files{}
	for _, field := range []string{"data", "stringData"} {
		table, _ := obj.Object[field].(map[string]any)
		isBase64 := field == "data" && obj.GetKind() == "Secret"
		for key, value := range table {
			out[key] = asString(value)
			if plain, err := base64.StdEncoding.DecodeString(out[key]); err == nil && isBase64 {
				out[key] = string(plain)
			}
		}
	}
	return out, true
}
