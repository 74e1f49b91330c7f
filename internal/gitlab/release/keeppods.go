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

// missingMounts records the Secrets and keys that were missing during an apply.
type missingMounts struct {
	// postponed maps each workload that was not updated to the Secrets and keys that its new pods would miss.
	postponed map[object.Ref][]secretUse
	// versions maps each missing or incomplete Secret to its resource version. A new version triggers an apply.
	versions map[string]string
}

// PostponesWorkloads reports whether the last apply has left out a workload whose new pods could not start.
func (r Reader) PostponesWorkloads(inst Instance) bool {
	return len(r.memory.recall(inst.UID()).mounts.postponed) > 0
}

// applyStartable applies a rendering, except for the running workloads whose new pods would miss a Secret or a key.
//
// Gitaly and the toolbox stop their only pod before they start its replacement, so such an update would
// be an outage. All other objects are applied, because any of them may create the Secret.
func (e *Engine) applyStartable(ctx context.Context, inst Instance, rendering Rendering) Applied {
	mounts, withheld, err := e.findUnstartable(ctx, inst, rendering)
	if err != nil {
		// Without the check, no workload can be updated safely.
		err = fmt.Errorf("check the Secrets that new pods need: %w", err)
		withheld = failWorkloads(inst, rendering.Objects, err)
	}

	withheldRefs := withheld.Refs()
	rendering.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(obj *unstructured.Unstructured) bool {
		return slices.Contains(withheldRefs, inst.namespacedRef(obj))
	})

	changes, result := e.ApplyObjects(ctx, inst.Owner, rendering)
	if err != nil && !result.Stops() {
		result = outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}

	return Applied{Changes: slices.Concat(changes, withheld), Outcome: result, mounts: mounts}
}

// failWorkloads returns a failed change for each Deployment and StatefulSet in the release's namespace.
func failWorkloads(inst Instance, objects []*unstructured.Unstructured, err error) apply.ChangeSet {
	var failed apply.ChangeSet
	for _, obj := range objects {
		ref := inst.namespacedRef(obj)
		isWorkload := health.Object{Ref: ref}.IsWorkload()
		if isWorkload && ref.Namespace == inst.Owner.Release.Namespace {
			failed = append(failed, apply.Change{Ref: ref, Action: apply.Failed, Err: err, Transient: true})
		}
	}

	return failed
}

// findUnstartable finds the workloads whose update would replace started pods with pods that cannot start.
// It returns the missing Secrets and keys, and a skipped change for each of those workloads.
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
type workloadUpdate struct {
	live     *unstructured.Unstructured
	rendered *unstructured.Unstructured
}

// mountFacts holds the data for deciding whether the new pods of existing workloads will find their Secrets.
type mountFacts struct {
	updates []workloadUpdate
	// secrets holds the keys of the live Secrets that the current or the new pods require, by name.
	secrets map[string]secretKeys
	// renderedSecrets holds the Secrets that are applied together with the workloads, by name.
	renderedSecrets map[string]*unstructured.Unstructured
	// digests shows which Secrets and keys have existed earlier.
	digests Digests
}

// readMountFacts pairs the rendered workloads with the live workloads, and reads the Secrets that they require.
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
	for _, obj := range objects {
		if obj.GetKind() == "Secret" {
			facts.renderedSecrets[obj.GetName()] = obj
		}
		if i := slices.Index(liveRefs, inst.namespacedRef(obj)); i >= 0 {
			facts.updates = append(facts.updates, workloadUpdate{live: workloads[i], rendered: obj})
			uses = slices.Concat(uses, requiredSecrets(obj), requiredSecrets(workloads[i]))
		}
	}

	for _, use := range uses {
		if _, alreadyRead := facts.secrets[use.Name]; alreadyRead {
			continue
		}

		facts.secrets[use.Name], err = r.lookUpKeys(ctx, inst, use.Name)
		if err != nil {
			return facts, err
		}
	}

	facts.digests, err = r.readDigestsOrEmpty(ctx, inst)

	return facts, err
}

// missingAfter returns the Secrets and keys that are known to keep the new pods of a workload from starting.
func (f mountFacts) missingAfter(update workloadUpdate) []secretUse {
	// The Secrets Store CSI driver can create Secrets when a pod starts, and the operator cannot tell which.
	if readiness.Replicas(update.rendered) == 0 || references.MountsSecretStore(update.rendered) {
		return nil
	}

	currentUses := requiredSecrets(update.live)

	var missing []secretUse
	for _, use := range requiredSecrets(update.rendered) {
		// If the current pods require a Secret that has never existed, the update makes nothing worse.
		// They are either still waiting for it, or run without it because an injector replaces the volume.
		alwaysMissing := slices.Contains(currentUses, use) && !f.digests.hasSeen(use)
		if !alwaysMissing && !f.provides(use) {
			missing = append(missing, use)
		}
	}

	return missing
}

// provides reports whether a Secret or key exists, or comes with this apply.
func (f mountFacts) provides(use secretUse) bool {
	if f.secrets[use.Name].provides(use) {
		return true
	}

	secret, rendered := f.renderedSecrets[use.Name]
	if !rendered {
		return false
	}
	if use.Key == "" {
		return true
	}

	return values.At(secret.Object, "data", use.Key) != nil || values.At(secret.Object, "stringData", use.Key) != nil
}

// hasPodsToLose reports whether a workload may have started pods, as opposed to pods that wait for a Secret.
// A pod that started before its Secret was deleted counts even while it is not ready, since it may recover.
func (f mountFacts) hasPodsToLose(live *unstructured.Unstructured) bool {
	available, _, _ := unstructured.NestedInt64(live.Object, "status", "availableReplicas")
	neverStarted := slices.ContainsFunc(requiredSecrets(live), func(use secretUse) bool {
		return !f.provides(use) && !f.digests.hasSeen(use)
	})

	return available > 0 || !neverStarted
}

// replacesPods uses a dry run to find out whether an update would start a rollout. In doubt, it reports true.
func (e *Engine) replacesPods(ctx context.Context, inst Instance, update workloadUpdate) bool {
	applier, err := e.applier(inst.Owner)
	if err != nil {
		return true
	}

	// An apply may remove the fields that "kubectl rollout undo" has set, which a dry run does not show.
	if !undo.Fields(update.live).Empty() {
		return true
	}

	changes := applier.DryRun(ctx, inst.Owner, []*unstructured.Unstructured{update.rendered}, apply.Options{})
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
// They must not be pruned, even if the chart no longer renders them.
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
