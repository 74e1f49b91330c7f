package release

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// secretUse is a key of a Secret that a pod reads. An empty Key stands for the whole Secret.
type secretUse struct{ Name, Key string }

// secretUses returns what the containers of a pod read from Secrets, through volumes and variables, sorted and without repeats.
func secretUses(pod *corev1.PodSpec) []secretUse {
	var out []secretUse
	mounted := func(name string, items []corev1.KeyToPath) {
		if len(items) == 0 {
			out = append(out, secretUse{Name: name})
		}
		for _, item := range items {
			out = append(out, secretUse{name, item.Key})
		}
	}
	for _, v := range pod.Volumes {
		if v.Secret != nil {
			mounted(v.Secret.SecretName, v.Secret.Items)
		}
		for _, s := range cmp.Or(v.Projected, &corev1.ProjectedVolumeSource{}).Sources {
			if s.Secret != nil {
				mounted(s.Secret.Name, s.Secret.Items)
			}
		}
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		out = append(out, variableUses(&c)...)
	}
	out = slices.DeleteFunc(out, func(u secretUse) bool { return u.Name == "" })
	slices.SortFunc(out, func(a, b secretUse) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key)) })
	return slices.Compact(out)
}

func variableUses(c *corev1.Container) []secretUse {
	var out []secretUse
	for _, v := range c.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
			out = append(out, secretUse{v.ValueFrom.SecretKeyRef.Name, v.ValueFrom.SecretKeyRef.Key})
		}
	}
	for _, from := range c.EnvFrom {
		if from.SecretRef != nil {
			out = append(out, secretUse{Name: from.SecretRef.Name})
		}
	}
	return out
}
