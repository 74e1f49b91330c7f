package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

const (
	// annotationRestarted is what kubectl rollout restart sets.
	annotationRestarted = "kubectl.kubernetes.io/restartedAt"
	// restartManager is not the manager of the release, whose next apply would remove the
	// annotation and restart the pods again.
	restartManager = "portcullis-restart"
)

// workload is a live Deployment or StatefulSet with the Secrets that it reads and the chart does not render.
type workload struct {
	live *unstructured.Unstructured
	uses []secretUse
	pods []corev1.Pod
	// changedAt is the last change of one of them that a pod has missed.
	changedAt time.Time
	// cannotStart says that its new pods would miss a Secret or a key.
	cannotStart bool
}

// RestartRequest is about the pods that started before a Secret of theirs changed.
type RestartRequest struct {
	Action decision.Restart
	Policy v2alpha1.SecretChangePolicy
	// Status has the versions after the changes of this reconcile.
	Status     v2alpha1.ReleaseStatus
	Inspection Inspection
	// CheckedKeys has the resource versions at which the Secrets with keys were found sound. No pod
	// is restarted for a later version.
	CheckedKeys map[string]string
	// AtRisk reports whether a workload uses a deleted or lost claim. Its restart is neither made nor advised.
	AtRisk func(*unstructured.Unstructured) bool
}

// RestartResult is the condition RestartRequired. The zero value leaves it as it is.
type RestartResult struct {
	// checked without required removes the condition.
	checked  bool
	required *metav1.Condition
}

// RestartPods finds those pods, and restarts their workloads if the action says so. An error is
// logged and fails nothing.
func (e *Engine) RestartPods(ctx context.Context, inst Instance, req RestartRequest) RestartResult {
	switch {
	case req.Action == decision.ForbidRestart:
		return RestartResult{checked: true}
	case req.Action == decision.SkipRestartCheck || inst.Suspended() || req.Status.Version == "":
		return RestartResult{}
	case req.Inspection.secretsUnchanged || e.Reader().secretsUnchanged(ctx, inst):
		return RestartResult{checked: true}
	}

	stale, changed, err := e.staleWorkloads(ctx, inst, req)
	stale = slices.DeleteFunc(stale, func(w workload) bool { return req.AtRisk != nil && req.AtRisk(w.live) })
	kept := slices.DeleteFunc(slices.Clone(stale), func(w workload) bool { return !w.cannotStart })
	stale = slices.DeleteFunc(stale, func(w workload) bool { return w.cannotStart })

	upgrading := req.Status.LastAttemptedVersion != req.Status.Version
	restartable := slices.DeleteFunc(slices.Clone(stale), func(w workload) bool {
		return upgrading && (w.paused() || w.rollsOut())
	})
	if err == nil && req.Action == decision.RestartPods {
		err = e.restart(ctx, inst, restartable)
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "condition RestartRequired is unchanged")
		return RestartResult{}
	}

	c := condition.True(
		v2alpha1.ConditionRestartRequired,
		v2alpha1.ReasonRestarting,
		"pods started before the last change of Secret "+strings.Join(changed, ", "),
	)
	if len(kept) > 0 {
		c.Message += "; do not restart " + strings.Join(namesOf(kept), ", ") + " until the missing Secret or key exists"
	}

	switch {
	case len(stale) == 0 && len(kept) > 0:
		c.Reason = v2alpha1.ReasonSecretChanged
	case len(stale) == 0:
		return RestartResult{checked: true}
	case len(restartable) == 0 && !slices.ContainsFunc(stale, func(w workload) bool { return w.paused() }):
		c.Message += "; the rollout of " + strings.Join(namesOf(stale), ", ") + " replaces them"
	case len(restartable) == 0:
		c.Message += "; the upgrade step Rollout replaces them, so do not resume " + strings.Join(namesOf(stale), ", ")
	case req.Action == decision.RestartPods:
		c.Message += "; restarting " + strings.Join(namesOf(restartable), ", ")
	default:
		c.Reason = v2alpha1.ReasonSecretChanged
		which := "them"
		if len(kept) > 0 {
			which = "the others"
		}
		c.Message += fmt.Sprintf("; to restart %s, run: kubectl rollout restart -n %s %s",
			which, inst.Owner.Release.Namespace, strings.Join(namesOf(restartable), " "))
	}

	return RestartResult{checked: true, required: c}
}

// namesOf names workloads as kubectl does.
func namesOf(workloads []workload) []string {
	names := make([]string, len(workloads))
	for i, w := range workloads {
		names[i] = strings.ToLower(w.live.GetKind()) + "/" + w.live.GetName()
	}
	return names
}

// secretsUnchanged reports whether all pods were up to date at the last look, and no Secret of
// theirs was written since.
func (r Reader) secretsUnchanged(ctx context.Context, inst Instance) bool {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	seen := r.memory.recall(inst.UID()).secrets
	return seen != nil && HaveVersions(ctx, r.SecretVersions, "Secret", inst.Owner.Release.Namespace, seen)
}

// staleWorkloads returns the workloads with a pod that started before a Secret it reads changed,
// and the names of those Secrets.
func (e *Engine) staleWorkloads(
	ctx context.Context,
	inst Instance,
	req RestartRequest,
) (stale []workload, changed []string, err error) {
	e.Memory.update(inst.UID(), func(known *remembered) { known.secrets = nil })
	workloads, err := e.Reader().liveWorkloads(ctx, inst)
	if err != nil {
		return nil, nil, err
	}

	var uses []secretUse
	for _, w := range workloads {
		uses = append(uses, w.uses...)
	}

	seen, versions, err := e.updateDigests(ctx, inst, uses)
	if err != nil {
		return nil, nil, err
	}
	if len(seen.lost) > 0 { // That may have happened after the health was judged.
		e.Memory.update(inst.UID(), func(known *remembered) { known.ready = nil })
	}

	for name, checked := range req.CheckedKeys {
		if live, used := versions[name]; used && live != checked && req.Policy == v2alpha1.SecretChangeRestart {
			return nil, nil, fmt.Errorf(
				"the keys in Secret %s changed during the reconcile; the next one checks them",
				name,
			)
		}
	}

	names := map[string]bool{}
	for _, w := range workloads {
		if !slices.ContainsFunc(w.uses, func(u secretUse) bool { return !seen.Uses[u.String()].ChangedAt.IsZero() }) {
			continue
		}
		pods, known := podsOf(ctx, e.Client, w.live)
		if !known {
			return nil, nil, fmt.Errorf("cannot list the pods of %s %s", w.live.GetKind(), w.live.GetName())
		}
		w.pods = pods
		w.cannotStart = e.Reader().missesMount(inst, w.live, seen.lost)
		w.noteMissed(seen, firstStart(pods), names)
		if !w.changedAt.IsZero() {
			stale = append(stale, w)
		}
	}

	if len(stale) == 0 {
		e.Memory.update(inst.UID(), func(known *remembered) { known.secrets = versions })
	}

	return stale, slices.Sorted(maps.Keys(names)), nil
}

// noteMissed finds the changes after the start of the oldest pod, and adds their Secrets to names.
func (w *workload) noteMissed(seen Digests, started time.Time, names map[string]bool) {
	for _, use := range w.uses {
		at := seen.Uses[use.String()].ChangedAt
		if started.IsZero() || !at.After(started) {
			continue
		}
		names[use.Name] = true
		if at.After(w.changedAt) {
			w.changedAt = at
		}
	}
}

func (r Reader) liveWorkloads(ctx context.Context, inst Instance) ([]workload, error) {
	all, err := r.List(ctx, inst, inst.Owner.Release.Labels(), Deployments, StatefulSets)
	out := make([]workload, 0, len(all))
	for _, live := range all {
		// A chart restarts the pods for its own Secrets, with a checksum.
		out = append(out, workload{
			live: live,
			uses: slices.DeleteFunc(secretUses(live), func(u secretUse) bool {
				return r.memory.applied(inst.UID(), object.Ref{
					GVK:       corev1.SchemeGroupVersion.WithKind("Secret"),
					Namespace: live.GetNamespace(),
					Name:      u.Name,
				})
			}),
		})
	}

	return out, err
}

// firstStart is when the oldest pod first read its Secrets, zero where none has. GitLab's pods copy
// them in an init container, so a restart of another container does not help.
func firstStart(pods []corev1.Pod) time.Time {
	var times []time.Time
	for i := range pods {
		pod := &pods[i]
		owner := metav1.GetControllerOf(pod)
		if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodSucceeded ||
			pod.Status.Phase == corev1.PodFailed ||
			(owner != nil && owner.Kind == "Job") {
			continue
		}
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if running := s.State.Running; running != nil {
				times = append(times, running.StartedAt.Time)
			} else if ended := s.State.Terminated; ended != nil {
				times = append(times, ended.StartedAt.Time)
			}
		}
	}

	times = slices.DeleteFunc(times, time.Time.IsZero)
	if len(times) == 0 {
		return time.Time{}
	}

	return slices.MinFunc(times, time.Time.Compare)
}

// restart rolls each workload once for a change, however long its old pods stay.
func (e *Engine) restart(ctx context.Context, inst Instance, stale []workload) error {
	c, err := e.ClientFor(inst.Owner.Release.Namespace)
	if err != nil {
		return err
	}

	for _, w := range stale {
		written, _, _ := unstructured.NestedString(
			w.live.Object,
			"spec",
			"template",
			"metadata",
			"annotations",
			annotationRestarted,
		)
		if last, err := time.Parse(time.RFC3339, written); err == nil && !last.Before(w.changedAt) {
			continue
		}
		at := slices.MaxFunc([]time.Time{inst.Now, w.changedAt}, time.Time.Compare).UTC().Format(time.RFC3339)
		patch := fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{%q:%q}}}}}`, annotationRestarted, at)
		if err := c.Patch(
			ctx,
			w.live,
			client.RawPatch(types.MergePatchType, patch),
			client.FieldOwner(restartManager),
		); err != nil {
			return fmt.Errorf("restart %s %s: %w", w.live.GetKind(), w.live.GetName(), err)
		}
	}

	return nil
}

// ReadsSecret reports whether the pods of a release use or await a Secret, so that its change concerns them.
func (m *Memory) ReadsSecret(owner types.UID, name string) bool {
	known := m.recall(owner)
	if _, required := known.secretKeys[name]; required {
		return true
	}

	_, reads := known.secrets[name]
	return reads && !strings.HasSuffix(name, digestsSuffix)
}

// applied reports whether the last full pass of a resource applied an object.
func (m *Memory) applied(owner types.UID, ref object.Ref) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.holders[ref] == owner
}

func (w *workload) paused() bool {
	paused, _, _ := unstructured.NestedBool(w.live.Object, "spec", "paused")
	return paused
}

// rollsOut reports whether a rollout that is under way replaces the pods that have missed a change.
func (w *workload) rollsOut() bool {
	status := func(field string) int64 {
		n, _, _ := unstructured.NestedInt64(w.live.Object, "status", field)
		return n
	}
	pods := decision.StalePods{
		Unobserved: status("observedGeneration") < w.live.GetGeneration(),
		Old:        status("replicas") - status("updatedReplicas"),
	}
	for i := range w.pods {
		if started := firstStart([]corev1.Pod{w.pods[i]}); !started.IsZero() && w.changedAt.After(started) {
			pods.Stale++
		}
	}

	return pods.RolloutReplaces()
}
