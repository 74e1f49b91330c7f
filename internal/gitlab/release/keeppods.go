package release

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// missingMounts is the effect of missing Secrets and keys on one apply.
type missingMounts struct {
	// postponed has the workloads that were not applied, each with the Secrets and keys that its new pods would miss.
	postponed map[object.Ref][]secretUse
	// versions has the resource version of each missing or incomplete Secret. Its change causes the next apply.
	versions map[string]string
}

// PostponesWorkloads reports whether the last apply has left out a workload whose new pods could not start.
func (r Reader) PostponesWorkloads(inst Instance) bool {
	return len(r.memory.recall(inst.UID()).mounts.postponed) > 0
}

// applyStartable applies a rendering, except for the running workloads whose new pods would miss a Secret or a key.
// Every other object is applied, because it may be the one that creates the Secret.
func (e *Engine) applyStartable(ctx context.Context, inst Instance, rendering Rendering) Applied {
	mounts, left, err := e.findUnstartable(ctx, inst, rendering)
	if err != nil {
		err = fmt.Errorf("check the Secrets that new pods need: %w", err)
		left = failWorkloads(inst, rendering.Objects, err)
	}

	leftRefs := left.Refs()
	rendering.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(o *unstructured.Unstructured) bool {
		return slices.Contains(leftRefs, inst.refOf(o))
	})

	changes, result := e.ApplyObjects(ctx, inst.Owner, rendering)
	if err != nil && !result.Stops() {
		result = outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}

	return Applied{Changes: slices.Concat(changes, left), Outcome: result, mounts: mounts}
}

// refOf names a rendered object of a namespaced kind as it is stored.
func (inst Instance) refOf(rendered *unstructured.Unstructured) object.Ref {
	ref := object.RefOf(rendered)
	if ref.Namespace == "" {
		ref.Namespace = inst.Owner.Release.Namespace
	}

	return ref
}

func failWorkloads(inst Instance, objects []*unstructured.Unstructured, err error) apply.ChangeSet {
	var failed apply.ChangeSet
	for _, o := range objects {
		ref := inst.refOf(o)
		isWorkload := health.Object{Ref: ref}.IsWorkload()
		if isWorkload && ref.Namespace == inst.Owner.Release.Namespace {
			failed = append(failed, apply.Change{Ref: ref, Action: apply.Failed, Err: err, Transient: true})
		}
	}

	return failed
}

// findUnstartable returns the workloads that have to keep their pods, also as skipped changes.
func (e *Engine) findUnstartable(
	ctx context.Context, inst Instance, rendering Rendering,
) (missingMounts, apply.ChangeSet, error) {
	if !inst.tracksSecrets() {
		return missingMounts{}, nil, nil
	}

	facts, err := e.Reader().readMountFacts(ctx, inst, rendering.Objects)
	if err != nil {
		return missingMounts{}, nil, err
	}

	mounts := missingMounts{postponed: map[object.Ref][]secretUse{}, versions: map[string]string{}}
	var skipped apply.ChangeSet
	for _, update := range facts.updates {
		missing := facts.missingAfter(update)
		for _, use := range missing {
			mounts.versions[use.Name] = facts.secrets[use.Name].version
		}

		if len(missing) == 0 || !facts.hasPodsToLose(update.live) || !e.replacesPods(ctx, inst, update) {
			continue
		}

		ref := object.RefOf(update.live)
		mounts.postponed[ref] = missing
		skipped = append(skipped, apply.Change{
			Ref:    ref,
			Action: apply.Skipped,
			Live:   update.live,
			Reason: "its new pods would miss a Secret or a key",
		})
	}

	return mounts, skipped, nil
}

// workloadUpdate is a Deployment or StatefulSet that exists and is about to be applied.
type workloadUpdate struct{ live, rendered *unstructured.Unstructured }

// mountFacts show whether the new pods of existing workloads find their Secrets.
type mountFacts struct {
	updates []workloadUpdate
	// secrets are the live Secrets that the current or the new pods require.
	secrets map[string]secretKeys
	// renderedSecrets are applied together with the workloads.
	renderedSecrets map[string]*unstructured.Unstructured
	record          Digests
}

func (r Reader) readMountFacts(
	ctx context.Context, inst Instance, objects []*unstructured.Unstructured,
) (mountFacts, error) {
	facts := mountFacts{secrets: map[string]secretKeys{}, renderedSecrets: map[string]*unstructured.Unstructured{}}

	workloads, err := r.ListOwn(ctx, inst, nil, Deployments, StatefulSets)
	if err != nil || len(workloads) == 0 {
		return facts, err
	}

	liveRefs := RefsOf(workloads)
	var uses []secretUse
	for _, o := range objects {
		if o.GetKind() == "Secret" {
			facts.renderedSecrets[o.GetName()] = o
		}
		if at := slices.Index(liveRefs, inst.refOf(o)); at >= 0 {
			facts.updates = append(facts.updates, workloadUpdate{live: workloads[at], rendered: o})
			uses = slices.Concat(uses, requiredSecrets(o), requiredSecrets(workloads[at]))
		}
	}

	for _, use := range uses {
		if _, read := facts.secrets[use.Name]; read {
			continue
		}

		facts.secrets[use.Name], err = r.lookUpKeys(ctx, inst, use.Name)
		if err != nil {
			return facts, err
		}
	}

	facts.record, err = r.readRecordOfUses(ctx, inst)

	return facts, err
}

// missingAfter returns the Secrets and keys that are known to keep the new pods of a workload from starting.
func (f mountFacts) missingAfter(update workloadUpdate) []secretUse {
	if readiness.Replicas(update.rendered) == 0 || references.MountsSecretStore(update.rendered) {
		return nil
	}

	current := requiredSecrets(update.live)

	return slices.DeleteFunc(requiredSecrets(update.rendered), func(use secretUse) bool {
		// The current pods either still wait for it, or do without it, as when an injector replaces the volume.
		neverSeen := slices.Contains(current, use) && !f.record.hasSeen(use)

		return neverSeen || f.provides(use)
	})
}

// provides reports whether a Secret or key exists, or comes with this apply.
func (f mountFacts) provides(use secretUse) bool {
	if f.secrets[use.Name].provides(use) {
		return true
	}

	secret, rendered := f.renderedSecrets[use.Name]
	if !rendered || use.Key == "" {
		return rendered
	}

	return values.At(secret.Object, "data", use.Key) != nil || values.At(secret.Object, "stringData", use.Key) != nil
}

// hasPodsToLose is false for a workload whose pods have never started, because they still wait for a Secret or key.
// A pod that started before its Secret was deleted counts even while it is not ready, since it may recover.
func (f mountFacts) hasPodsToLose(live *unstructured.Unstructured) bool {
	available, _, _ := unstructured.NestedInt64(live.Object, "status", "availableReplicas")
	neverStarted := slices.ContainsFunc(requiredSecrets(live), func(use secretUse) bool {
		return !f.provides(use) && !f.record.hasSeen(use)
	})

	return available > 0 || !neverStarted
}

// replacesPods asks the API server whether an apply would start a rollout. Without an answer, it assumes so.
func (e *Engine) replacesPods(ctx context.Context, inst Instance, update workloadUpdate) bool {
	engine, err := e.applier(inst.Owner)
	if err != nil || !undo.Fields(update.live).Empty() { // A dry run does not remove the fields of a rollout undo.
		return true
	}

	changes := engine.DryRun(ctx, inst.Owner, []*unstructured.Unstructured{update.rendered}, apply.Options{})
	if len(changes) == 0 || changes[0].Live == nil {
		return true
	}

	differs := func(field string) bool {
		before := values.At(update.live.Object, "spec", field)
		after := values.At(changes[0].Live.Object, "spec", field)

		return !equality.Semantic.DeepEqual(before, after)
	}

	return differs("template") || differs("paused")
}

// neededByKeptPods returns the ConfigMaps, Secrets, PVCs and ServiceAccounts that postponed workloads still use.
func (a Applied) neededByKeptPods() []object.Ref {
	var needed []object.Ref
	for _, change := range a.Changes {
		if _, postponed := a.mounts.postponed[change.Ref]; !postponed {
			continue
		}

		for _, need := range references.NewTable().Needs(change.Live, "") {
			if need.Group == corev1.GroupName {
				kind := corev1.SchemeGroupVersion.WithKind(need.Kind)
				needed = append(needed, object.Ref{GVK: kind, Namespace: need.Namespace, Name: need.Name})
			}
		}
	}

	return needed
}

// keep adds objects that are no longer rendered. Their kinds stay on record, so that a later prune finds them.
func (w *Wanted) keep(refs []object.Ref, recordedKinds []string) {
	for _, ref := range refs {
		if kind := object.KindKey(ref.GVK); slices.Contains(recordedKinds, kind) {
			w.objects = append(w.objects, ref)
			w.kinds = append(w.kinds, kind)
		}
	}
}
