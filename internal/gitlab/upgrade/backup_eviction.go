package upgrade

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// annotationEviction keeps the cause for which a backup was ended, because evicted pods are often cleaned up.
const annotationEviction = "operator.gitlab.com/upgrade-eviction"

// The values of annotationEviction.
const (
	evictedForNodeDisk     = "NodeDisk"
	evictedForStorageLimit = "StorageLimit"
	evictedRepeatedly      = "Repeated"
)

// maxEvictions is how often nodes may evict a backup for another cause than a full disk, such as memory.
const maxEvictions = 3

const volumeRemedy = "give it a volume with gitlab.toolbox.persistence or, if the backup CronJob is enabled, " +
	"with gitlab.toolbox.backups.cron.persistence"

// limitEvictions ends a backup at its first eviction for a full disk, since a full node may evict Gitaly too.
// A drain does not count: its pods are deleted, while those that the kubelet evicts stay.
func (r *Result) limitEvictions(job *unstructured.Unstructured, pods []corev1.Pod) {
	if r.State == readiness.Complete {
		return
	}

	cause, recorded := job.GetAnnotations()[annotationEviction]
	if !recorded {
		cause = evictionCause(pods)
	}

	var failure string
	switch cause {
	case evictedForNodeDisk:
		failure = "the backup was evicted because its node ran out of disk: " + volumeRemedy
	case evictedForStorageLimit:
		failure = "the backup was evicted because it exceeded its limit of ephemeral storage: raise the limit, or " +
			volumeRemedy
	case evictedRepeatedly:
		failure = fmt.Sprintf(
			"nodes under pressure evicted the backup %d times: check the nodes, or request more memory "+
				"in gitlab.toolbox.resources or, if the backup CronJob is enabled, in gitlab.toolbox.backups.cron.resources",
			maxEvictions,
		)
	default:
		return
	}

	r.State = readiness.Failed
	r.Evicted = false
	r.FilledDisk = cause != evictedRepeatedly
	r.Failures = append(r.Failures, failure)
	if !recorded {
		r.Stop = fmt.Appendf(
			nil,
			`{"metadata":{"annotations":{%q:%q}},"spec":{"suspend":true}}`,
			annotationEviction,
			cause,
		)
	}
}

// evictionCause returns a value for annotationEviction, or nothing while the backup may go on.
func evictionCause(pods []corev1.Pod) string {
	evictions := 0
	for i := range pods {
		// The kubelet names the resource only in its text.
		text := kubeletEvictionText(&pods[i])
		mentions := func(phrases ...string) bool {
			return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
		}

		switch {
		case mentions("low on resource: ephemeral-storage", "low on resource: inodes"):
			return evictedForNodeDisk
		case mentions("ephemeral local storage", "local ephemeral storage", "Usage of EmptyDir volume"):
			return evictedForStorageLimit
		case pods[i].Status.Reason == "Evicted":
			evictions++
		}
	}

	if evictions >= maxEvictions {
		return evictedRepeatedly
	}

	return ""
}

// kubeletEvictionText returns the kubelet's explanation of an eviction. Some evicted pods have it only in a condition.
func kubeletEvictionText(pod *corev1.Pod) string {
	if pod.Status.Reason == "Evicted" {
		return pod.Status.Message
	}

	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Reason == corev1.PodReasonTerminationByKubelet {
			return c.Message
		}
	}

	return ""
}
