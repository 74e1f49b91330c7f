package references

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Pod is a view of a Pod or of the pod template of a workload. It lets checks treat all workload kinds alike,
// and still report the path of a field in the original manifest.
type Pod struct {
	// Path leads to the pod template, such as spec.template. It is empty for the kind Pod.
	Path values.Path
	// Labels are the labels of the pod, not of its workload.
	Labels map[string]string
	// Spec is the pod spec. It is shared with the manifest.
	Spec map[string]any
}

// Container is a container or an init container of a pod.
type Container struct {
	// Path leads from the root of the manifest to the container.
	Path values.Path
	// Spec holds the fields of the container.
	Spec map[string]any
	// Init is true for an init container.
	Init bool
}

// PodOf returns the pod that a manifest describes. It returns false if the manifest has no pod spec.
func PodOf(manifest *unstructured.Unstructured) (Pod, bool) {
	path, isWorkload := podTemplatePath(manifest.GroupVersionKind().GroupKind())
	if !isWorkload {
		return Pod{}, false
	}

	template := values.At(manifest.Object, path...)
	spec, hasSpec := values.At(template, "spec").(map[string]any)
	labels := Labels(values.At(template, "metadata", "labels"))
	return Pod{Path: path, Labels: labels, Spec: spec}, hasSpec
}

// podTemplatePath returns where a kind keeps the metadata and spec of its pods.
func podTemplatePath(kind schema.GroupKind) (path values.Path, isWorkload bool) {
	switch kind.String() {
	case "Pod":
		return nil, true
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "ReplicaSet.apps", "ReplicationController",
		"Job.batch", rollout, "DeploymentConfig.apps.openshift.io":
		return values.Path{"spec", "template"}, true
	case "CronJob.batch":
		return values.Path{"spec", "jobTemplate", "spec", "template"}, true
	}
	return nil, false
}

// SpecPath returns the path from the root of the manifest to a field of the pod spec.
func (p Pod) SpecPath(field ...string) values.Path {
	return slices.Concat(p.Path, values.Path{"spec"}, field)
}

// Containers returns the containers, followed by the init containers. It skips malformed entries.
func (p Pod) Containers() []Container {
	var containers []Container
	for _, field := range []string{"containers", "initContainers"} {
		entries, _ := p.Spec[field].([]any)
		for i, entry := range entries {
			spec, ok := entry.(map[string]any)
			if !ok {
				continue
			}

			containers = append(containers, Container{
				Path: p.SpecPath(field, strconv.Itoa(i)),
				Spec: spec,
				Init: field == "initContainers",
			})
		}
	}
	return containers
}

// Labels converts a decoded map to labels, formatting numbers and booleans as text.
// Unstructured.GetLabels would drop all labels if one value is not a string.
func Labels(decoded any) map[string]string {
	entries, _ := decoded.(map[string]any)

	labels := make(map[string]string, len(entries))
	for key, value := range entries {
		if flag, ok := value.(bool); ok {
			labels[key] = strconv.FormatBool(flag)
		} else {
			labels[key] = ScalarText(value)
		}
	}
	return labels
}
