package boundary

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkScaledObject refuses the credentials of KEDA's own namespace, which KEDA would send to any
// server that a trigger names.
func checkScaledObject(o *unstructured.Unstructured) *Refusal {
	const shared = "ClusterTriggerAuthentication"
	for i, trigger := range values.MapsAt(o.Object, "spec", "triggers") {
		if values.StringAt(trigger, "authenticationRef", "kind") == shared {
			return &Refusal{
				Field:    fmt.Sprintf("spec.triggers[%d].authenticationRef.kind", i),
				Value:    shared,
				Text:     "a " + shared + " has credentials from outside the namespace: use a TriggerAuthentication, or have an administrator create the ScaledObject",
				Problem:  "a " + shared + " has credentials from outside the namespace",
				Remedies: []string{"use a TriggerAuthentication", "have an administrator create the ScaledObject"},
			}
		}
	}
	return nil
}
