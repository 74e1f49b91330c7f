package kind

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const (
	// runDelay is how long a scheduled run is assumed to take until it reaches a repository.
	// The run also deletes the artifacts that expire in that time.
	runDelay = 5 * time.Minute
	// maxExamples is the number of artifacts that a message names.
	maxExamples = 3
)

// forecastRun predicts which artifacts the next run of a retention policy deletes. For a policy without a schedule,
// it predicts a run that starts now. An artifact counts as newly deleted if any of the earlier rule sets keeps it.
//
// The operator evaluates the rules itself, because Harbor's dry run needs them stored and does not say which rule
// matched. The forecast is never nil: with an error, it covers the artifacts that were read until then.
func forecastRun(
	ctx context.Context,
	harbor *harborclient.Client,
	policy retentionBody,
	now time.Time,
	earlier ...[]retentionRuleBody,
) (*v1alpha1.RetentionForecast, error) {
	forecast, _, err := tallyRun(ctx, harbor, policy, now, earlier...)
	return forecast, err
}

// forecastChange is forecastRun for a policy that is about to be written.
// The digest of its forecast is the value of spec.acceptRules that accepts the change.
func forecastChange(
	ctx context.Context, harbor *harborclient.Client, change retentionChange, now time.Time,
) (*v1alpha1.RetentionForecast, error) {
	forecast, counter, err := tallyRun(ctx, harbor, change.want, now, change.inEffect)
	change.immutableRules = counter.immutableRules

	switch {
	case err != nil:
		forecast.Digest = change.acceptance() // The oldest artifact is unknown.
	case forecast.NewlyDeleted == 0:
		forecast.Digest = acceptanceOfRules(change.want)
	default:
		change.oldestDeleted = counter.oldestDeleted
		forecast.Digest = change.acceptance()
	}

	return forecast, err
}

// tallyRun implements forecastRun, and also returns the tally behind the forecast.
func tallyRun(
	ctx context.Context,
	harbor *harborclient.Client,
	policy retentionBody,
	now time.Time,
	earlier ...[]retentionRuleBody,
) (*v1alpha1.RetentionForecast, *tally, error) {
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()

	evaluateAt := now
	nextRun, isScheduled := rules.NextRun(policy.Trigger.cron(), now)
	if isScheduled {
		evaluateAt = nextRun.Add(runDelay)
	}

	// Each reader has its own budget of requests.
	signatures := &artifactReader{harbor: harbor, project: policy.projectName}
	children := &artifactReader{harbor: harbor, project: policy.projectName}

	counter := newTally(newMatcher(ctx), evaluateAt, policy.Rules, earlier...)
	counter.readSignature = func(repository, digest string) artifact { return signatures.read(ctx, repository, digest) }
	counter.readChild = func(repository, digest string) artifact { return children.read(ctx, repository, digest) }
	scanErr := tallyProject(ctx, harbor, policy, counter)

	forecast := counter.forecast()
	forecast.Schedule = policy.Trigger.cron()
	forecast.Time = metav1.NewTime(now)
	if isScheduled {
		forecast.NextRun = &metav1.Time{Time: nextRun}
	}

	firstErr := cmp.Or(scanErr, signatures.err, children.err, counter.matcher.Err())
	return &forecast, counter, firstErr //nolint:wrapcheck // all are our own errors
}

// tallyProject feeds the project's immutable tag rules and artifacts to the counter.
func tallyProject(ctx context.Context, harbor *harborclient.Client, policy retentionBody, counter *tally) error {
	if change := policy.exposure; change != nil {
		counter.immutableRules = change.remaining
		counter.lostRule = &change.lost
	} else {
		immutableRules, err := listTagRules(ctx, harbor, policy.project)
		if err != nil {
			return err
		}
		counter.immutableRules = immutableRules
	}

	return scanProject(ctx, harbor, policy.projectName, counter.artifactQuery(), counter)
}

// listTagRules returns the immutable tag rules of a project. An account that may not list them gets none,
// and so a forecast that is too high, never too low.
func listTagRules(ctx context.Context, harbor *harborclient.Client, projectID string) ([]tagRuleBody, error) {
	immutableRules, err := harborclient.List[tagRuleBody](ctx, harbor, "/projects/"+projectID+"/immutabletagrules", nil)
	if harborclient.Is(err, harborclient.Forbidden) {
		return nil, nil
	}
	return immutableRules, err
}

// isForecastOf reports whether a forecast was made for the rules and the schedule of body, in the current
// generation of the resource. The forecast may be nil.
func isForecastOf(forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy, body retentionBody) bool {
	return forecast != nil &&
		forecast.ObservedGeneration == policy.Generation &&
		rulesPart(forecast.Digest) == digestOf(body.Rules) &&
		forecast.Schedule == body.Trigger.cron()
}

// exceedsLimit reports whether a scheduled run would delete more than spec.maxDeletions. Manual runs have no limit.
func exceedsLimit(forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy) bool {
	return hasDeletionLimit(policy) && forecast.Schedule != "" && forecast.MostDeleted() > *policy.Spec.MaxDeletions
}

// hasDeletionLimit reports whether spec.maxDeletions is in force. The limit needs a schedule, and does
// not apply while the resource has only made dry runs on a policy that existed before it.
func hasDeletionLimit(policy *v1alpha1.RetentionPolicy) bool {
	onlyPreviews := policy.Spec.DryRun && policy.Status.PreviewOnly
	return policy.Spec.MaxDeletions != nil && wantedSchedule(policy) != "" && !onlyPreviews
}

// limitMessage explains a forecast that exceeds spec.maxDeletions.
func limitMessage(forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy) string {
	return fmt.Sprintf("a run would delete %s, %s, and spec.maxDeletions is %d; correct the rules, or raise the limit",
		forecast.Share(), formatExamples(forecast.Artifacts), *policy.Spec.MaxDeletions)
}

// deletesMoreMessage warns of the artifacts that the earlier rules kept. It returns "" if there are none.
func deletesMoreMessage(forecast *v1alpha1.RetentionForecast) string {
	if forecast.NewlyDeleted == 0 {
		return ""
	}

	run := "a run by hand"
	remedy := "add a rule"
	if forecast.NextRun != nil {
		run = "the run at " + forecast.NextRun.UTC().Format(time.RFC3339)
		remedy = "add a rule or remove the trigger"
	}

	return fmt.Sprintf("%s would delete %s; %d of them were kept until now, %s; to keep them, %s",
		run, forecast.Share(), forecast.NewlyDeleted, formatExamples(forecast.NewlyDeletedArtifacts), remedy)
}

// unacceptedMessage explains a change that newly deletes artifacts without a limit or an acceptance.
func unacceptedMessage(forecast *v1alpha1.RetentionForecast) string {
	return fmt.Sprintf("a run would delete %s; %d of them were kept until now, %s; correct the rules, or %s",
		forecast.Share(), forecast.NewlyDeleted, formatExamples(forecast.NewlyDeletedArtifacts), waysToAllow(forecast))
}

// waysToAllow names the two edits of a policy that allow the deletions of a forecast.
func waysToAllow(forecast *v1alpha1.RetentionForecast) string {
	if forecast.MostDeleted() == 0 {
		return fmt.Sprintf("set spec.acceptRules to %q, or set spec.maxDeletions", forecast.Digest)
	}
	return fmt.Sprintf("set spec.acceptRules to %q, or spec.maxDeletions to at least %d",
		forecast.Digest, forecast.MostDeleted())
}

// unmatchedRuleMessage warns of a rule that matches nothing, such as "build_*" for tags named "build-1".
// It returns "" if every rule matches, if nothing is deleted, or if the rule is accepted.
func unmatchedRuleMessage(
	forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy, isAccepted bool,
) string {
	if len(forecast.UnmatchedRules) == 0 || forecast.WouldDelete == 0 || isAccepted {
		return ""
	}

	// The forecast is about Harbor's rules if the spec's rules are not applied, which includes an invalid spec.
	specRules, _ := retentionRules(policy.Spec.Rules)
	ruleList := "spec.rules"
	if digestOf(specRules) != rulesPart(forecast.Digest) {
		ruleList = "Harbor's rules"
	}

	names := forecast.NewlyDeletedArtifacts
	if len(names) == 0 {
		names = forecast.Artifacts
	}

	return fmt.Sprintf(
		"%s[%d] matches nothing, and the policy would delete %s, %s; correct the rule, or set spec.acceptRules to %q",
		ruleList, forecast.UnmatchedRules[0], forecast.Share(), formatExamples(names), forecast.Digest)
}

// formatExamples names the first few artifacts, as in "such as web:v1, web:v2".
func formatExamples(names []string) string {
	first := names[:min(len(names), maxExamples)]
	return fmt.Sprintf("such as %.200s", strings.Join(first, ", "))
}
