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

// publishTagRule is the last step in the reconcile of an ImmutableTagRule.
func publishTagRule(
	ctx context.Context, scope *tagRuleScope, id string, want tagRuleBody,
) (lifecycle.Again, outcome.Outcome) {
	if err := recordUsedAcceptance(ctx, scope, want); err != nil {
		return 0, outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}
	return publishTagMatch(ctx, scope, id, want)
}

// recordUsedAcceptance notes the spec.acceptRules that has allowed the update of this reconcile, if there is one.
// Harbor stores nothing with a rule that would show an earlier change, so the ownership record does.
func recordUsedAcceptance(ctx context.Context, scope *tagRuleScope, want tagRuleBody) error {
	if scope.Created || scope.StoredInstead != nil || !losesProtection(scope.Live, want) {
		return nil
	}

	policies, err := activePolicies(ctx, scope)
	for _, policy := range policies {
		if accepted := policy.Spec.AcceptRules; accepted == exposureDigest(scope, policy, want) {
			scope.Object.Status.Ownership.UsedAcceptance = accepted
			break
		}
	}
	return err
}
