package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	// annotationRestarted is what kubectl rollout restart sets.
	annotationRestarted = "kubectl.kubernetes.io/restartedAt"
	// restartManager is not the manager of the release, whose next apply would remove the annotation and restart the pods again.
	restartManager = "portcullis-restart"
)

// workload is a live Deployment or StatefulSet with the Secrets that it reads and the chart does not render.
type workload struct {
	live *unstructured.Unstructured
	uses []secretUse
	pods []corev1.Pod
	// changedAt is the last change of one of them that a pod has missed.
	changedAt time.Time
}

// withRotation sets or removes the condition RestartRequired. An error leaves it as it was and fails nothing.
func (e *Engine) withRotation(ctx context.Context, p *Pass, o outcome.Outcome, list []metav1.Condition) []metav1.Condition {
	keysMissing := p.NoRestart || apimeta.IsStatusConditionFalse(list, v2alpha1.ConditionKeysPresent)
	action := decision.RestartAfter(decision.Ending{Stage: p.Step, Outcome: o}, p.OnSecretChange, keysMissing)
	switch {
	case action == decision.ForbidRestart:
		return condition.Without(list, v2alpha1.ConditionRestartRequired)
	case p.OnSecretChange == "" || p.Suspended || p.NewStatus.Version == "" || action == decision.SkipRestartCheck:
		return list
	case e.secretsUnchanged(ctx, p):
		return condition.Without(list, v2alpha1.ConditionRestartRequired)
	}
	stale, changed, err := e.staleWorkloads(ctx, p)
	stale = slices.DeleteFunc(stale, func(w workload) bool { return decision.TouchesClaim(w.live, p.ClaimsAtRisk) })
	upgrading := p.NewStatus.LastAttemptedVersion != p.NewStatus.Version
	restartable := slices.DeleteFunc(slices.Clone(stale), func(w workload) bool { return upgrading && (w.paused() || w.rollsOut()) })
	if err == nil && action == decision.RestartPods {
		err = e.restart(ctx, p, restartable)
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "condition RestartRequired is unchanged")
		return list
	}
	if len(stale) == 0 {
		return condition.Without(list, v2alpha1.ConditionRestartRequired)
	}
	c := metav1.Condition{
		Type: v2alpha1.ConditionRestartRequired, Status: metav1.ConditionTrue, Reason: v2alpha1.ReasonRestarting,
		Message: "pods started before the last change of Secret " + strings.Join(changed, ", "),
	}
	switch {
	case len(restartable) == 0 && !slices.ContainsFunc(stale, func(w workload) bool { return w.paused() }):
		c.Message += "; the rollout of " + strings.Join(namesOf(stale), ", ") + " replaces them"
	case len(restartable) == 0:
		c.Message += "; the upgrade step Rollout replaces them, so do not resume " + strings.Join(namesOf(stale), ", ")
	case action == decision.RestartPods:
		c.Message += "; restarting " + strings.Join(namesOf(restartable), ", ")
	default:
		c.Reason = v2alpha1.ReasonSecretChanged
		c.Message += fmt.Sprintf("; to restart them, run: kubectl rollout restart -n %s %s", p.Owner.Release.Namespace, strings.Join(namesOf(restartable), " "))
	}
	return condition.Merge(list, condition.Pass{Generation: p.Object.GetGeneration(), Now: p.Now}, c)
}

// namesOf names workloads as kubectl does.
func namesOf(workloads []workload) []string {
	names := make([]string, len(workloads))
	for i, w := range workloads {
		names[i] = strings.ToLower(w.live.GetKind()) + "/" + w.live.GetName()
	}
	return names
}

// sendRotationEvent tells once of each reason of the condition.
func (e *Engine) sendRotationEvent(p *Pass, after client.Object, conditions []metav1.Condition) {
	was := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionRestartRequired)
	is := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionRestartRequired)
	if is == nil || was != nil && was.Reason == is.Reason {
		return
	}
	eventType := corev1.EventTypeWarning
	if is.Reason == v2alpha1.ReasonRestarting {
		eventType = corev1.EventTypeNormal
	}
	e.Events.Eventf(after, nil, eventType, is.Reason, "Reconcile", "%s", is.Message)
}

// secretsUnchanged reports whether all pods were up to date at the last look, and no Secret of theirs was written since.
func (e *Engine) secretsUnchanged(ctx context.Context, p *Pass) bool {
	seen := e.Memory.secretVersions(p.Object.GetUID())
	if seen == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := e.SecretVersions
	if reader == nil {
		reader = e.Client
	}
	for name, version := range seen {
		live := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
		err := reader.Get(ctx, client.ObjectKey{Namespace: p.Owner.Release.Namespace, Name: name}, live)
		if client.IgnoreNotFound(err) != nil || live.ResourceVersion != version {
			return false
		}
	}
	return true
}

// staleWorkloads returns the workloads with a pod that started before a Secret it reads changed, and the names of those Secrets.
func (e *Engine) staleWorkloads(ctx context.Context, p *Pass) (stale []workload, changed []string, err error) {
	e.Memory.setSecretVersions(p.Object.GetUID(), nil)
	workloads, err := e.liveWorkloads(ctx, p)
	if err != nil {
		return nil, nil, err
	}
	var uses []secretUse
	for _, w := range workloads {
		uses = append(uses, w.uses...)
	}
	seen, versions, err := e.updateDigests(ctx, p, uses)
	if err != nil {
		return nil, nil, err
	}
	for name, checked := range p.CheckedKeys {
		if live, used := versions[name]; used && live != checked && p.OnSecretChange == v2alpha1.SecretChangeRestart {
			return nil, nil, fmt.Errorf("the keys in Secret %s changed during the reconcile; the next one checks them", name)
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
		if w.noteMissed(seen, firstStart(pods), names); !w.changedAt.IsZero() {
			stale = append(stale, w)
		}
	}
	if len(stale) == 0 {
		e.Memory.setSecretVersions(p.Object.GetUID(), versions)
	}
	return stale, slices.Sorted(maps.Keys(names)), nil
}

// noteMissed finds the changes after the start of the oldest pod, and adds their Secrets to names.
func (w *workload) noteMissed(seen digests, started time.Time, names map[string]bool) {
	for _, use := range w.uses {
		at := seen.Uses[use.String()].ChangedAt
		if started.IsZero() || !at.After(started) {
			continue
		}
		if names[use.Name] = true; at.After(w.changedAt) {
			w.changedAt = at
		}
	}
}

func (e *Engine) liveWorkloads(ctx context.Context, p *Pass) ([]workload, error) {
	var out []workload
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := e.Client.List(ctx, list, client.InNamespace(p.Owner.Release.Namespace), client.MatchingLabels(p.Owner.Release.Labels())); err != nil {
			return nil, fmt.Errorf("list every %s of %s: %w", kind, p.Owner.Release, err)
		}
		for i := range list.Items {
			live := &list.Items[i]
			written, _, _ := unstructured.NestedMap(live.Object, "spec", "template", "spec")
			var pod corev1.PodSpec
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(written, &pod); err != nil {
				return nil, fmt.Errorf("read the pod of %s %s: %w", kind, live.GetName(), err)
			}
			// A chart restarts the pods for its own Secrets, with a checksum.
			out = append(out, workload{live: live, uses: slices.DeleteFunc(secretUses(&pod), func(u secretUse) bool {
				return e.Memory.applied(p.Object.GetUID(), object.Ref{GVK: corev1.SchemeGroupVersion.WithKind("Secret"), Namespace: live.GetNamespace(), Name: u.Name})
			})})
		}
	}
	return out, nil
}

// firstStart is when the oldest pod first read its Secrets, zero where none has. GitLab's pods copy them in an init container, so a
// restart of another container does not help.
func firstStart(pods []corev1.Pod) time.Time {
	var times []time.Time
	for i := range pods {
		pod := &pods[i]
		owner := metav1.GetControllerOf(pod)
		if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed || owner != nil && owner.Kind == "Job" {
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
	if times = slices.DeleteFunc(times, time.Time.IsZero); len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// restart rolls each workload once for a change, however long its old pods stay.
func (e *Engine) restart(ctx context.Context, p *Pass, stale []workload) error {
	c, err := e.ClientFor(p.Owner.Release.Namespace)
	if err != nil {
		return err
	}
	for _, w := range stale {
		written, _, _ := unstructured.NestedString(w.live.Object, "spec", "template", "metadata", "annotations", annotationRestarted)
		if last, err := time.Parse(time.RFC3339, written); err == nil && !last.Before(w.changedAt) {
			continue
		}
		at := slices.MaxFunc([]time.Time{p.Now, w.changedAt}, time.Time.Compare).UTC().Format(time.RFC3339)
		patch := fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{%q:%q}}}}}`, annotationRestarted, at)
		if err := c.Patch(ctx, w.live, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(restartManager)); err != nil {
			return fmt.Errorf("restart %s %s: %w", w.live.GetKind(), w.live.GetName(), err)
		}
	}
	return nil
}

// secretVersions returns the resource versions of the Secrets at the last look, nil where it found a stale pod or a full pass came since.
func (m *Memory) secretVersions(owner types.UID) map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		return known.secrets
	}
	return nil
}

// ReadsSecret reports whether the pods of a release were up to date with a Secret at the last look, so that its change concerns them.
func (m *Memory) ReadsSecret(owner types.UID, name string) bool {
	_, reads := m.secretVersions(owner)[name]
	return reads && !strings.HasSuffix(name, digestsSuffix)
}

func (m *Memory) setSecretVersions(owner types.UID, versions map[string]string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		known.secrets = versions
	}
}

// applied reports whether the last full pass of a resource applied an object.
func (m *Memory) applied(owner types.UID, ref object.Ref) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.holders[ref] == owner
}
