package upgrade

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// annotationEviction records on a backup Job why it was stopped, because evicted pods are often cleaned up.
const annotationEviction = "operator.gitlab.com/upgrade-eviction"

// These are the values of annotationEviction.
const (
	evictedForNodeDisk     = "NodeDisk"
	evictedForStorageLimit = "StorageLimit"
	evictedRepeatedly      = "Repeated"
)

// maxEvictions is the number of evictions at which a backup fails, if the cause is not a full disk.
const maxEvictions = 3

// podReasonEvicted is the status.reason of a pod that the kubelet has evicted.
const podReasonEvicted = "Evicted"

const volumeRemedy = "give it a volume with gitlab.toolbox.persistence or, if the backup CronJob is enabled, " +
	"with gitlab.toolbox.backups.cron.persistence"

// limitEvictions fails a backup that the kubelet evicts, because its Job would replace evicted pods without limit.
// One eviction for a full disk is enough, since each attempt can get Gitaly evicted from the node too.
// A node drain does not count: it deletes the pod, while a pod that the kubelet evicts stays.
func (r *Result) limitEvictions(job *unstructured.Unstructured, pods []corev1.Pod) {
	if r.State == readiness.Complete {
		return
	}

	cause, recorded := job.GetAnnotations()[annotationEviction]
	if !recorded {
		cause = evictionCause(pods)
	}

	failure := describeEviction(cause)
	if failure == "" {
		return
	}

	r.State = readiness.Failed
	r.Evicted = false // A Job that counts as evicted would be replaced at once.
	r.FilledDisk = cause != evictedRepeatedly
	r.Failures = append(r.Failures, failure)

	if !recorded {
		const annotateAndSuspend = `{"metadata":{"annotations":{%q:%q}},"spec":{"suspend":true}}`
		r.Stop = fmt.Appendf(nil, annotateAndSuspend, annotationEviction, cause)
	}
}

// evictionCause returns the value for annotationEviction, or "" if the backup may continue.
func evictionCause(pods []corev1.Pod) string {
	evictions := 0
	for i := range pods {
		// The kubelet names the resource only in prose, as in "The node was low on resource: ephemeral-storage."
		text := kubeletEvictionText(&pods[i])

		switch {
		case containsAnyPhrase(text, "low on resource: ephemeral-storage", "low on resource: inodes"):
			return evictedForNodeDisk
		case containsAnyPhrase(text, "ephemeral local storage", "local ephemeral storage", "Usage of EmptyDir volume"):
			// These are the phrases for the limit of a pod, a container and a volume.
			return evictedForStorageLimit
		case pods[i].Status.Reason == podReasonEvicted:
			evictions++
		}
	}

	if evictions >= maxEvictions {
		return evictedRepeatedly
	}
	return ""
}

// describeEviction returns the message for a value of annotationEviction, or "" for any other value.
func describeEviction(cause string) string {
	switch cause {
	case evictedForNodeDisk:
		return "the backup was evicted because its node ran out of disk: " + volumeRemedy
	case evictedForStorageLimit:
		return "the backup was evicted because it exceeded its limit of ephemeral storage: raise the limit, or " +
			volumeRemedy
	case evictedRepeatedly:
		return fmt.Sprintf("nodes under pressure evicted the backup %d times: check the nodes, "+
			"or request more memory in gitlab.toolbox.resources "+
			"or, if the backup CronJob is enabled, in gitlab.toolbox.backups.cron.resources", maxEvictions)
	default:
		return ""
	}
}

// kubeletEvictionText returns the kubelet's explanation of an eviction. Some evicted pods have it only in a condition.
func kubeletEvictionText(pod *corev1.Pod) string {
	if pod.Status.Reason == podReasonEvicted {
		return pod.Status.Message
	}

	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Reason == corev1.PodReasonTerminationByKubelet {
			return c.Message
		}
	}
	return ""
}

func containsAnyPhrase(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}
