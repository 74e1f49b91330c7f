package release

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// workloadUpdate is a Deployment or StatefulSet that exists and is about to be applied.
type workloadUpdate struct {
	live     *unstructured.Unstructured
	rendered *unstructured.Unstructured
}

func (u workloadUpdate) wantsPods() bool { return readiness.Replicas(u.rendered) > 0 }

// mountFacts holds the data for deciding whether the new pods of existing workloads will find their mounts.
type mountFacts struct {
	updates []workloadUpdate
	// skipped holds the live workloads that are not about to be applied.
	skipped []*unstructured.Unstructured
	// retiring holds the live Deployments of webservice and Sidekiq that are no longer rendered, if the apply pauses
	// Deployments. Their pods serve in place of the paused ones.
	retiring []*unstructured.Unstructured
	// paused holds the rendered Deployments that are paused.
	paused []*unstructured.Unstructured
	// unpaused holds the rendered objects other than paused Deployments.
	unpaused []*unstructured.Unstructured
	// configMaps holds the keys of the live ConfigMaps that the new pods require and the apply does not bring, by name.
	configMaps map[string]configMapKeys
	// renderedConfigMaps holds the ConfigMaps that are applied together with the workloads, by name.
	renderedConfigMaps map[string]*unstructured.Unstructured
	// secrets holds the keys of the live Secrets that the current or the new pods require, by name.
	secrets map[string]secretKeys
	// renderedSecrets holds the Secrets that are applied together with the workloads, by name.
	renderedSecrets map[string]*unstructured.Unstructured
	// digests shows which Secrets and keys have existed earlier.
	digests Digests
}

// readMountFacts pairs the rendered workloads with the live workloads, and reads the mounts that they require.
func (r Reader) readMountFacts(
	ctx context.Context, inst Instance, objects []*unstructured.Unstructured, skipped []object.Ref,
) (mountFacts, error) {
	facts := mountFacts{
		secrets:            map[string]secretKeys{},
		renderedSecrets:    map[string]*unstructured.Unstructured{},
		renderedConfigMaps: configMapsByName(inst, objects),
		unpaused:           slices.DeleteFunc(slices.Clone(objects), readiness.Paused),
	}

	for _, obj := range objects {
		if readiness.Paused(obj) {
			facts.paused = append(facts.paused, obj)
		}
	}

	workloads, err := r.ListOwn(ctx, inst, nil, Deployments, StatefulSets)
	if err != nil || len(workloads) == 0 {
		return facts, err
	}

	if len(facts.paused) > 0 {
		facts.retiring = upgrade.NewHandover(objects, workloads).Retiring()
	}

	liveRefs := RefsOf(workloads)
	var uses []secretUse
	for _, obj := range objects {
		if obj.GetKind() == kindSecret {
			facts.renderedSecrets[obj.GetName()] = obj
		}

		ref := inst.namespacedRef(obj)
		switch i := slices.Index(liveRefs, ref); {
		case i < 0:
			// The object is new, or not a workload.
		case slices.Contains(skipped, ref):
			facts.skipped = append(facts.skipped, workloads[i])
		default:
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

	facts.configMaps, err = r.readUnrenderedConfigMaps(ctx, inst, facts)
	if err != nil {
		return facts, err
	}

	facts.digests, err = r.readDigestsOrEmpty(ctx, inst)

	return facts, err
}

// readUnrenderedConfigMaps returns the keys of the live ConfigMaps that the new pods need from outside the release.
func (r Reader) readUnrenderedConfigMaps(
	ctx context.Context, inst Instance, facts mountFacts,
) (map[string]configMapKeys, error) {
	configMaps := map[string]configMapKeys{}
	for _, update := range facts.updates {
		for _, use := range requiredConfigMaps(update.rendered) {
			if _, alreadyRead := configMaps[use.Name]; alreadyRead || facts.rendersConfigMap(use) {
				continue
			}

			keys, err := r.lookUpConfigMapKeys(ctx, inst, use.Name)
			if err != nil {
				return nil, err
			}
			configMaps[use.Name] = keys
		}
	}

	return configMaps, nil
}

// rendersConfigMap reports whether a ConfigMap or key comes with this apply.
func (f mountFacts) rendersConfigMap(use configMapUse) bool {
	configMap, rendered := f.renderedConfigMaps[use.Name]
	if !rendered || use.Key == "" {
		return rendered
	}

	// A controller can fill in a ConfigMap only after it is applied, as OpenShift does with its service CA.
	return configMapContent(configMap)[use.Key] != nil || references.GetsKeysAtRunTime(configMap)
}

// missingConfigMapsAfter returns the ConfigMaps and keys that keep the new pods of a workload from starting.
func (f mountFacts) missingConfigMapsAfter(update workloadUpdate) []configMapUse {
	if !update.wantsPods() {
		return nil
	}

	return slices.DeleteFunc(requiredConfigMaps(update.rendered), func(use configMapUse) bool {
		return f.rendersConfigMap(use) || f.configMaps[use.Name].provides(use)
	})
}

// missingSecretsAfter returns the Secrets and keys that are known to keep the new pods of a workload from starting.
func (f mountFacts) missingSecretsAfter(update workloadUpdate) []secretUse {
	// The Secrets Store CSI driver can create Secrets when a pod starts, and the operator cannot tell which.
	if !update.wantsPods() || references.MountsSecretStore(update.rendered) {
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
