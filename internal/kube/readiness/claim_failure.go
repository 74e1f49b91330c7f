package readiness

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
)

// changeClassAdvice is needed because neither a claim nor the claim template of a StatefulSet can change its class.
const changeClassAdvice = "If this workload has no data yet, you can name another class instead: " +
	"set `spec.suspend: true`, wait for the condition Suspended, and delete this workload and its Pending PVC. " +
	"Then set the class in the chart values, and `spec.suspend: false`"

// unknownStorageClass matches the event of a claim whose class does not exist.
var unknownStorageClass = regexp.MustCompile(`^storageclass\S* "[^"]+" not found`)

// diagnoseUnboundClaim explains why a pod waits for a PersistentVolumeClaim.
// The scheduler names neither the claim nor the cause, so both come from the events of the pod's claims.
func (f PodFacts) diagnoseUnboundClaim(active []corev1.Pod) Diagnosis {
	index := slices.IndexFunc(active, waitsForClaim)
	if index < 0 {
		return Diagnosis{}
	}
	pod := &active[index]

	diagnosis := diagnoseScheduling(pod)
	diagnosis.Resource = "pvc"

	failure := f.findBindingFailure(pod)
	if failure == nil {
		return diagnosis
	}

	diagnosis.Cause = formatCause(failure.Reason, failure.Message, "PVC "+failure.InvolvedObject.Name)
	switch {
	case strings.HasSuffix(failure.Message, "no storage class is set"):
		diagnosis.Remedy = "Make a StorageClass the default, with the annotation " +
			"`storageclass.kubernetes.io/is-default-class=true`, or create a PersistentVolume that fits the PVC. " +
			changeClassAdvice
	case unknownStorageClass.MatchString(failure.Message):
		diagnosis.Remedy = "Create that StorageClass. " + changeClassAdvice
	}
	return diagnosis
}

func waitsForClaim(pod corev1.Pod) bool {
	scheduled := podCondition(&pod, corev1.PodScheduled)
	return scheduled.Status == corev1.ConditionFalse &&
		strings.Contains(scheduled.Message, "unbound immediate PersistentVolumeClaims")
}

// findBindingFailure returns an event that says why a claim of a pod gets no volume, or nil.
// Only the last event of each claim counts, because an earlier failure may be resolved.
func (f PodFacts) findBindingFailure(pod *corev1.Pod) *corev1.Event {
	var failures []corev1.Event
	for _, name := range claimNames(pod) {
		events := f.listEvents(fields.Set{"involvedObject.kind": "PersistentVolumeClaim", "involvedObject.name": name})
		last := latestEvent(events)
		if last != nil && (last.Reason == "FailedBinding" || last.Reason == "ProvisioningFailed") {
			failures = append(failures, *last)
		}
	}
	return latestEvent(failures)
}

func claimNames(pod *corev1.Pod) []string {
	var names []string
	for _, volume := range pod.Spec.Volumes {
		switch {
		case volume.PersistentVolumeClaim != nil:
			names = append(names, volume.PersistentVolumeClaim.ClaimName)
		case volume.Ephemeral != nil:
			names = append(names, pod.Name+"-"+volume.Name)
		}
	}
	return names
}

// latestEvent returns the event that was seen last, or nil.
func latestEvent(events []corev1.Event) *corev1.Event {
	if len(events) == 0 {
		return nil
	}
	return new(slices.MaxFunc(events, func(a, b corev1.Event) int { return lastSeen(&a).Compare(lastSeen(&b)) }))
}
