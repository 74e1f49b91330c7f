package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Misread returns the rules of a typed resource that Harbor accepts and applies differently from
// how they read, errors first. Admission rejects the errors in a new resource; a stored one reports
// them in a condition.
func Misread(obj runtime.Object) []finding.Fault {
	var found []finding.Fault
	switch o := obj.(type) {
	case *v1alpha1.RetentionPolicy:
		found = checkRetention(o.Spec)
	case *v1alpha1.ImmutableTagRule:
		found = checkImmutable(o.Spec)
	case *v1alpha1.ReplicationPolicy:
		found = checkReplication(o.Spec)
	case *v1alpha1.Project:
		found = append(checkProjectLimit(o.Spec), checkPullGuard(o.Spec)...)
	case *v1alpha1.Quota:
		found = checkQuota(o.Spec)
	}

	found = slices.DeleteFunc(found, func(f finding.Fault) bool { return f.Code != finding.RuleMisread })
	if len(found) == 0 {
		return nil
	}

	return finding.Verdict{Faults: found}.Sorted().Faults
}

// check returns the findings that the CRDs do not express.
func check(u *unstructured.Unstructured) []finding.Fault {
	return append(checkKind(u), checkSecretReferences("spec", u.Object["spec"])...)
}

func checkKind(u *unstructured.Unstructured) []finding.Fault {
	switch u.GetKind() {
	case "GCSchedule", "PurgeAuditSchedule", "ScanAllSchedule":
		return cronFaults(u, false, "spec", "schedule", "cron")
	case "RetentionPolicy":
		return slices.Concat(cronFaults(u, false, "spec", "trigger", "settings", "cron"),
			withSpec(u, checkRetention), withSpec(u, checkPullOnly), withSpec(u, checkCleanupOnly))
	case "ImmutableTagRule":
		return withSpec(u, checkImmutable)
	case "ReplicationPolicy":
		return append(cronFaults(u, true, "spec", "trigger", "settings", "cron"), withSpec(u, checkReplication)...)
	case "Robot":
		secrets := func(spec v1alpha1.RobotSpec) []finding.Fault { return checkRobotSecrets(u.GetName(), spec) }
		return slices.Concat(permissionFaults(u), checkPushWithoutPull(u), withSpec(u, secrets))
	case "Project":
		return slices.Concat(
			checkPublicIsSet(u),
			withSpec(u, checkProject),
			withSpec(u, checkProxySettings),
			withSpec(u, checkProjectLimit),
			withSpec(u, checkPullGuard),
		)
	case "Quota":
		return withSpec(u, checkQuota)
	case "Registry":
		return withSpec(u, checkRegistry)
	case "HarborConnection", "ClusterHarborConnection":
		return withSpec(u, checkConnection)
	case "UserGroupClaim":
		return withSpec(u, checkGroup)
	case "Configuration":
		return withSpec(u, checkConfiguration)
	}

	return nil
}

// withSpec runs a check on the typed spec. A spec that does not decode fails the CRD's schema, which reports why.
func withSpec[S any](u *unstructured.Unstructured, check func(S) []finding.Fault) []finding.Fault {
	var spec S
	if text, err := json.Marshal(u.Object["spec"]); err != nil || json.Unmarshal(text, &spec) != nil {
		return nil
	}
	return check(spec)
}

// reject returns one error. Its message identifies it across updates, so it has to quote the offending value.
func reject(code finding.Code, field, format string, args ...any) []finding.Fault {
	message := fmt.Sprintf(format, args...)
	return []finding.Fault{fault(code, field, message, message)}
}

// warn returns one warning.
func warn(code finding.Code, field, format string, args ...any) []finding.Fault {
	message := fmt.Sprintf(format, args...)
	return []finding.Fault{{
		Severity: finding.Warning,
		Code:     code,
		Field:    field,
		Value:    finding.Digest(message),
		Message:  message,
	}}
}

// advise gives findings their remedy. It may quote the value, so it also tells an old finding from a new one.
func advise(found []finding.Fault, format string, args ...any) []finding.Fault {
	for i := range found {
		found[i].Remedy = fmt.Sprintf(format, args...)
		found[i].Value = finding.Digest(found[i].Text())
	}
	return found
}

// withFixes is advise for several ways out, or for one with a condition, steps or a text to copy.
func withFixes(found []finding.Fault, fixes ...finding.Fix) []finding.Fault {
	for i := range found {
		found[i] = found[i].WithFix(fixes...)
		found[i].Value = finding.Digest(found[i].Text())
	}
	return found
}

// withNote adds a further fact to findings.
func withNote(found []finding.Fault, note string) []finding.Fault {
	for i := range found {
		found[i] = found[i].WithNote(note)
	}
	return found
}

// ofDisabledRule lowers the errors of a rule that Harbor does not use.
func ofDisabledRule(found []finding.Fault) []finding.Fault {
	return finding.Soften(found, finding.Because("the rule is disabled"), func(finding.Fault) bool { return true })
}
