package judge

import (
	"context"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// workloads returns the Deployments and StatefulSets that are not being deleted.
func (t *trial) workloads(ctx context.Context, reader client.Reader) ([]object, error) {
	deployments, err := list(ctx, reader, "apps/v1", "Deployment", t.namespaces)
	if err != nil {
		return nil, err
	}
	sets, err := list(ctx, reader, "apps/v1", "StatefulSet", t.namespaces)
	return slices.DeleteFunc(append(deployments, sets...), object.deleting), err
}

// unreadyWorkload names a workload whose pods are not all ready and up to date.
func (t *trial) unreadyWorkload(ctx context.Context, reader client.Reader) (string, error) {
	workloads, err := t.workloads(ctx, reader)
	for _, w := range workloads {
		want := w.number("spec", "replicas")
		observed := w.number("status", "observedGeneration") == w.number("metadata", "generation")
		if !observed || w.number("status", "readyReplicas") != want || w.number("status", "updatedReplicas") != want {
			return w.id() + " is not ready", nil
		}
	}
	return "", err
}

func (s snapshot) has(workload object) bool {
	return slices.ContainsFunc(s.workloads, func(w object) bool { return w.id() == workload.id() })
}

// abandoned says whether no workload mounts a claim any more, while one that did goes on: under its name, or as a new
// workload of its kind with its image. A claim that is kept when its workload is removed is no loss.
func abandoned(claim string, before, after snapshot) bool {
	if slices.ContainsFunc(after.workloads, func(w object) bool { return mounts(w, claim) }) {
		return false
	}
	return slices.ContainsFunc(before.workloads, func(old object) bool {
		isSuccessor := func(w object) bool { return !before.has(w) && w.kind() == old.kind() && image(w) == image(old) }
		return mounts(old, claim) && (after.has(old) || slices.ContainsFunc(after.workloads, isSuccessor))
	})
}

// image returns the image of the first container, without its tag.
func image(workload object) string {
	for _, container := range workload.list("spec", "template", "spec", "containers") {
		name, _, _ := strings.Cut(container.text("image"), ":")
		return name
	}
	return ""
}

// mounts says whether a container of a workload mounts a claim. A StatefulSet counts for all ordinals, since it may
// scale up again.
func mounts(workload object, claim string) bool {
	pod := workload.part("spec", "template", "spec")
	mounted := func(volume string) bool {
		containers := append(pod.list("containers"), pod.list("initContainers")...)
		return slices.ContainsFunc(containers, func(container object) bool {
			return slices.ContainsFunc(container.list("volumeMounts"), func(mount object) bool {
				return mount.text("name") == volume
			})
		})
	}

	for _, volume := range pod.list("volumes") {
		claimName := volume.text("persistentVolumeClaim", "claimName")
		if claim == identity(claimKind, workload.namespace(), claimName) && mounted(volume.text("name")) {
			return true
		}
	}
	return slices.ContainsFunc(workload.list("spec", "volumeClaimTemplates"), func(template object) bool {
		prefix := identity(claimKind, workload.namespace(), template.name()+"-"+workload.name()+"-")
		return strings.TrimRight(claim, "0123456789") == prefix && mounted(template.name())
	})
}
