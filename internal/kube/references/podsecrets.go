package references

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PodSecret is a Secret, or one key of a Secret, in a volume or a variable of a pod.
type PodSecret struct {
	Name string
	// Key is empty if the pod takes the whole Secret.
	Key string
	// Optional says that the pod's spec marks it as optional.
	Optional bool
	// Unmounted says that it is in a volume that no container mounts.
	Unmounted bool
	// ForDriver says that a CSI driver reads the Secret, and no container does.
	ForDriver bool
}

// Required reports whether the pod does not start without the Secret or key.
func (s PodSecret) Required() bool { return !s.Optional && !s.Unmounted }

// PodSecrets lists the Secrets and keys that the pods of an object use. An entry may be repeated.
func PodSecrets(workload *unstructured.Unstructured) []PodSecret {
	pod, found := PodOf(workload)
	if !found {
		return nil
	}

	var secrets []PodSecret
	for _, need := range readRows(podRows(), withoutReplacedVolumes(pod.Spec, workload), nil, "") {
		if need.Kind != secret || need.Effect != PodsWait {
			continue
		}

		use := PodSecret{
			Name:      need.Name,
			Optional:  need.Optional,
			Unmounted: pod.inUnusedVolume(need.Path),
			ForDriver: slices.Contains(need.Path, "csi"),
		}
		if len(need.Keys) == 0 {
			secrets = append(secrets, use)
		}

		for _, key := range need.Keys {
			use.Key = key.Value
			secrets = append(secrets, use)
		}
	}

	return secrets
}

// inUnusedVolume reports whether a field of the pod's spec is in a volume that no container mounts. The kubelet does
// not set up such a volume.
func (p Pod) inUnusedVolume(field values.Path) bool {
	if field[0] != "volumes" {
		return false
	}

	volumes, _ := p.Spec["volumes"].([]any)
	index, err := strconv.Atoi(field[1])
	if err != nil || index >= len(volumes) {
		return false
	}

	name := values.StringAt(volumes[index], "name")
	for _, container := range p.Containers() {
		for _, mount := range values.MapsAt(container.Spec, "volumeMounts") {
			if values.StringAt(mount, "name") == name {
				return false
			}
		}
	}

	return true
}

// MountsSecretStore reports whether the pods of an object have a volume of the Secrets Store CSI driver. That driver
// can create Secrets, and does so only when a pod mounts the volume.
func MountsSecretStore(workload *unstructured.Unstructured) bool {
	pod, _ := PodOf(workload)

	return slices.ContainsFunc(values.MapsAt(pod.Spec, "volumes"), func(volume map[string]any) bool {
		return values.StringAt(volume, "csi", "volumeAttributes", "secretProviderClass") != ""
	})
}
