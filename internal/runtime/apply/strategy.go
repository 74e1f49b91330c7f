package apply

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// staleRollingUpdateFields returns the unowned rollingUpdate settings that keep a workload from changing its strategy.
//
// When a Deployment changes from RollingUpdate to Recreate, the API server refuses the new type as long as settings
// such as maxSurge exist. If these settings are defaults, no field manager owns them, so no server-side apply removes
// them. The caller takes ownership of the returned fields, and its next apply then removes them.
func staleRollingUpdateFields(desired, live *unstructured.Unstructured) *fieldpath.Set {
	if !hasStaleRollingUpdate(desired, live) {
		return fieldpath.NewSet()
	}

	strategy := strategyField(desired)
	stale := fieldpath.NewSet(fieldpath.MakePathOrDie("spec", strategy, "rollingUpdate"))
	settings, _, _ := unstructured.NestedMap(live.Object, "spec", strategy, "rollingUpdate")
	for name := range settings {
		stale.Insert(fieldpath.MakePathOrDie("spec", strategy, "rollingUpdate", name))
	}

	// A setting that has an owner is not a default, and stays with that owner.
	for _, entry := range live.GetManagedFields() {
		stale = stale.Difference(object.FieldsOf(entry))
	}
	return stale
}

// hasStaleRollingUpdate reports whether a Deployment or StatefulSet turns rolling updates off, while the live object
// still has settings for them.
func hasStaleRollingUpdate(desired, live *unstructured.Unstructured) bool {
	if live == nil || !hasReplicas(desired) {
		return false
	}

	strategy := strategyField(desired)
	desiredType, _, _ := unstructured.NestedString(desired.Object, "spec", strategy, "type")
	if desiredType != "Recreate" && desiredType != "OnDelete" {
		return false
	}

	_, desiredHasSettings, _ := unstructured.NestedFieldNoCopy(desired.Object, "spec", strategy, "rollingUpdate")
	_, liveHasSettings, _ := unstructured.NestedFieldNoCopy(live.Object, "spec", strategy, "rollingUpdate")
	return liveHasSettings && !desiredHasSettings
}

// strategyField returns the name of the field in a workload's spec that holds its update strategy.
func strategyField(workload *unstructured.Unstructured) string {
	if workload.GetKind() == "StatefulSet" {
		return "updateStrategy"
	}
	return "strategy"
}
