package kind

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Deleting, narrowing or disabling an immutable tag rule exposes its tags to the project's retention policy. If a
// scheduled run would then delete them, the rule stays as it is until the RetentionPolicy limits or accepts that.

// maxExposureChecks bounds how often a check starts again because a RetentionPolicy was edited during its scan.
const maxExposureChecks = 3

// exposure describes the immutable tag rules of a project after a change of one of them.
type exposure struct {
	// lost is the rule before the change.
	lost tagRuleBody
	// remaining are the rules afterwards.
	remaining []tagRuleBody
}

// checkTagRuleChange blocks an update of an immutable tag rule that would let a retention run delete its tags.
func checkTagRuleChange(ctx context.Context, scope *tagRuleScope, id string, want tagRuleBody) outcome.Outcome {
	// Harbor creates every rule enabled, so disabling a new rule takes no protection away.
	if id == "" || scope.Created {
		return outcome.Continue{}
	}

	message, outage := explainExposure(ctx, scope, want)
	if message == "" {
		message, outage = explainExposureWithoutResource(ctx, scope, want, "make the same change in Harbor")
	}

	switch {
	case outage != nil:
		return outcome.Wait{Reason: v1alpha1.ReasonRetentionHeld, Message: message, After: reconciler.Interval}
	case message != "":
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: message}
	default:
		return outcome.Continue{}
	}
}

// explainKeptRule says why the rule of a deleted resource stays in Harbor, or returns "".
// The error is set if the check may succeed when it is repeated.
func explainKeptRule(ctx context.Context, scope *tagRuleScope, want tagRuleBody) (string, error) {
	want.Disabled = true // A deleted rule protects as little as a disabled one.

	message, outage := explainExposure(ctx, scope, want)
	switch {
	case message == "":
		return explainExposureWithoutResource(ctx, scope, want, "delete the rule in Harbor")
	case scope.Planning:
		return message + "; do that before you delete the resource", outage
	default:
		return message + "; then delete the rule in Harbor. To manage it again, use creationPolicy: Adopt", outage
	}
}

// explainExposureWithoutResource checks the change of a rule against a policy that only Harbor has. A deleted
// RetentionPolicy may leave its policy on the schedule, and the rule may change next. remedy is the way past.
func explainExposureWithoutResource(
	ctx context.Context, scope *tagRuleScope, want tagRuleBody, remedy string,
) (message string, outage error) {
	if !losesProtection(scope.Live, want) {
		return "", nil
	}

	resources, err := projectPolicies(ctx, scope)
	if err != nil {
		return "the project's retention policy is unknown: " + err.Error(), err
	}

	isManaged := slices.ContainsFunc(resources, func(policy *v1alpha1.RetentionPolicy) bool {
		return !onlyPreviews(policy)
	})
	if isManaged {
		return "", nil
	}

	// A suspended resource stands for the stored policy, without a limit.
	asStored := &v1alpha1.RetentionPolicy{}
	asStored.Spec.Suspend = true

	const isAccepted = false
	forecast, err := forecastUnallowedExposure(ctx, scope, asStored, want, isAccepted)

	switch {
	case harborclient.Is(err, harborclient.Forbidden):
		return "", nil // A connection that may not read the policy or the artifacts has not managed that policy.
	case err != nil:
		return fmt.Sprintf("the project's retention policy in Harbor could not be checked: %s; to go on unchecked, %s",
			err, remedy), outageOf(err)
	case forecast == nil:
		return "", nil
	}

	return fmt.Sprintf("without this rule's protection, the project's retention policy in Harbor would delete "+
		"%d more artifacts, %s; to allow that, %s",
		forecast.NewlyDeleted, formatExamples(forecast.NewlyDeletedArtifacts), remedy), nil
}

// losesProtection reports whether the live rule may protect a tag that the desired rule does not.
func losesProtection(live, want tagRuleBody) bool {
	return !live.Disabled && (want.Disabled || !live.same(want.selectorsBody))
}

// explainExposure says why the live rule must not become the desired rule, or returns "".
// outage is set too if the reason passes by itself, as when Harbor is unavailable.
func explainExposure(ctx context.Context, scope *tagRuleScope, want tagRuleBody) (message string, outage error) {
	if !losesProtection(scope.Live, want) {
		return "", nil
	}

	// A commit may edit the rule and the policy, and each check alone would pass. So a policy that was edited
	// during the scan is checked again.
	var checked []*v1alpha1.RetentionPolicy
	for range maxExposureChecks {
		policies, err := activePolicies(ctx, scope)
		if err != nil {
			return "the project's retention policy is unknown: " + err.Error(), err
		}
		if slices.EqualFunc(policies, checked, isSameGeneration) {
			return "", nil
		}

		for _, policy := range policies {
			if message, outage := explainExposureTo(ctx, scope, policy, want); message != "" {
				return message, outage
			}
		}
		checked = policies
	}

	return "the project's RetentionPolicy keeps changing, so its deletions could not be checked", nil
}

// outageOf returns an error only if it says that Harbor is unavailable for now.
func outageOf(err error) error {
	if harborclient.Is(err, harborclient.Unavailable) || harborclient.Is(err, harborclient.Throttled) {
		return err
	}
	return nil
}

func isSameGeneration(a, b *v1alpha1.RetentionPolicy) bool {
	return a.UID == b.UID && a.Generation == b.Generation
}

// projectPolicies returns all RetentionPolicies of the rule's project.
func projectPolicies(ctx context.Context, scope *tagRuleScope) ([]*v1alpha1.RetentionPolicy, error) {
	return lifecycle.Siblings[*v1alpha1.RetentionPolicy](
		ctx, scope.References, scope.Object, "RetentionPolicy", &v1alpha1.RetentionPolicyList{})
}

// activePolicies returns the RetentionPolicies of the rule's project, except those that only preview.
// A plan takes a deletion for done. The operator cannot, because the policy runs until Harbor has deleted it.
func activePolicies(ctx context.Context, scope *tagRuleScope) ([]*v1alpha1.RetentionPolicy, error) {
	policies, err := projectPolicies(ctx, scope)

	policies = slices.DeleteFunc(policies, func(policy *v1alpha1.RetentionPolicy) bool {
		return onlyPreviews(policy) || (scope.Planning && isBeingDeletedWithPolicy(policy))
	})
	slices.SortFunc(policies, func(a, b *v1alpha1.RetentionPolicy) int { return cmp.Compare(a.UID, b.UID) })
	return policies, err
}

// isBeingDeletedWithPolicy reports whether the deletion of a resource is about to delete or stop its policy.
func isBeingDeletedWithPolicy(resource *v1alpha1.RetentionPolicy) bool {
	stopsPolicy := resource.Spec.DeletionPolicy == "" && retentionAutomation().MustStop(resource)
	return resource.DeletionTimestamp != nil && (stopsPolicy || lifecycle.DeletesObject(resource))
}

// onlyPreviews reports whether a resource has made nothing but dry runs.
func onlyPreviews(policy *v1alpha1.RetentionPolicy) bool {
	return policy.Spec.DryRun && (policy.Status.PreviewOnly || policy.GetRemoteID() == "")
}

// explainExposureTo says which tags one policy would delete without having been allowed to, or returns "".
func explainExposureTo(
	ctx context.Context, scope *tagRuleScope, policy *v1alpha1.RetentionPolicy, want tagRuleBody,
) (message string, outage error) {
	digest := exposureDigest(scope, policy, want)
	forecast, err := forecastUnallowedExposure(ctx, scope, policy, want, policy.Spec.AcceptRules == digest)
	name := "RetentionPolicy " + client.ObjectKeyFromObject(policy).String()

	switch {
	case err != nil && policy.Spec.AcceptRules != digest:
		return fmt.Sprintf("the deletions of %s could not be checked: %s; to go on unchecked, "+
			"set its spec.acceptRules to %q%s", name, err, digest, adviseOnPlannedDigest(scope)), outageOf(err)
	case forecast == nil:
		return "", nil
	case isBeingDeletedWithPolicy(policy):
		pending := errors.New(name + " is being deleted, but until then it would delete the tags of this rule")
		return pending.Error(), pending
	}

	forecast.Digest = digest
	ways := waysToAllow(forecast)
	switch {
	case enforcesLimit(policy):
		ways = fmt.Sprintf("raise spec.maxDeletions to at least %d", forecast.MostDeleted())
	case policy.Spec.Suspend:
		ways = fmt.Sprintf("set spec.acceptRules to %q", digest) // Nothing would enforce a limit.
	}
	if !enforcesLimit(policy) {
		ways += adviseOnPlannedDigest(scope)
	}

	return fmt.Sprintf("without this rule's protection, %s would delete %d more artifacts, %s; "+
		"to allow that, edit the policy: %s",
		name, forecast.NewlyDeleted, formatExamples(forecast.NewlyDeletedArtifacts), ways), nil
}

// forecastUnallowedExposure returns the forecast of a run that deletes exposed artifacts, unless the policy allows it.
// As for a change of the policy, an acceptance does not override the limit.
func forecastUnallowedExposure(
	ctx context.Context, scope *tagRuleScope, policy *v1alpha1.RetentionPolicy, want tagRuleBody, isAccepted bool,
) (*v1alpha1.RetentionForecast, error) {
	isLimited := enforcesLimit(policy)
	if isAccepted && !isLimited {
		return nil, nil
	}

	versions, err := scheduledVersions(ctx, scope, policy, want)
	if err != nil || len(versions) == 0 {
		return nil, err
	}

	remaining, err := remainingTagRules(ctx, scope, want)
	if err != nil {
		return nil, err
	}

	for _, version := range versions {
		version.exposure = &exposure{lost: scope.Live, remaining: remaining}
		forecast, err := forecastRun(ctx, scope.Harbor.Client, version, scope.Now())
		if err != nil {
			return nil, err
		}

		isBounded := isLimited && forecast.MostDeleted() <= *policy.Spec.MaxDeletions
		if forecast.NewlyDeleted > 0 && !isBounded {
			return forecast, nil
		}
	}

	return nil, nil
}

// enforcesLimit reports whether the policy has spec.maxDeletions, and the operator will be there to enforce it.
func enforcesLimit(policy *v1alpha1.RetentionPolicy) bool {
	return policy.Spec.MaxDeletions != nil && !policy.Spec.Suspend && policy.DeletionTimestamp == nil
}

// scheduledVersions returns the versions of a policy that Harbor may run on a schedule: the stored version, and the
// version of the spec, which may be written at any moment. A plan takes the spec for applied.
func scheduledVersions(
	ctx context.Context, scope *tagRuleScope, policy *v1alpha1.RetentionPolicy, rule tagRuleBody,
) ([]retentionBody, error) {
	desired := retentionBody{project: rule.project, projectName: rule.projectName}
	_, live, err := retentions{harbor: scope.Harbor.Client}.Find(ctx, "", desired)

	// Blocked means that the project still has the id of a deleted policy.
	hasNoPolicy := harborclient.Is(err, harborclient.NotFound) || harborclient.Is(err, harborclient.Blocked)
	if err != nil && !hasNoPolicy {
		return nil, err
	}

	stored := desired
	stored.Rules = live.Rules
	stored.Trigger = live.Trigger

	desired.Rules, _ = retentionRules(policy.Spec.Rules) // Invalid rules are never written, and delete nothing here.
	desired.Trigger = scheduled(wantedSchedule(policy))

	hasNoPolicyYet := policy.GetRemoteID() == ""
	mayInheritSchedule := hasNoPolicyYet || keepsHarborSchedule(policy)
	if policy.Spec.Trigger == nil && mayInheritSchedule && stored.hasSchedule() {
		desired.Trigger = stored.Trigger
	}

	isApplied := sameRules(stored.Rules, desired.Rules) && stored.Trigger.cron() == desired.Trigger.cron()

	var versions []retentionBody
	switch {
	case isApplied, policy.Spec.DryRun, policy.Spec.Suspend, policy.DeletionTimestamp != nil:
		versions = []retentionBody{stored}
	case scope.Planning:
		versions = []retentionBody{desired}
	default:
		versions = []retentionBody{stored, desired}
	}

	return slices.DeleteFunc(versions, func(version retentionBody) bool { return !version.hasSchedule() }), nil
}

// remainingTagRules returns the project's immutable tag rules after the change. It leaves out the rules that are
// about to change too, because two rules that are deleted together would otherwise rely on each other.
func remainingTagRules(ctx context.Context, scope *tagRuleScope, want tagRuleBody) ([]tagRuleBody, error) {
	siblings, err := lifecycle.Siblings[*v1alpha1.ImmutableTagRule](
		ctx, scope.References, scope.Object, "ImmutableTagRule", &v1alpha1.ImmutableTagRuleList{})
	if err != nil {
		return nil, err
	}

	stored, err := listTagRules(ctx, scope.Harbor.Client, want.project)
	if err != nil {
		return nil, err
	}

	remaining := slices.DeleteFunc(stored, func(rule tagRuleBody) bool {
		return rule.ID == scope.Live.ID || slices.ContainsFunc(siblings, rule.isChangedBy)
	})

	// A plan writes nothing, so the rules that it creates or edits are not in Harbor yet.
	for _, sibling := range siblings {
		protects := sibling.DeletionTimestamp == nil && !sibling.Spec.Disabled && !sibling.Spec.Suspend
		if scope.Planning && protects {
			remaining = append(remaining, tagRuleBody{selectorsBody: immutableSelectors(sibling)})
		}
	}
	return append(remaining, want), nil
}

// isChangedBy reports whether a resource manages this rule, and is about to delete, disable or edit it.
func (b tagRuleBody) isChangedBy(resource *v1alpha1.ImmutableTagRule) bool {
	if resource.Status.HarborImmutableRuleID != b.ID {
		return false
	}
	return resource.DeletionTimestamp != nil || resource.Spec.Disabled || !b.same(immutableSelectors(resource))
}
