package apply

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// staleStrategy names the strategy field of a workload that stops rolling updates and still has
// their settings. The API server has defaulted those, so no manager owns them, no apply removes
// them, and the new type is refused beside them.
func staleStrategy(desired, live *unstructured.Unstructured) (field string, stale bool) {
	if live == nil || !hasReplicas(desired) {
		return "", false
	}
	field = "strategy"
	if desired.GetKind() == "StatefulSet" {
		field = "updateStrategy"
	}
	strategyType, _, _ := unstructured.NestedString(desired.Object, "spec", field, "type")
	_, wanted, _ := unstructured.NestedFieldNoCopy(desired.Object, "spec", field, "rollingUpdate")
	_, present, _ := unstructured.NestedFieldNoCopy(live.Object, "spec", field, "rollingUpdate")
	return field, (strategyType == "Recreate" || strategyType == "OnDelete") && present && !wanted
}

// staleStrategyFields returns those settings that no manager owns. Once the release owns them, its
// next apply removes them.
func staleStrategyFields(desired, live *unstructured.Unstructured) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if field, stale := staleStrategy(desired, live); stale {
		fields.Insert(fieldpath.MakePathOrDie("spec", field, "rollingUpdate"))
		settings, _, _ := unstructured.NestedMap(live.Object, "spec", field, "rollingUpdate")
		for name := range settings {
			fields.Insert(fieldpath.MakePathOrDie("spec", field, "rollingUpdate", name))
		}
		for _, entry := range live.GetManagedFields() {
			fields = fields.Difference(object.FieldsOf(entry))
		}
	}
	return fields
}
