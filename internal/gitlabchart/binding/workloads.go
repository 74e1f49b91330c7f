package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file looks up the objects of a GitLab release. A component is called an app here, after the label that the
// chart puts on its objects, such as "app: webservice".

// railsApps returns the long-running Rails components. They all get the same encryption keys and object stores.
func railsApps() []string {
	return []string{layout.Webservice, layout.Sidekiq, layout.Toolbox}
}

// findObject returns the object of the release with the given kind and name, or nil.
func (r *reader) findObject(kind, name string) *unstructured.Unstructured {
	for _, object := range r.objects {
		if object.GetKind() == kind && object.GetName() == name {
			return object
		}
	}
	return nil
}

// workloads returns the Deployments and StatefulSets of the given components, in the order of the arguments.
func (r *reader) workloads(apps ...string) []*unstructured.Unstructured {
	var workloads []*unstructured.Unstructured
	for _, app := range apps {
		for _, object := range r.objects {
			isWorkload := object.GetKind() == "Deployment" || object.GetKind() == "StatefulSet"
			if isWorkload && layout.ComponentOf(object) == app {
				workloads = append(workloads, object)
			}
		}
	}
	return workloads
}

// jobs returns the Jobs of a component.
func (r *reader) jobs(app string) []*unstructured.Unstructured {
	var jobs []*unstructured.Unstructured
	for _, object := range r.objects {
		if object.GetKind() == "Job" && layout.ComponentOf(object) == app {
			jobs = append(jobs, object)
		}
	}
	return jobs
}

// gitalyStatefulSets returns the StatefulSets that run Gitaly.
func (r *reader) gitalyStatefulSets() []*unstructured.Unstructured {
	var statefulSets []*unstructured.Unstructured
	for _, object := range r.objects {
		if isGitalyStatefulSet(object) {
			statefulSets = append(statefulSets, object)
		}
	}
	return statefulSets
}

// isGitalyStatefulSet recognises Gitaly by its container, because values can change the object's name and labels.
func isGitalyStatefulSet(object *unstructured.Unstructured) bool {
	return object.GetKind() == "StatefulSet" && findContainer(object, "containers", layout.Gitaly) != nil
}

// findEnvVar returns the env entry of a variable from the first container of a component that sets it, or nil.
func (r *reader) findEnvVar(app, name string) map[string]any {
	for _, object := range r.objects {
		pod, hasPod := references.PodOf(object)
		if !hasPod || layout.ComponentOf(object) != app {
			continue
		}

		for _, container := range values.MapsAt(pod.Spec, "containers") {
			// If a container lists a variable twice, the last entry wins.
			for _, variable := range slices.Backward(values.MapsAt(container, "env")) {
				if variable["name"] == name {
					return variable
				}
			}
		}
	}

	return nil
}

// findContainer returns the named container of a workload, or nil. listField is "containers" or "initContainers".
func findContainer(workload *unstructured.Unstructured, listField, name string) map[string]any {
	for _, container := range values.MapsAt(workload.Object, "spec", "template", "spec", listField) {
		if container["name"] == name {
			return container
		}
	}
	return nil
}

// configMapsOf returns the names of the ConfigMaps in the volumes of the workloads, including projected volumes.
func configMapsOf(workloads ...*unstructured.Unstructured) []string {
	var names []string
	for _, workload := range workloads {
		for _, volume := range values.MapsAt(podSpecOf(workload), "volumes") {
			// A plain volume names its ConfigMap in the same way as a projected source.
			sources := append(values.MapsAt(volume, "projected", "sources"), volume)
			for _, source := range sources {
				if name := values.StringAt(source, "configMap", "name"); name != "" {
					names = append(names, name)
				}
			}
		}
	}
	return names
}

// podSpecOf returns the pod spec of a workload, or nil if the object has none.
func podSpecOf(workload *unstructured.Unstructured) map[string]any {
	pod, _ := references.PodOf(workload)
	return pod.Spec
}
