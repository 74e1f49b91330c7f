package kind

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// exposureDigest is the value of spec.acceptRules that accepts one change of one rule under the policy's rules.
// It differs from the acceptance of those rules, which may still be in the spec from an earlier change.
func exposureDigest(scope *tagRuleScope, policy *v1alpha1.RetentionPolicy, want tagRuleBody) string {
	var remaining selectorsBody
	if !want.Disabled {
		remaining = want.selectorsBody
	}

	// The last used acceptance tells this change from the same change before the rule was enabled again.
	record := valueOrZero(scope.Object.Status.Ownership)
	specRules, _ := retentionRules(policy.Spec.Rules) // Invalid rules count as none.
	sum := sha256.Sum256(fmt.Appendln(nil,
		record.ProjectFingerprint,
		record.UsedAcceptance,
		scope.Live.ID,
		scope.Live.selectorsBody,
		remaining,
		digestOf(specRules),
	))
	return fmt.Sprintf("sha-%.6x", sum)
}

// adviseOnPlannedDigest returns the sentence that follows an exposureDigest in a plan without the rule's status.
func adviseOnPlannedDigest(scope *tagRuleScope) string {
	if !scope.Planning || !scope.Adopted {
		return ""
	}
	return "; if a resource manages this rule already, plan with --existing, which gives another value"
}

// prepareTagRuleChange checks an update, and saves the spec.acceptRules that allows it, if there is one.
// That comes before the update, because Harbor's response may be lost.
func prepareTagRuleChange(ctx context.Context, scope *tagRuleScope, id string, want tagRuleBody) outcome.Outcome {
	if result := checkTagRuleChange(ctx, scope, id, want); result.Stops() {
		return result
	}
	if id == "" || scope.Created || !losesProtection(scope.Live, want) {
		return outcome.Continue{}
	}

	policies, err := activePolicies(ctx, scope)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}

	for _, policy := range policies {
		if accepted := policy.Spec.AcceptRules; accepted == exposureDigest(scope, policy, want) {
			scope.Object.Status.Ownership.PendingAcceptance = accepted
			return scope.Record(ctx)
		}
	}
	return outcome.Continue{}
}

// publishTagRule is the last step in the reconcile of an ImmutableTagRule. Once Harbor has what the spec asks for,
// a pending acceptance is used up. Harbor stores nothing with a rule that would show that, so the record does.
func publishTagRule(
	ctx context.Context, scope *tagRuleScope, id string, want tagRuleBody,
) (lifecycle.Again, outcome.Outcome) {
	record := scope.Object.Status.Ownership
	if record.PendingAcceptance != "" && scope.StoredInstead == nil {
		record.UsedAcceptance = record.PendingAcceptance
		record.PendingAcceptance = ""
	}

	// The acceptances that an earlier resource has used for this rule are unknown, so none of them may fit again.
	if record.Origin == v1alpha1.OriginAdopted && record.UsedAcceptance == "" {
		record.UsedAcceptance = string(scope.Object.UID)
	}
	return publishTagMatch(ctx, scope, id, want)
}
