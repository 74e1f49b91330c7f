package upgrade

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// templateOf returns a typed copy of the pod template of a workload, Job or CronJob.
// The template is empty for an object that has none.
func templateOf(workload *unstructured.Unstructured) (*corev1.PodTemplateSpec, error) {
	path := []string{"spec", "template"}
	if workload.GetKind() == "CronJob" {
		path = []string{"spec", "jobTemplate", "spec", "template"}
	}
	content, _, _ := unstructured.NestedMap(workload.Object, path...)

	template := &corev1.PodTemplateSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, template); err != nil {
		return nil, fmt.Errorf("read the pod of %s %s: %w", workload.GetKind(), workload.GetName(), err)
	}
	return template, nil
}

// templateWithContainer returns a copy of a workload's pod template, and a pointer to the named container in that copy.
func templateWithContainer(
	workload *unstructured.Unstructured,
	name string,
) (*corev1.PodTemplateSpec, *corev1.Container, error) {
	template, err := templateOf(workload)
	if err != nil {
		return nil, nil, err
	}

	i := slices.IndexFunc(template.Spec.Containers, func(c corev1.Container) bool { return c.Name == name })
	if i < 0 {
		return nil, nil, fmt.Errorf("%s %s has no container %s", workload.GetKind(), workload.GetName(), name)
	}
	return template, &template.Spec.Containers[i], nil
}

// podSpecs returns the pod specs of the workloads, Jobs and CronJobs among the objects.
// It skips a template that cannot be decoded, because the API server would refuse that object anyway.
func podSpecs(objects []*unstructured.Unstructured) []corev1.PodSpec {
	var specs []corev1.PodSpec
	for _, obj := range objects {
		group := obj.GroupVersionKind().Group
		if group != "apps" && group != "batch" {
			continue
		}

		if template, err := templateOf(obj); err == nil {
			specs = append(specs, template.Spec)
		}
	}
	return specs
}

// componentPodSpecs returns the pod specs of one component of the GitLab chart, such as the registry.
func componentPodSpecs(objects []*unstructured.Unstructured, component string) []corev1.PodSpec {
	var componentObjects []*unstructured.Unstructured
	for _, obj := range objects {
		if layout.ComponentOf(obj) == component {
			componentObjects = append(componentObjects, obj)
		}
	}
	return podSpecs(componentObjects)
}

// findObject returns the first object that matches, or nil.
func findObject(
	objects []*unstructured.Unstructured,
	matches func(*unstructured.Unstructured) bool,
) *unstructured.Unstructured {
	if i := slices.IndexFunc(objects, matches); i >= 0 {
		return objects[i]
	}
	return nil
}

// findDeployment returns the first Deployment of a component, or nil.
func findDeployment(objects []*unstructured.Unstructured, component string) *unstructured.Unstructured {
	return findObject(objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "Deployment" && obj.GetLabels()[labelComponent] == component
	})
}

// configMapFile returns a file of a ConfigMap. It returns "" if the file is missing or the object is of another kind.
func configMapFile(obj *unstructured.Unstructured, name string) string {
	if obj.GetKind() != "ConfigMap" {
		return ""
	}

	content, _, _ := unstructured.NestedString(obj.Object, "data", name)
	return content
}

// secretFiles returns the files that a pod mounts from Secrets.
func secretFiles(spec corev1.PodSpec) []layout.SecretFile {
	// The spec was decoded from an unstructured object, so it always converts back.
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	return layout.SecretFiles(content)
}

// optionalKeyRef refers to the Secret key behind a mounted file. A pod starts even if that key is missing.
func optionalKeyRef(file layout.SecretFile) *corev1.SecretKeySelector {
	return &corev1.SecretKeySelector{
		Name:     file.Secret,
		Key:      file.Key,
		Optional: new(true),
	}
}
