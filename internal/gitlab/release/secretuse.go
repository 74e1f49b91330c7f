package release

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

// secretUse is a key of a Secret that a pod reads. An empty Key stands for the whole Secret.
type secretUse struct{ Name, Key string }

func podSpecOf(workload *unstructured.Unstructured) (*corev1.PodSpec, error) {
	written, _, _ := unstructured.NestedMap(workload.Object, "spec", "template", "spec")
	pod := &corev1.PodSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(written, pod); err != nil {
		return pod, fmt.Errorf("read the pod of %s %s: %w", workload.GetKind(), workload.GetName(), err)
	}
	return pod, nil
}

// secretUses returns what the containers of a pod read from Secrets, through volumes and variables, sorted and without repeats.
func secretUses(pod *corev1.PodSpec, withOptional bool) []secretUse {
	var out []secretUse
	add := func(name string, optional *bool, items ...corev1.KeyToPath) {
		if ptr.Deref(optional, false) && !withOptional {
			return
		}
		if len(items) == 0 {
			out = append(out, secretUse{Name: name})
		}
		for _, item := range items {
			out = append(out, secretUse{name, item.Key})
		}
	}
	for _, v := range pod.Volumes {
		addVolume(&v, add)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		addVariables(&c, add)
	}
	out = slices.DeleteFunc(out, func(u secretUse) bool { return u.Name == "" })
	slices.SortFunc(out, func(a, b secretUse) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key)) })
	return slices.Compact(out)
}

// addUse receives a reference to some keys of a Secret, or to all.
type addUse func(name string, optional *bool, items ...corev1.KeyToPath)

func addVolume(v *corev1.Volume, add addUse) {
	if v.Secret != nil {
		add(v.Secret.SecretName, v.Secret.Optional, v.Secret.Items...)
	}
	if v.Projected == nil {
		return
	}
	for _, s := range v.Projected.Sources {
		if s.Secret != nil {
			add(s.Secret.Name, s.Secret.Optional, s.Secret.Items...)
		}
	}
}

func addVariables(c *corev1.Container, add addUse) {
	for _, v := range c.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
			ref := v.ValueFrom.SecretKeyRef
			add(ref.Name, ref.Optional, corev1.KeyToPath{Key: ref.Key})
		}
	}
	for _, from := range c.EnvFrom {
		if from.SecretRef != nil {
			add(from.SecretRef.Name, from.SecretRef.Optional)
		}
	}
}
