package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// warnPolicyStopped says what stops in Harbor when a resource that may have adopted a policy is deleted.
// Only the cluster knows whether the resource has changed the policy, so the warning names that condition.
// It returns nil for other kinds.
func warnPolicyStopped(resource *unstructured.Unstructured) []finding.Fault {
	creation := v1alpha1.CreationPolicy(specString(resource, "creationPolicy"))
	mayHaveAdopted := creation == v1alpha1.CreationAdopt || creation == v1alpha1.CreationCreateOrAdopt
	isDisabled := values.At(resource.Object, "spec", "enabled") == false
	if !mayHaveAdopted || isDisabled || specString(resource, "deletionPolicy") != "" {
		return nil
	}

	const ifChanged = "if this resource has enabled it or changed what it sends or where"

	var warning []finding.Fault
	switch resource.GetKind() {
	case "RetentionPolicy":
		warning = warn(finding.PolicyStopped, "",
			"the adopted policy loses its schedule in Harbor if this or an earlier resource has written to it")
	case "WebhookPolicy":
		warning = warn(finding.PolicyStopped, "",
			"the adopted webhook %q is disabled in Harbor %s", harborName(resource), ifChanged)
	case "ReplicationPolicy":
		warning = warn(finding.PolicyStopped, "",
			"the adopted replication %q is disabled in Harbor %s", harborName(resource), ifChanged)
	default:
		return nil
	}

	return withFixes(warning, finding.Fix{When: "to let it run on", Do: "first deploy deletionPolicy: Orphan"})
}
