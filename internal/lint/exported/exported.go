// Package exported turns the output of "kubectl get -o yaml" back into the manifests that were applied, so that it can
// be the base of a comparison. Whatever the cluster has added would otherwise look like a part of the edit.
package exported

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Is reports whether an object was read from a cluster.
func Is(obj *unstructured.Unstructured) bool {
	return obj.GetUID() != "" || obj.GetResourceVersion() != ""
}

// FindManifest returns the index of the manifest that declares a live object, or -1. A manifest without a namespace
// declares an object in any namespace.
func FindManifest(live *unstructured.Unstructured, manifests []*unstructured.Unstructured) int {
	return slices.IndexFunc(manifests, func(manifest *unstructured.Unstructured) bool {
		isSameKind := manifest.GroupVersionKind().GroupKind() == live.GroupVersionKind().GroupKind()
		isSameNamespace := manifest.GetNamespace() == "" || manifest.GetNamespace() == live.GetNamespace()
		return isSameKind && isSameNamespace && manifest.GetName() == live.GetName()
	})
}

// Edit is the new manifest of a live object.
type Edit struct {
	// Manifest is the object as the user has written it.
	Manifest map[string]any
	// Defaulted is the manifest with the defaults that the cluster would store.
	Defaulted map[string]any
}

// AsApplied returns a live object without the fields that an apply of the edit leaves alone: those of the API server
// and of controllers, the defaults, and those that kubectl's record of the last apply does not have.
func AsApplied(live *unstructured.Unstructured, edit Edit) *unstructured.Unstructured {
	applied := live.DeepCopy()
	restoreStringData(applied, edit.Manifest)

	for _, path := range addedByCluster() {
		if _, isWritten := values.Lookup(edit.Manifest, path); !isWritten {
			unstructured.RemoveNestedField(applied.Object, path...)
		}
	}
	if values.StringAt(edit.Manifest, "metadata", "namespace") == "" {
		applied.SetNamespace("")
	}
	if len(applied.GetLabels()) == 0 {
		applied.SetLabels(nil)
	}
	if len(applied.GetAnnotations()) == 0 {
		applied.SetAnnotations(nil)
	}

	undoDefaults(applied.Object, edit.Manifest, edit.Defaulted)

	// Server-side apply and Flux leave no such record, so every other field then counts as the user's.
	var lastApplied map[string]any
	if json.Unmarshal([]byte(live.GetAnnotations()[corev1.LastAppliedConfigAnnotation]), &lastApplied) == nil {
		removeUnmanaged(applied.Object, edit.Manifest, lastApplied)
	}

	setRunningVersion(applied, live, edit.Manifest)
	return applied
}

// addedByCluster lists the fields that the API server, kubectl, Flux, Argo CD and Helm add to an object.
func addedByCluster() []values.Path {
	return []values.Path{
		{"status"},
		{"metadata", "creationTimestamp"},
		{"metadata", "finalizers"},
		{"metadata", "generation"},
		{"metadata", "managedFields"},
		{"metadata", "ownerReferences"},
		{"metadata", "resourceVersion"},
		{"metadata", "uid"},
		{"metadata", "annotations", corev1.LastAppliedConfigAnnotation},
		{"metadata", "annotations", "argocd.argoproj.io/tracking-id"},
		{"metadata", "annotations", "deployment.kubernetes.io/revision"},
		{"metadata", "annotations", "meta.helm.sh/release-name"},
		{"metadata", "annotations", "meta.helm.sh/release-namespace"},
		{"metadata", "annotations", "reconcile.fluxcd.io/requestedAt"},
		{"metadata", "labels", corev1.LabelMetadataName},
		{"metadata", "labels", "kustomize.toolkit.fluxcd.io/name"},
		{"metadata", "labels", "kustomize.toolkit.fluxcd.io/namespace"},
	}
}

// restoreStringData moves the keys of a Secret that its manifest has in stringData back there.
func restoreStringData(secret *unstructured.Unstructured, manifest map[string]any) {
	written, _ := manifest["stringData"].(map[string]any)
	data, _ := secret.Object["data"].(map[string]any)
	if secret.GetKind() != "Secret" || len(written) == 0 {
		return
	}

	stringData := map[string]any{}
	for key := range written {
		encoded, isStored := data[key].(string)
		if text, err := base64.StdEncoding.DecodeString(encoded); isStored && err == nil {
			stringData[key] = string(text)
			delete(data, key)
		}
	}

	secret.Object["stringData"] = stringData
	if len(data) == 0 {
		delete(secret.Object, "data")
	}
}

// undoDefaults returns a live value in the form of the manifest, wherever storing the manifest gives that live value.
// So a default goes, and the quantity "500m" is "0.5" again. It changes maps and lists in place.
//
// It adds no field of the manifest, because storing also drops a misspelled field, which must stay a part of the edit.
func undoDefaults(live, written, defaulted any) any {
	switch live := live.(type) {
	case map[string]any:
		writtenFields, _ := written.(map[string]any)
		defaultedFields, _ := defaulted.(map[string]any)
		for key, value := range live {
			writtenValue, isWritten := writtenFields[key]
			defaultedValue, isDefaulted := defaultedFields[key]
			if !isWritten && isDefaulted && reflect.DeepEqual(value, defaultedValue) {
				delete(live, key)
			} else {
				live[key] = undoDefaults(value, writtenValue, defaultedValue)
			}
		}
		return live

	case []any:
		writtenItems, _ := written.([]any)
		defaultedItems, _ := defaulted.([]any)
		for i := range min(len(live), len(writtenItems), len(defaultedItems)) {
			live[i] = undoDefaults(live[i], writtenItems[i], defaultedItems[i])
		}
		return live

	default:
		if live != nil && live == defaulted {
			return written
		}
		return live
	}
}

// removeUnmanaged deletes the fields that neither the manifest nor the last apply has. kubectl apply keeps them.
// It does not look into a list, which an apply may replace as a whole, nor into a map that the apply removes.
func removeUnmanaged(live, written, lastApplied map[string]any) {
	for key, value := range live {
		writtenValue, isWritten := written[key]
		appliedValue, wasApplied := lastApplied[key]
		if !isWritten && !wasApplied && written != nil {
			delete(live, key)
			continue
		}

		liveFields, _ := value.(map[string]any)
		writtenFields, _ := writtenValue.(map[string]any)
		appliedFields, _ := appliedValue.(map[string]any)
		removeUnmanaged(liveFields, writtenFields, appliedFields)
	}
}

// setRunningVersion makes an edit of spec.version start from the chart that a GitLab resource runs. Its live spec may
// only name a range, or a version that still waits for its window.
func setRunningVersion(applied, live *unstructured.Unstructured, manifest map[string]any) {
	running := cmp.Or(
		values.StringAt(live.Object, "status", "lastAttemptedVersion"),
		values.StringAt(live.Object, "status", "version"),
	)
	spec, hasSpec := applied.Object["spec"].(map[string]any)
	if live.GroupVersionKind().Group != repo.GroupApps || running == "" || !hasSpec {
		return
	}

	if !reflect.DeepEqual(spec["version"], values.At(manifest, "spec", "version")) {
		spec["version"] = map[string]any{"type": "Static", "version": running}
	}
}

// HasPendingChange reports whether a GitLab resource runs something other than its spec, as while an upgrade waits.
func HasPendingChange(live *unstructured.Unstructured) bool {
	if live.GroupVersionKind().Group != repo.GroupApps {
		return false
	}

	isInitialized := func(condition map[string]any) bool {
		return condition["type"] == "Initialized" && condition["status"] == "True"
	}
	conditions := values.MapsAt(live.Object, "status", "conditions")
	isBlocked := len(conditions) > 0 && !slices.ContainsFunc(conditions, isInitialized)

	running := values.StringAt(live.Object, "status", "version")
	target := cmp.Or(values.StringAt(live.Object, "status", "targetVersion"), running)
	hasRun := running != ""
	awaitsVersion := running != target
	isSuspended := values.At(live.Object, "spec", "suspend") == true

	return hasRun && (awaitsVersion || isBlocked || isSuspended)
}
