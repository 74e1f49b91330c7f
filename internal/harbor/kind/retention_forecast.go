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

// runDelay is how long after its time a scheduled run is taken to reach a repository. Artifacts
// that expire meanwhile go with it.
const runDelay = 5 * time.Minute

// forecastRun returns what the next run of a policy would delete, or without a schedule a run now,
// and which of that the earlier rules keep. It only reads. With an error, the forecast covers what
// was read before it.
func forecastRun(
	ctx context.Context,
	harbor *harborclient.Client,
	policy retentionBody,
	now time.Time,
	earlier ...[]retentionRuleBody,
) (*v1alpha1.RetentionForecast, error) {
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	evaluatedAt := now
	runAt, scheduled := rules.NextRun(policy.Trigger.cron(), now)
	if scheduled {
		evaluatedAt = runAt.Add(runDelay)
	}

	t := newTally(newMatcher(ctx), evaluatedAt, policy.Rules, earlier...)
	signatures := &artifactReader{harbor: harbor, project: policy.projectName}
	children := &artifactReader{harbor: harbor, project: policy.projectName}
	t.readSignature = func(repository, digest string) artifact { return signatures.read(ctx, repository, digest) }
	t.readChild = func(repository, digest string) artifact { return children.read(ctx, repository, digest) }
	var err error
	t.immutable, err = harborclient.List[tagRuleBody](
		ctx,
		harbor,
		"/projects/"+policy.project+"/immutabletagrules",
		nil,
	)
	// An account that may not list the immutable tag rules gets a forecast that is too high, never too low.
	if err == nil || harborclient.Is(err, harborclient.Forbidden) {
		err = scanProject(ctx, harbor, policy.projectName, t.query(), t)
	}

	f := t.forecast()
	f.Schedule, f.Time = policy.Trigger.cron(), metav1.NewTime(now)
	if scheduled {
		f.NextRun = &metav1.Time{Time: runAt}
	}

	return &f, cmp.Or(err, signatures.err, children.err, t.matcher.Err()) //nolint:wrapcheck // all are our own errors
}

// renewalOf returns when to renew a forecast: hourly, shortly before the run, and after it. A large
// project is read less often.
func renewalOf(f *v1alpha1.RetentionForecast) time.Time {
	renewal := f.Time.Add(scanPause(f.Total, time.Hour))
	if f.NextRun != nil {
		for _, offset := range []time.Duration{-guardLead, guardLag} {
			if at := f.NextRun.Add(offset); at.After(f.Time.Time) && at.Before(renewal) {
				renewal = at
			}
		}
	}
	renewal = beforeRun(f, renewal, readingLead(f))
	if earliest := freshUntil(f); renewal.Before(earliest) {
		return earliest
	}
	return renewal
}

// readingLead is how long before a run a reading starts that has to end in time.
func readingLead(f *v1alpha1.RetentionForecast) time.Duration { return 30*time.Second + 2*readTime(f) }

// beforeRun moves a renewal forward to a lead before a run, unless the reading of the forecast
// itself lasted until then.
func beforeRun(f *v1alpha1.RetentionForecast, renewal time.Time, lead time.Duration) time.Time {
	if f.NextRun == nil {
		return renewal
	}
	following, _ := rules.NextRun(f.Schedule, f.NextRun.Time)
	for _, run := range []time.Time{f.NextRun.Time, following} {
		if at := run.Add(-lead); at.After(f.Time.Add(readTime(f))) && at.Before(renewal) {
			return at
		}
	}
	return renewal
}

func readTime(f *v1alpha1.RetentionForecast) time.Duration {
	return time.Duration(f.ReadSeconds) * time.Second
}

// noteReadTime records how long a forecast, which may be nil, took to make.
func noteReadTime(f *v1alpha1.RetentionForecast, end time.Time) {
	if f != nil {
		f.ReadSeconds = int64(end.Sub(f.Time.Time) / time.Second)
	}
}

// freshUntil is the time before which a project is not read again for the same rules, however often
// the resource is reconciled. Only a run with a limit has it read earlier.
func freshUntil(f *v1alpha1.RetentionForecast) time.Time {
	return f.Time.Add(time.Duration(f.Total/100) * 2 * time.Second)
}

// describes reports whether a forecast, which may be nil, is that of a policy in the current
// generation of its resource.
func describes(f *v1alpha1.RetentionForecast, o *v1alpha1.RetentionPolicy, policy retentionBody) bool {
	return f != nil && f.ObservedGeneration == o.Generation && f.Digest == digestOf(policy.Rules) &&
		f.Schedule == policy.Trigger.cron()
}

// exceeds reports whether a scheduled run would delete more than the resource allows. The limit is
// on the schedule of the spec only.
func exceeds(f *v1alpha1.RetentionForecast, o *v1alpha1.RetentionPolicy) bool {
	return limited(o) && f.Schedule != "" && f.MostDeleted() > *o.Spec.MaxDeletions
}

func limited(o *v1alpha1.RetentionPolicy) bool {
	return o.Spec.MaxDeletions != nil && cronOf(o) != "" && (!o.Spec.DryRun || !o.Status.PreviewOnly)
}

func suchAs(names []string) string {
	return fmt.Sprintf("such as %.200s", strings.Join(names[:min(len(names), 3)], ", "))
}

// limitMessage says why a schedule is not armed.
func limitMessage(f *v1alpha1.RetentionForecast, o *v1alpha1.RetentionPolicy) string {
	return fmt.Sprintf("a run would delete %s, %s, and spec.maxDeletions is %d; correct the rules, or raise the limit",
		f.Share(), suchAs(f.Artifacts), *o.Spec.MaxDeletions)
}

// deletesMoreMessage tells what is newly deleted, empty for nothing.
func deletesMoreMessage(f *v1alpha1.RetentionForecast) string {
	if f.NewlyDeleted == 0 {
		return ""
	}
	run := "a run by hand"
	remedy := "add a rule"
	if f.NextRun != nil {
		run = "the run at " + f.NextRun.UTC().Format(time.RFC3339)
		remedy = "add a rule or remove the trigger"
	}
	return fmt.Sprintf("%s would delete %s; %d of them were kept until now, %s; to keep them, %s",
		run, f.Share(), f.NewlyDeleted, suchAs(f.NewlyDeletedArtifacts), remedy)
}

// unmatchedMessage tells of a rule that matches nothing while the policy deletes artifacts, or is
// empty if every rule matches or the change was accepted.
func unmatchedMessage(f *v1alpha1.RetentionForecast, o *v1alpha1.RetentionPolicy) string {
	if len(f.UnmatchedRules) == 0 || f.WouldDelete == 0 || o.Spec.AcceptRules == f.Digest {
		return ""
	}
	list := "spec.rules"
	if wanted, _ := retentionRules(o.Spec.Rules); digestOf(wanted) != f.Digest {
		list = "Harbor's rules"
	}
	names := f.NewlyDeletedArtifacts
	if len(names) == 0 {
		names = f.Artifacts
	}
	return fmt.Sprintf(
		"%s[%d] matches nothing, and the policy would delete %s, %s; correct the rule, or set spec.acceptRules to %q",
		list,
		f.UnmatchedRules[0],
		f.Share(),
		suchAs(names),
		f.Digest,
	)
}

func uncheckedMessage(err error) string {
	return "the rules could not be matched against the project's artifacts: " + err.Error()
}
