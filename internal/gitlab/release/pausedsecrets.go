package release

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// podSecrets compares the Secrets of the pods that read a ConfigMap during a pause and after it.
type podSecrets struct {
	// oldPods are the specs of live pods. A paused Deployment cannot stand in for them: it has the new template.
	oldPods []map[string]any
	// newPods are the specs of the rendered pod templates.
	newPods []map[string]any
}

// mayDifferAt reports whether an old pod fills a path from another Secret or key than a new pod.
// Without an old pod that is unknown, and counts as a difference.
func (s podSecrets) mayDifferAt(path string) bool {
	for _, newPod := range s.newPods {
		wanted, isSecret := layout.SecretFileAt(newPod, path)
		if !isSecret {
			continue
		}

		mountsOther := func(oldPod map[string]any) bool {
			mounted, found := layout.SecretFileAt(oldPod, path)
			return found && (mounted.Secret != wanted.Secret || mounted.Key != wanted.Key)
		}
		if len(s.oldPods) == 0 || slices.ContainsFunc(s.oldPods, mountsOther) {
			return true
		}
	}
	return false
}

// podSpecsReading returns the pod specs of the pods or workloads that read a ConfigMap.
func podSpecsReading(configMapName string, objects []*unstructured.Unstructured) []map[string]any {
	var specs []map[string]any
	for _, obj := range objects {
		if pod, hasPod := references.PodOf(obj); hasPod && slices.Contains(configMapNames(obj), configMapName) {
			specs = append(specs, pod.Spec)
		}
	}
	return specs
}

// listPods returns the pods of a release, without those that an earlier rollout or an eviction has left behind.
func (r Reader) listPods(ctx context.Context, inst Instance) ([]*unstructured.Unstructured, error) {
	pods, err := r.List(ctx, inst, map[string]string{upgrade.LabelRelease: inst.Owner.Release.Name}, "v1/Pod")
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(pods, func(pod *unstructured.Unstructured) bool {
		phase := corev1.PodPhase(values.StringAt(pod.Object, "status", "phase"))
		return phase == corev1.PodSucceeded || phase == corev1.PodFailed || pod.GetDeletionTimestamp() != nil
	}), nil
}
