package boundary

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkScaledObject refuses a KEDA ScaledObject whose trigger uses a ClusterTriggerAuthentication.
// It returns nil if the object is allowed.
//
// A ClusterTriggerAuthentication reads credentials from KEDA's own namespace, and KEDA sends them to any server that
// the trigger names. The author of a release could use that to obtain credentials from outside the release's namespace.
func checkScaledObject(scaledObject *unstructured.Unstructured) *Refusal {
	const forbiddenKind = "ClusterTriggerAuthentication"

	// Running instances store a digest of this text. To reword the finding, change only Problem and Remedies.
	const storedText = "a ClusterTriggerAuthentication has credentials from outside the namespace: " +
		"use a TriggerAuthentication, or have an administrator create the ScaledObject"

	for i, trigger := range values.MapsAt(scaledObject.Object, "spec", "triggers") {
		if values.StringAt(trigger, "authenticationRef", "kind") == forbiddenKind {
			return &Refusal{
				Field:    fmt.Sprintf("spec.triggers[%d].authenticationRef.kind", i),
				Value:    forbiddenKind,
				Text:     storedText,
				Problem:  "a " + forbiddenKind + " has credentials from outside the namespace",
				Remedies: []string{"use a TriggerAuthentication", "have an administrator create the ScaledObject"},
			}
		}
	}

	return nil
}
