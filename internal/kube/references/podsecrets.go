package references

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PodSecret is one use of a Secret by a pod, in a volume or an environment variable.
type PodSecret struct {
	// Name is the name of the Secret.
	Name string
	// Key is the key that the pod reads. It is empty if the pod uses the whole Secret.
	Key string
	// Optional is true if the reference sets "optional: true".
	Optional bool
	// Unmounted is true if the Secret is in a volume that no container mounts.
	Unmounted bool
	// ForDriver is true if a CSI driver reads the Secret instead of a container.
	ForDriver bool
}

// PodConfigMap is one use of a ConfigMap by a pod, which has the same forms as the use of a Secret.
type PodConfigMap = PodSecret

// Required reports whether the pod needs the Secret or key in order to start.
func (s PodSecret) Required() bool { return !s.Optional && !s.Unmounted }

// PodSecrets lists the Secrets that the pods of a workload use, with one entry for each referenced key.
// The list may contain duplicates.
func PodSecrets(workload *unstructured.Unstructured) []PodSecret { return podUses(workload, secret) }

// PodConfigMaps is like PodSecrets, for ConfigMaps.
func PodConfigMaps(workload *unstructured.Unstructured) []PodConfigMap {
	return podUses(workload, configMap)
}

func podUses(workload *unstructured.Unstructured, kind string) []PodSecret {
	pod, found := PodOf(workload)
	if !found {
		return nil
	}

	// Without a root path, the paths of the references are relative to the pod spec.
	needs := readNeeds(podRows(), withoutReplacedVolumes(pod.Spec, workload), nil, "")

	var uses []PodSecret
	for _, need := range needs {
		// Image pull secrets are left out, because a pod can start without them.
		if need.Kind != kind || need.Effect != PodsWait {
			continue
		}

		use := PodSecret{
			Name:      need.Name,
			Optional:  need.Optional,
			Unmounted: pod.isInUnmountedVolume(need.Path),
			ForDriver: slices.Contains(need.Path, "csi"),
		}
		if len(need.Keys) == 0 {
			uses = append(uses, use)
		}

		for _, key := range need.Keys {
			use.Key = key.Value
			uses = append(uses, use)
		}
	}

	return uses
}

// isInUnmountedVolume reports whether a field, such as volumes[0].secret.secretName, is in a volume that no
// container mounts. The kubelet does not set up such a volume.
func (p Pod) isInUnmountedVolume(field values.Path) bool {
	if field[0] != "volumes" {
		return false
	}

	volumes, _ := p.Spec["volumes"].([]any)
	index, err := strconv.Atoi(field[1])
	if err != nil || index >= len(volumes) {
		// The volumes are malformed, so assume that the Secret is needed.
		return false
	}

	return !p.mountsVolume(values.StringAt(volumes[index], "name"))
}

func (p Pod) mountsVolume(name string) bool {
	for _, container := range p.Containers() {
		for _, mount := range values.MapsAt(container.Spec, "volumeMounts") {
			if values.StringAt(mount, "name") == name {
				return true
			}
		}
	}
	return false
}

// MountsSecretStore reports whether the pods of an object have a volume of the Secrets Store CSI driver. That driver
// can create Secrets, and does so only when a pod mounts the volume.
func MountsSecretStore(workload *unstructured.Unstructured) bool {
	pod, _ := PodOf(workload)

	return slices.ContainsFunc(values.MapsAt(pod.Spec, "volumes"), func(volume map[string]any) bool {
		return values.StringAt(volume, "csi", "volumeAttributes", "secretProviderClass") != ""
	})
}
