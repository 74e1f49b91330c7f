package upgrade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// pullContainerPrefix starts the name of a pull container, which exists only to have its image pulled.
const pullContainerPrefix = "pull-image-"

// addPullContainers makes the preflight pod prove that all new images can be pulled, before an upgrade replaces pods.
// It adds a container, and its pull secrets, for each rendered image that neither the pod nor a running workload uses.
//
// Each container only runs "true". An image without that program fails to start, which proves the pull just as well.
func addPullContainers(
	pod *corev1.PodTemplateSpec,
	securityContext *corev1.SecurityContext,
	rendered, running []*unstructured.Unstructured,
) {
	knownImages := imagesOf(append(podSpecs(running), pod.Spec))
	resources := pullContainerResources()

	count := 0
	for _, spec := range podSpecs(rendered) {
		for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
			if container.Image == "" || knownImages[container.Image] {
				continue
			}
			knownImages[container.Image] = true

			count++
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
				Name:            pullContainerPrefix + strconv.Itoa(count),
				Image:           container.Image,
				ImagePullPolicy: container.ImagePullPolicy,
				Command:         []string{"true"},
				SecurityContext: securityContext,
				Resources:       resources,
			})
			addPullSecrets(&pod.Spec, spec.ImagePullSecrets)
		}
	}
}

// imagesOf returns the set of images that the pods use.
func imagesOf(pods []corev1.PodSpec) map[string]bool {
	images := map[string]bool{}
	for _, pod := range pods {
		for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
			images[container.Image] = true
		}
	}
	return images
}

// pullContainerResources returns small requests and limits. Without them, a ResourceQuota could refuse the pod,
// and a LimitRange would give its defaults to every pull container.
func pullContainerResources() corev1.ResourceRequirements {
	size := resource.MustParse("32Mi")
	return corev1.ResourceRequirements{
		Requests: corev1.ResourceList{
			corev1.ResourceCPU:              resource.MustParse("10m"),
			corev1.ResourceMemory:           size,
			corev1.ResourceEphemeralStorage: size,
		},
		Limits: corev1.ResourceList{
			corev1.ResourceCPU:              resource.MustParse("100m"),
			corev1.ResourceMemory:           size,
			corev1.ResourceEphemeralStorage: size,
		},
	}
}

func addPullSecrets(pod *corev1.PodSpec, secrets []corev1.LocalObjectReference) {
	for _, secret := range secrets {
		if !slices.Contains(pod.ImagePullSecrets, secret) {
			pod.ImagePullSecrets = append(pod.ImagePullSecrets, secret)
		}
	}
}

// checkPulls returns a message for each image that a preflight pod cannot pull, and whether any pull is still pending.
func checkPulls(job *unstructured.Unstructured, pod *corev1.Pod) (failures []string, pending bool) {
	// The images are needed only for the messages, so an unreadable template does not stop the check.
	imageByContainer := map[string]string{}
	if template, err := templateOf(job); err == nil {
		for _, container := range template.Spec.Containers {
			imageByContainer[container.Name] = container.Image
		}
	}

	for _, status := range pod.Status.ContainerStatuses {
		if !isPullContainer(status) {
			continue
		}

		switch pullState(status.State) {
		case readiness.Complete:
			continue
		case readiness.Running:
			pending = true
		case readiness.Failed:
			const message = "image %q cannot be pulled: add it to the registry, or correct its name or pull secret"
			failures = append(failures, fmt.Sprintf(message, imageByContainer[status.Name]))
		}
	}

	return failures, pending
}

// pullState derives the progress of an image pull from the state of its container.
func pullState(state corev1.ContainerState) readiness.State {
	if state.Terminated != nil {
		if state.Terminated.Reason == "ContainerStatusUnknown" {
			return readiness.Running // The pod ended before the container was created.
		}
		return readiness.Complete
	}
	if state.Waiting == nil {
		return readiness.Complete
	}

	switch state.Waiting.Reason {
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		return readiness.Complete // These errors occur only after the pull.
	case "", "ContainerCreating", "PodInitializing":
		return readiness.Running
	default: // Examples are ImagePullBackOff and InvalidImageName.
		return readiness.Failed
	}
}

// withoutPullContainers returns the pod without the statuses of its pull containers, whose exit codes mean nothing.
func withoutPullContainers(pod corev1.Pod) corev1.Pod {
	statuses := slices.Clone(pod.Status.ContainerStatuses)
	pod.Status.ContainerStatuses = slices.DeleteFunc(statuses, isPullContainer)
	return pod
}

func isPullContainer(status corev1.ContainerStatus) bool {
	return strings.HasPrefix(status.Name, pullContainerPrefix)
}
