package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The schedules do not run during a test.
const newYear, midsummer = "0 0 0 1 1 *", "0 0 0 24 6 *"

var _ = Describe("On any Harbor", func() {
	seeds, err := strconv.Atoi(os.Getenv("HARBOR_SEEDS"))
	if err != nil {
		seeds = 4
	}
	for seed := range uint64(seeds) {
		It(fmt.Sprintf("a retention change is held only if it deletes more, which is told first, seed %d", seed), func(ctx context.Context) {
			run := newRetentionRun(ctx, seed)
			policies := [][]keepRule{{run.rule(), run.rule()}}
			for len(policies) < 8 {
				policies = append(policies, run.edited(policies[len(policies)-1]))
			}
			run.judge(ctx, run.alpha, policies, func(rules []keepRule, tiesStay bool) []string {
				return deletedBy(rules, run.images, run.immutable, 0, tiesStay)
			})
			for _, rules := range policies {
				run.change(ctx, rules)
			}
		})
	}
	for seed := range uint64(seeds+3) / 4 {
		It(fmt.Sprintf("the status shows the armed schedule through interleaved failures, seed %d", seed), func(ctx context.Context) {
			run := newInterleaving(ctx, seed)
			it := &run.ours[len(run.ours)-1]
			for range 15 {
				run.disturb(ctx, it)
				o := it.object.(*v1alpha1.RetentionPolicy)
				run.step(ctx, o)
				run.expectScheduleShown(o)

				patch(ctx, o, `{"spec":{`+retentionSpec(oneOf(run.random, "", newYear, midsummer), keep("latestPushedK", 1+run.random.IntN(3), "**", "**"))+`}}`)
				run.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusGatewayTimeout, After: run.random.IntN(2) == 0})
				run.step(ctx, o)
				run.harbor.Heal()
				if _, cron := run.storedRetention(); o.Status.Pending == nil || o.Status.Pending.Schedule != cron {
					run.expectScheduleShown(o)
				}
			}
		})
	}
})

func (s *stage) expectScheduleShown(o *v1alpha1.RetentionPolicy) {
	GinkgoHelper()
	_, cron := s.storedRetention()
	if o.GetRemoteID() == "" {
		cron = "" // The policy in Harbor is not that of the resource.
	}
	Expect(o.Status.Schedule).To(Equal(cron))
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// retentionRun is a project with random images whose policy is edited at random.
type retentionRun struct {
	*stage

	random    *rand.Rand
	alpha     *v1alpha1.Project
	policy    *v1alpha1.RetentionPolicy
	images    []image
	immutable string
	// schedules run a whole number of days after the images were pushed.
	schedules []string
	// toldFirst says that the stored resource had the condition DeletesMore when Harbor got the last write.
	toldFirst atomic.Bool
}

func newRetentionRun(ctx context.Context, seed uint64) *retentionRun {
	run := &retentionRun{stage: open(ctx), random: rand.New(rand.NewPCG(seed, 2))}
	run.alpha = run.project().object.(*v1alpha1.Project)
	run.establish(ctx, run.alpha)
	tags := []string{"v1", "v2", "v2.1,latest", "pr-1", "pr-2", "pr-3,v3", "release-1", "main", "", ""}
	for i, place := range run.random.Perm(len(tags)) {
		// Ages are never within hours of a whole day.
		img := image{repository: oneOf(run.random, "web", "web", "team/api"), tags: tags[place], pushed: time.Duration(24*i+12) * time.Hour}
		if run.random.IntN(2) == 0 {
			img.pulled = time.Duration(24*run.random.IntN(i+1)+6)*time.Hour + time.Duration(i)*time.Minute
		}
		run.images = append(run.images, img)
	}
	run.push(ctx, run.images...)
	for days := range 2 {
		run.schedules = append(run.schedules, time.Now().UTC().AddDate(0, 0, days+1).Format("0 4 15 2 1 *"))
	}
	if run.immutable = oneOf(run.random, "", "v2*"); run.immutable != "" {
		rule := run.samples()["ImmutableTagRule"].object
		run.establish(ctx, withSpec(rule, `"tagSelectors":[{"pattern":"`+run.immutable+`"}]`))
	}
	run.policy = &v1alpha1.RetentionPolicy{ObjectMeta: run.at("images")}
	run.policy.Spec.SettingsSpec, run.policy.Spec.ProjectRef.Name = settings(), "alpha"
	Expect(w.Live.Create(ctx, withSpec(run.policy, retentionSpec("", run.rule())))).To(Succeed())

	described, key := run.harbor.Inspect, client.ObjectKeyFromObject(run.policy)
	run.harbor.Inspect = func(r *http.Request) {
		described(r)
		if stored := (&v1alpha1.RetentionPolicy{}); r.Method != http.MethodGet && w.Live.Get(r.Context(), key, stored) == nil {
			run.toldFirst.Store(conditionOf(stored, v1alpha1.ConditionDeletesMore).Status == "True")
		}
	}
	return run
}

// deleted returns what the next run of a schedule may delete, or without one a run now.
func (run *retentionRun) deleted(rules []keepRule, cron string) []string {
	return deletedBy(rules, run.images, run.immutable, run.untilRun(cron), false)
}

func (run *retentionRun) untilRun(cron string) time.Duration {
	return time.Duration(slices.Index(run.schedules, cron)+1) * 24 * time.Hour
}

// without returns the names that others do not have.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func (run *retentionRun) rule() keepRule {
	r := keep(
		oneOf(run.random, "always", "always", "latestPushedK", "latestPushedK", "latestPulledN", "latestActiveK", "nDaysSinceLastPush", "nDaysSinceLastPull", "lastXDays"),
		run.random.IntN(6), oneOf(run.random, "**", "**", "v*", "pr-*", "!pr-*", "{main,latest}", "release_*"),
		oneOf(run.random, "**", "**", "**", "web", "team/**", "!web", "none"))
	r.Tags[0].Extras = oneOf(run.random, "", "", `{"untagged":true}`, `{"untagged":false}`)
	return r
}

// edited returns rules with one added, dropped, replaced, disabled or given another number.
func (run *retentionRun) edited(rules []keepRule) []keepRule {
	rules = slices.Clone(rules)
	switch i := run.random.IntN(len(rules)); run.random.IntN(7) {
	case 0, 1:
		rules = append(rules, run.rule())
	case 2:
		if len(rules) > 1 {
			rules = slices.Delete(rules, i, i+1)
		}
	case 3:
		rules[i] = run.rule()
	case 4:
		rules[i].Disabled = !rules[i].Disabled
	case 5:
		rules[i].Params = keep(rules[i].Template, run.random.IntN(6), "", "").Params
	}
	return rules
}

// change applies rules with a random trigger, limit and dryRun, and asserts the laws.
func (run *retentionRun) change(ctx context.Context, rules []keepRule) {
	o, cron := run.policy, oneOf(run.random, "", run.schedules[0], run.schedules[0], run.schedules[0], run.schedules[1])
	limit, dryRun := oneOf(run.random, "null", "null", "null", "2", "5"), run.random.IntN(8) == 0
	fields := fmt.Sprintf(`"maxDeletions":%s,"dryRun":%t,%s`, limit, dryRun, retentionSpec(cron, rules...))
	GinkgoWriter.Println(fields)

	before, wasArmed := run.storedRetention()
	inEffect := before
	if wasArmed == "" && cron != "" {
		inEffect = nil
	}
	// The earlier rules kept more for certain, and perhapsMore if they won a tie.
	more := without(run.deleted(rules, cron), run.deleted(inEffect, cron))
	perhapsMore := without(run.deleted(rules, cron), deletedBy(inEffect, run.images, run.immutable, run.untilRun(cron), true))
	run.drainEvents()
	toldBefore := conditionOf(o, v1alpha1.ConditionDeletesMore).Message
	patch(ctx, o, `{"spec":{`+fields+`}}`)
	if run.step(ctx, o); o.Status.Held != nil && run.random.IntN(2) == 0 {
		patch(ctx, o, `{"spec":{"acceptRules":"`+o.Status.Held.Digest+`"}}`)
		run.step(ctx, o)
	}
	after, armed := run.storedRetention()

	applied := asJSON(after) == asJSON(rules)
	if (len(perhapsMore) == 0 || asJSON(inEffect) == asJSON(rules)) && !dryRun {
		Expect(applied).To(BeTrue(), "a change that deletes nothing more is never held: %s", conditionOf(o, "Ready").Message)
	}
	if cron == "" {
		Expect(armed).To(BeEmpty(), "removing the trigger always applies")
	}
	if len(more) > 0 && applied && armed != "" {
		Expect(run.toldFirst.Load()).To(BeTrue(), "what is newly deleted is told before it is armed")
		Expect(sortedTags(o.Status.Forecast.NewlyDeletedArtifacts)).To(ContainElements(more))
		var counts []string
		for n := len(more); n <= len(perhapsMore); n++ {
			counts = append(counts, strconv.Itoa(n))
		}
		Expect(run.drainEvents() + toldBefore).To(MatchRegexp("; (%s) of them were kept", strings.Join(counts, "|")))
	}
	if o.Status.Held != nil && !applied {
		Expect(sortedTags(o.Status.Held.Artifacts)).To(Equal(run.deleted(rules, cron)))
	}
	if run.expectScheduleShown(o); armed != "" {
		Expect(sortedTags(o.Status.Forecast.Artifacts)).To(Equal(run.deleted(after, armed)), "the status shows what the next run deletes")
		if o.Spec.MaxDeletions != nil {
			Expect(o.Status.Forecast.MostDeleted()).To(BeNumerically("<=", *o.Spec.MaxDeletions))
		}
	}
	AddReportEntry("retention", strings.Join([]string{conditionOf(o, "Ready").Reason, conditionOf(o, v1alpha1.ConditionDeletesMore).Reason}, " "), ReportEntryVisibilityFailureOrVerbose)
}
