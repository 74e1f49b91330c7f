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
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// missingMounts records the Secrets, ConfigMaps and keys that were missing during an apply.
type missingMounts struct {
	// postponed holds the workloads that were not updated.
	postponed map[object.Ref]postponedWorkload
	// secretVersions maps each missing or incomplete Secret to its resource version. A new version triggers an apply.
	secretVersions map[string]string
	// configMapVersions does the same for the ConfigMaps that the postponed workloads wait for.
	configMapVersions map[string]string
	// keptConfigMaps holds the ConfigMaps that the kept pods read, as they were before the change.
	keptConfigMaps []*unstructured.Unstructured
	// configMapsBeforePause holds the original of each ConfigMap that is kept with a newer connection.
	configMapsBeforePause []*unstructured.Unstructured
	// outdatedConfigMaps names the kept ConfigMaps that are rendered with another content.
	outdatedConfigMaps []string
}

// postponedWorkload is a Deployment or StatefulSet that keeps its pod template for now.
type postponedWorkload struct {
	live *unstructured.Unstructured
	// secrets lists the Secrets and keys that the update waits for.
	secrets []secretUse
	// configMaps lists the ConfigMaps and keys that the update waits for.
	configMaps []configMapUse
	// sharesWith names another workload if this one waits only because both read a kept ConfigMap.
	sharesWith string
}

// mountCheck is the result of checking the mounts of the new pods before an apply.
type mountCheck struct {
	missingMounts
	// err is set if the check did not finish.
	err error
}

// PostponesWorkloads reports whether the last apply has left out a workload whose new pods could not start.
func (r Reader) PostponesWorkloads(inst Instance) bool {
	return len(r.memory.recall(inst.UID()).mounts.postponed) > 0
}

// MayHaveForgottenPostponed reports whether the operator has restarted, and has yet to find the postponed workloads
// again by correcting drift. It is false without a stored copy, because no drift is corrected then.
func (r Reader) MayHaveForgottenPostponed(ctx context.Context, inst Instance) (bool, error) {
	if hasApplied := !r.memory.recall(inst.UID()).at.IsZero(); hasApplied {
		return false, nil
	}

	stored, err := r.loadLastApplied(ctx, inst)
	return len(stored.Objects) > 0, err
}

// checkMounts finds the workloads whose update would replace started pods with pods that cannot start, and the
// ConfigMaps that have to stay as they are. The skipped argument lists the objects that the caller leaves out.
//
// Gitaly and the toolbox stop their only pod before they start its replacement, so such an update would be an outage.
func (e *Engine) checkMounts(
	ctx context.Context, inst Instance, objects []*unstructured.Unstructured, skipped []object.Ref,
) mountCheck {
	if !inst.tracksSecrets() {
		return mountCheck{}
	}

	facts, err := e.Reader().readMountFacts(ctx, inst, objects, skipped)
	if err != nil {
		return mountCheck{err: fmt.Errorf("check the Secrets and ConfigMaps that new pods need: %w", err)}
	}

	mounts, unstartable := e.findUnstartable(ctx, inst, facts)
	if err := e.keepConfigMaps(ctx, inst, facts, slices.Concat(unstartable, facts.skipped), &mounts); err != nil {
		return mountCheck{err: fmt.Errorf("find the ConfigMaps that the running pods need: %w", err)}
	}

	return mountCheck{missingMounts: mounts}
}

// applyStartable applies a rendering, except for the postponed workloads and the Jobs that share their ConfigMaps.
// All other objects are applied, because any of them may create the missing Secret or ConfigMap.
func (e *Engine) applyStartable(ctx context.Context, inst Instance, rendering Rendering, check mountCheck) Applied {
	withheld := check.withhold(inst, rendering.Objects)

	withheldRefs := withheld.Refs()
	rendering.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(obj *unstructured.Unstructured) bool {
		return slices.Contains(withheldRefs, inst.namespacedRef(obj))
	})

	changes, result := e.ApplyObjects(ctx, inst.Owner, rendering)
	if check.err != nil && !result.Stops() {
		result = outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: check.err}
	}

	return Applied{Changes: slices.Concat(changes, withheld), Outcome: result, mounts: check.missingMounts}
}

// withhold returns a change for each object that must not be applied. If the check did not finish, no ConfigMap
// and nothing with pods in the namespace of the release can be updated safely.
func (c mountCheck) withhold(inst Instance, objects []*unstructured.Unstructured) apply.ChangeSet {
	var withheld apply.ChangeSet
	for _, obj := range objects {
		ref := inst.namespacedRef(obj)
		workload, isPostponed := c.postponed[ref]
		_, hasPods := references.PodOf(obj)
		hasOwnPods := hasPods && ref.Namespace == inst.Owner.Release.Namespace
		isWorkload := health.Object{Ref: ref}.IsWorkload()

		switch {
		case isPostponed:
			const reason = "it waits for a Secret, a ConfigMap or a key"
			change := apply.Change{Ref: ref, Action: apply.Skipped, Live: workload.live, Reason: reason}
			withheld = append(withheld, change)
		case c.err != nil && (hasOwnPods || isOwnConfigMap(inst, obj)):
			withheld = append(withheld, apply.Change{Ref: ref, Action: apply.Failed, Err: c.err, Transient: true})
		case hasOwnPods && !isWorkload && c.readsOutdatedConfigMap(obj):
			// A Job runs only once, so it must not migrate a database with the earlier configuration.
			const reason = "it waits for the new content of a ConfigMap"
			withheld = append(withheld, apply.Change{Ref: ref, Action: apply.Skipped, Reason: reason})
		}
	}

	return withheld
}

func (m missingMounts) readsOutdatedConfigMap(obj *unstructured.Unstructured) bool {
	return slices.ContainsFunc(m.outdatedConfigMaps, func(name string) bool {
		return slices.Contains(configMapNames(obj), name)
	})
}

// findUnstartable postpones the workloads whose new pods would miss a Secret, a ConfigMap or a key.
// It also returns those live workloads, in the order in which they are rendered.
func (e *Engine) findUnstartable(
	ctx context.Context, inst Instance, facts mountFacts,
) (missingMounts, []*unstructured.Unstructured) {
	mounts := missingMounts{
		postponed:         map[object.Ref]postponedWorkload{},
		secretVersions:    map[string]string{},
		configMapVersions: map[string]string{},
	}

	var unstartable []*unstructured.Unstructured
	for _, update := range facts.updates {
		secrets := facts.missingSecretsAfter(update)
		for _, use := range secrets {
			mounts.secretVersions[use.Name] = facts.secrets[use.Name].version
		}

		configMaps := facts.missingConfigMapsAfter(update)
		canStart := len(secrets) == 0 && len(configMaps) == 0
		if canStart || !facts.hasPodsToLose(update.live) || !e.replacesPods(ctx, inst, update) {
			continue
		}

		for _, use := range configMaps {
			mounts.configMapVersions[use.Name] = facts.configMaps[use.Name].version
		}

		ref := object.RefOf(update.live)
		mounts.postponed[ref] = postponedWorkload{live: update.live, secrets: secrets, configMaps: configMaps}
		unstartable = append(unstartable, update.live)
	}

	return mounts, unstartable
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
	for _, workload := range a.mounts.postponed {
		for _, need := range references.NewTable().Needs(workload.live, "") {
			if need.Group == corev1.GroupName {
				kind := corev1.SchemeGroupVersion.WithKind(need.Kind)
				needed = append(needed, object.Ref{GVK: kind, Namespace: need.Namespace, Name: need.Name})
			}
		}
	}

	return needed
}
