package upgrade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// pullPrefix starts the name of a container that is in the preflight only to have its image pulled.
const pullPrefix = "pull-image-"

// addPulls adds a container for each image of the new objects that neither the pod nor a running
// workload has, and its pull secrets. It runs nothing of the image but "true". An image without
// that program fails to start, which proves the pull as well.
func addPulls(pod *corev1.PodTemplateSpec, main corev1.Container, objects, running []*unstructured.Unstructured) {
	known := map[string]bool{"": true}
	for _, spec := range append(podSpecs(running), pod.Spec) {
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			known[c.Image] = true
		}
	}

	// A quota may ask every container for requests and limits, and a LimitRange gives its default to each that has none.
	little := resource.MustParse("32Mi")
	limits := corev1.ResourceList{
		corev1.ResourceCPU:              resource.MustParse("100m"),
		corev1.ResourceMemory:           little,
		corev1.ResourceEphemeralStorage: little,
	}
	small := corev1.ResourceList{
		corev1.ResourceCPU:              resource.MustParse("10m"),
		corev1.ResourceMemory:           little,
		corev1.ResourceEphemeralStorage: little,
	}
	count := 0
	for _, spec := range podSpecs(objects) {
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			if known[c.Image] {
				continue
			}

			known[c.Image] = true
			count++
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
				Name:            pullPrefix + strconv.Itoa(count),
				Image:           c.Image,
				ImagePullPolicy: c.ImagePullPolicy,
				Command:         []string{"true"},
				SecurityContext: main.SecurityContext,
				Resources:       corev1.ResourceRequirements{Requests: small, Limits: limits},
			})
			for _, secret := range spec.ImagePullSecrets {
				if !slices.Contains(pod.Spec.ImagePullSecrets, secret) {
					pod.Spec.ImagePullSecrets = append(pod.Spec.ImagePullSecrets, secret)
				}
			}
		}
	}
}

// podSpecs returns the pods of the workloads, Jobs and CronJobs among the objects. The API server
// refuses one that cannot be read.
func podSpecs(objects []*unstructured.Unstructured) []corev1.PodSpec {
	var out []corev1.PodSpec
	for _, o := range objects {
		if group := o.GroupVersionKind().Group; group != "apps" && group != "batch" {
			continue
		}
		if pod, err := templateOf(o); err == nil {
			out = append(out, pod.Spec)
		}
	}
	return out
}

// checkPulls says which images of a preflight cannot be pulled, and whether any is not pulled yet.
func checkPulls(job *unstructured.Unstructured, pod *corev1.Pod) (failures []string, pending bool) {
	images := map[string]string{}
	if template, err := templateOf(job); err == nil {
		for _, c := range template.Spec.Containers {
			images[c.Name] = c.Image
		}
	}

	for _, s := range pod.Status.ContainerStatuses {
		if !strings.HasPrefix(s.Name, pullPrefix) {
			continue
		}
		switch waiting, ended := s.State.Waiting, s.State.Terminated; {
		case ended != nil:
			pending = pending ||
				ended.Reason == "ContainerStatusUnknown" // The pod ended before the container was created.
		case waiting == nil || slices.Contains([]string{"CreateContainerConfigError", "CreateContainerError", "RunContainerError"}, waiting.Reason):
		case waiting.Reason == "" || waiting.Reason == "ContainerCreating" || waiting.Reason == "PodInitializing":
			pending = true
		default:
			failures = append(
				failures,
				fmt.Sprintf(
					"image %q cannot be pulled: add it to the registry, or correct its name or pull secret",
					images[s.Name],
				),
			)
		}
	}

	return failures, pending
}

// withoutPulls leaves out the containers whose exit code means nothing.
func withoutPulls(pod corev1.Pod) corev1.Pod {
	pod.Status.ContainerStatuses = slices.DeleteFunc(
		slices.Clone(pod.Status.ContainerStatuses),
		func(s corev1.ContainerStatus) bool {
			return strings.HasPrefix(s.Name, pullPrefix)
		},
	)
	return pod
}
