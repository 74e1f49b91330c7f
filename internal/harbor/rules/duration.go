package rules

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	day = 24 * time.Hour
	// MaxRenewedDays is the longest duration for which the operator renews a token.
	MaxRenewedDays = 36500
	// expiryRounding is how much earlier a token can expire, because Harbor counts an account's lifetime in days.
	expiryRounding = day / 2
)

// checkDurationShortened warns when a new or shorter spec.duration can make a Robot's token due for renewal at once.
// Removing spec.tokenFrom does so too, because the operator then renews the token, after two thirds of its lifetime.
// The webhook takes the age of the token from status.lastRotatedAt. If now is zero, as for files, it may have any age.
func checkDurationShortened(before, after *unstructured.Unstructured, now time.Time) []finding.Fault {
	var oldSpec, newSpec v1alpha1.RobotSpec
	if !decodeSpec(before, &oldSpec) || !decodeSpec(after, &newSpec) {
		return nil
	}

	expires := newSpec.Duration > 0 && newSpec.Duration <= MaxRenewedDays
	isShorter := oldSpec.Duration <= 0 || newSpec.Duration < oldSpec.Duration
	mayBecomeDue := isShorter || oldSpec.TokenFrom != nil
	if !expires || !mayBecomeDue || newSpec.TokenFrom != nil || !mayHaveIssuedToken(before) {
		return nil
	}

	renewalAge := time.Duration(newSpec.Duration) * day / 3 * 2
	issuedAt, err := time.Parse(time.RFC3339, values.StringAt(before.Object, "status", "lastRotatedAt"))
	isAgeKnown := err == nil && !now.IsZero()
	if isAgeKnown && now.Sub(issuedAt) < renewalAge-expiryRounding {
		return nil
	}

	field := "spec.duration"
	if !isShorter {
		field = "spec.tokenFrom"
	}

	warning := warn(finding.TokenRevoked, field,
		"the token of account %q is revoked and replaced at once if it is older than %s",
		harborName(after), formatAge(renewalAge))
	if isAgeKnown {
		warning = withNote(warning, "it was issued on "+issuedAt.UTC().Format(time.DateOnly))
	}
	return withRemedy(warning, "afterwards, update every copy of it from Secret %q", tokenSecretName(after))
}

// mayHaveIssuedToken reports whether the operator may have set the token of a Robot. The status records such a token.
// A manifest has no status, so its adopted account is taken to keep its own token without tokenNonce and tokenFrom.
func mayHaveIssuedToken(robot *unstructured.Unstructured) bool {
	if status, _ := robot.Object["status"].(map[string]any); len(status) > 0 {
		return status["lastRotatedAt"] != nil
	}

	isAdopted := specString(robot, "creationPolicy") == string(v1alpha1.CreationAdopt)
	return !isAdopted || specString(robot, "tokenNonce") != "" || values.At(robot.Object, "spec", "tokenFrom") != nil
}

// formatAge rounds an age down to days, or to hours if it is below two days.
func formatAge(age time.Duration) string {
	if age < 2*day {
		return fmt.Sprintf("%d hours", age/time.Hour)
	}
	return fmt.Sprintf("%d days", age/day)
}
