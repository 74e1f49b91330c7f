package references

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Pod is a Pod or the pod template of a workload.
type Pod struct {
	// Path leads to the map with metadata and spec. It is empty for a Pod.
	Path   values.Path
	Labels map[string]string
	Spec   map[string]any
}

// Container is a container or an init container of a pod.
type Container struct {
	Path values.Path
	Spec map[string]any
	Init bool
}

// PodOf returns the pod of an object, and false for a kind that has none.
func PodOf(u *unstructured.Unstructured) (Pod, bool) {
	var path values.Path
	switch u.GroupVersionKind().GroupKind().String() {
	case "Pod":
	case "Deployment.apps",
		"StatefulSet.apps",
		"DaemonSet.apps",
		"ReplicaSet.apps",
		"ReplicationController",
		"Job.batch",
		rollout,
		"DeploymentConfig.apps.openshift.io":
		path = values.Path{"spec", "template"}
	case "CronJob.batch":
		path = values.Path{"spec", "jobTemplate", "spec", "template"}
	default:
		return Pod{}, false
	}

	template := values.At(u.Object, path...)
	spec, found := values.At(template, "spec").(map[string]any)
	return Pod{Path: path, Labels: Labels(values.At(template, "metadata", "labels")), Spec: spec}, found
}

// SpecPath returns the path of a field of the pod's spec in its object.
func (p Pod) SpecPath(field ...string) values.Path {
	return slices.Concat(p.Path, values.Path{"spec"}, field)
}

// Containers returns the containers, then the init containers.
func (p Pod) Containers() []Container {
	var out []Container
	for _, list := range []string{"containers", "initContainers"} {
		items, _ := p.Spec[list].([]any)
		for i, item := range items {
			if spec, ok := item.(map[string]any); ok {
				out = append(out, Container{p.SpecPath(list, strconv.Itoa(i)), spec, list == "initContainers"})
			}
		}
	}
	return out
}

// Labels returns a map of labels. Unlike the accessors of unstructured, it keeps the others if one is not a string.
func Labels(value any) map[string]string {
	table, _ := value.(map[string]any)
	out := make(map[string]string, len(table))
	for key, label := range table {
		if flag, ok := label.(bool); ok {
			label = strconv.FormatBool(flag)
		}
		out[key] = Text(label)
	}
	return out
}
