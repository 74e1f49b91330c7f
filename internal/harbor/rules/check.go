package rules

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// These values tell cronFaults whether Harbor rejects a schedule that runs every minute.
const (
	allowEveryMinute  = false
	rejectEveryMinute = true
)

// checkResource runs the checks of a Harbor resource that its CRD cannot express.
func checkResource(resource *unstructured.Unstructured) []finding.Fault {
	findings := checkKind(resource)
	return append(findings, checkSecretReferences("spec", resource.Object["spec"])...)
}

// checkKind runs the checks that are specific to the resource's kind.
func checkKind(resource *unstructured.Unstructured) []finding.Fault {
	switch resource.GetKind() {
	case "GCSchedule", "PurgeAuditSchedule", "ScanAllSchedule":
		return cronFaults(resource, allowEveryMinute, "spec", "schedule", "cron")
	case "RetentionPolicy":
		return slices.Concat(
			cronFaults(resource, allowEveryMinute, "spec", "trigger", "settings", "cron"),
			checkSpec(resource, checkRetention),
			checkSpec(resource, checkPullOnly),
			checkSpec(resource, checkUnselectedTags),
		)
	case "ImmutableTagRule":
		return checkSpec(resource, checkImmutableTagRule)
	case "ReplicationPolicy":
		findings := cronFaults(resource, rejectEveryMinute, "spec", "trigger", "settings", "cron")
		return append(findings, checkSpec(resource, checkReplication)...)
	case "Robot":
		checkSecrets := func(spec v1alpha1.RobotSpec) []finding.Fault {
			return checkRobotSecrets(resource.GetName(), spec)
		}
		return slices.Concat(
			permissionFaults(resource),
			checkSpec(resource, checkPushWithoutPull),
			checkSpec(resource, checkSecrets),
		)
	case "Project":
		return slices.Concat(
			checkPublicIsSet(resource),
			checkSpec(resource, checkIgnoredProjectFields),
			checkSpec(resource, checkProxySettings),
			checkSpec(resource, checkProjectLimit),
			checkSpec(resource, checkVulnerabilitySettings),
		)
	case "Quota":
		return checkSpec(resource, checkQuota)
	case "Registry":
		return checkSpec(resource, checkRegistryCA)
	case "HarborConnection", "ClusterHarborConnection":
		return append(checkSpec(resource, checkBaseURL), checkSpec(resource, checkConnectionCA)...)
	case "UserGroupClaim":
		return checkSpec(resource, checkLDAPGroup)
	case "Configuration":
		return checkSpec(resource, checkConfiguration)
	}

	return nil
}

// Misread reports settings that Harbor accepts but applies differently from how they read, such as the tag pattern
// "v*,latest" without braces. Errors come first. Admission rejects these errors in a new resource, and the
// reconciler uses Misread to report them in a condition of a resource that is already stored.
func Misread(resource runtime.Object) []finding.Fault {
	var findings []finding.Fault
	switch typed := resource.(type) {
	case *v1alpha1.RetentionPolicy:
		findings = checkRetention(typed.Spec)
	case *v1alpha1.ImmutableTagRule:
		findings = checkImmutableTagRule(typed.Spec)
	case *v1alpha1.ReplicationPolicy:
		findings = checkReplication(typed.Spec)
	case *v1alpha1.Project:
		findings = append(checkProjectLimit(typed.Spec), checkVulnerabilitySettings(typed.Spec)...)
	case *v1alpha1.Quota:
		findings = checkQuota(typed.Spec)
	}

	findings = slices.DeleteFunc(findings, func(f finding.Fault) bool { return f.Code != finding.RuleMisread })
	if len(findings) == 0 {
		return nil
	}

	return finding.Verdict{Faults: findings}.Sorted().Faults
}

// checkSpec runs a check on the typed spec of a resource.
// It skips a spec that cannot be decoded, because validation against the CRD reports the cause.
func checkSpec[Spec any](resource *unstructured.Unstructured, check func(Spec) []finding.Fault) []finding.Fault {
	var spec Spec
	if !decodeSpec(resource, &spec) {
		return nil
	}
	return check(spec)
}

// decodeSpec decodes the spec of a resource into its Go type, and reports whether that succeeded.
func decodeSpec[Spec any](resource *unstructured.Unstructured, spec *Spec) bool {
	encoded, err := json.Marshal(resource.Object["spec"])
	if err != nil {
		return false
	}
	return json.Unmarshal(encoded, spec) == nil
}

// decodeJSON returns the value of a schemaless field. It returns nil for null and for invalid JSON.
func decodeJSON(raw []byte) any {
	var value any
	if json.Unmarshal(raw, &value) != nil {
		return nil
	}
	return value
}
