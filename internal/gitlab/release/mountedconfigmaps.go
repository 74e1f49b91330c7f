package release

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

const (
	kindConfigMap = "ConfigMap"
	kindSecret    = "Secret"
)

// A pod refers to a ConfigMap in the same ways as to a Secret.
type (
	configMapUse  = secretUse
	configMapKeys = secretKeys
)

// AwaitsConfigMap reports whether the last apply has postponed a workload until a ConfigMap is created or completed.
func (m *Memory) AwaitsConfigMap(owner types.UID, name string) bool {
	_, awaited := m.recall(owner).mounts.configMapVersions[name]
	return awaited
}

// requiredConfigMaps returns the ConfigMaps and keys without which the pods of a workload do not start.
func requiredConfigMaps(workload *unstructured.Unstructured) []configMapUse {
	return selectUses(references.PodConfigMaps(workload), references.PodConfigMap.Required)
}

// configMapNames returns the names of the ConfigMaps that the pods of a workload refer to, optional or not.
func configMapNames(workload *unstructured.Unstructured) []string {
	configMaps := references.PodConfigMaps(workload)
	names := make([]string, len(configMaps))
	for i, configMap := range configMaps {
		names[i] = configMap.Name
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// configMapsByName returns the ConfigMaps among the objects that belong into the namespace of the release.
func configMapsByName(inst Instance, objects []*unstructured.Unstructured) map[string]*unstructured.Unstructured {
	configMaps := map[string]*unstructured.Unstructured{}
	for _, obj := range objects {
		if isOwnConfigMap(inst, obj) {
			configMaps[obj.GetName()] = obj
		}
	}

	return configMaps
}

func isOwnConfigMap(inst Instance, obj *unstructured.Unstructured) bool {
	ref := inst.namespacedRef(obj)
	isConfigMap := ref.GVK == corev1.SchemeGroupVersion.WithKind(kindConfigMap)

	return isConfigMap && ref.Namespace == inst.Owner.Release.Namespace
}

// readConfigMap reads a ConfigMap as the tenant. A missing ConfigMap has no resource version.
func (r Reader) readConfigMap(ctx context.Context, inst Instance, name string) (*unstructured.Unstructured, error) {
	namespace := inst.Owner.Release.Namespace
	tenant, err := r.tenantReader(namespace)
	if err != nil {
		return nil, err
	}

	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kindConfigMap))
	err = tenant.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, live)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read ConfigMap %s: %w", name, err)
	}

	return live, nil
}

// lookUpConfigMapKeys returns the keys of a ConfigMap. A missing ConfigMap is not an error.
func (r Reader) lookUpConfigMapKeys(ctx context.Context, inst Instance, name string) (configMapKeys, error) {
	live, err := r.readConfigMap(ctx, inst, name)
	if err != nil {
		return configMapKeys{}, err
	}

	keys := slices.Collect(maps.Keys(configMapContent(live)))
	return configMapKeys{version: live.GetResourceVersion(), names: keys}, nil
}

// configMapContent returns the entries of data and binaryData, which cannot share a key.
func configMapContent(configMap *unstructured.Unstructured) map[string]any {
	content := map[string]any{}
	for _, field := range configMapContentFields() {
		entries, _ := configMap.Object[field].(map[string]any)
		maps.Copy(content, entries)
	}

	// An apply drops the keys that a template has left without a value.
	maps.DeleteFunc(content, func(_ string, value any) bool { return value == nil })

	return content
}

func configMapContentFields() []string { return []string{"data", "binaryData"} }

// missesConfigMap reports whether a ConfigMap or key that the pods of a live workload require is gone.
func (r Reader) missesConfigMap(ctx context.Context, inst Instance, live *unstructured.Unstructured) (bool, error) {
	for _, use := range requiredConfigMaps(live) {
		keys, err := r.lookUpConfigMapKeys(ctx, inst, use.Name)
		if err != nil {
			return false, err
		}
		if !keys.provides(use) {
			return true, nil
		}
	}

	return false, nil
}
