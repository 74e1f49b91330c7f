package harbor_test

import (
	"context"
	"net/http"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, the forecast", func() {
	var (
		s   *stage
		now time.Time
		age time.Duration
	)
	nextRun := time.Date(time.Now().Year()+2, 1, 1, 0, 0, 0, 0, time.UTC)
	newest := func(n int) keepRule { return keep("latestPushedK", n, "**", "**") }
	all := func(tags string) keepRule { return keep("always", 0, tags, "**") }
	push := func(ctx context.Context, tags ...string) {
		var images []image
		for _, tag := range tags {
			age -= time.Minute
			images = append(images, image{repository: "web", tags: tag, pushed: age})
		}
		s.push(ctx, images...)
	}
	policy := func(fields string) *v1alpha1.RetentionPolicy {
		o := &v1alpha1.RetentionPolicy{ObjectMeta: s.at("images")}
		o.Spec.SettingsSpec, o.Spec.ProjectRef.Name = settings(), "alpha"
		withSpec(o, fields)
		return o
	}
	edit := func(ctx context.Context, o *v1alpha1.RetentionPolicy, fields string) string {
		patch(ctx, o, `{"spec":{`+fields+`}}`)
		return s.step(ctx, o)
	}
	// wait reconciles, and moves the clock to when the operator comes back by itself.
	wait := func(ctx context.Context, o lifecycle.Managed) time.Duration {
		result, err := s.pass(ctx, kindNameOf(o), o)
		Expect(err).NotTo(HaveOccurred())
		now = now.Add(result.RequeueAfter)
		return result.RequeueAfter
	}
	armed := func() string {
		_, cron := s.storedRetention()
		return cron
	}
	expectRun := func(ctx context.Context, o *v1alpha1.RetentionPolicy, deleted ...string) {
		GinkgoHelper()
		s.expectScheduleShown(o)
		Expect(o.Status.Forecast.Artifacts).To(Equal(deleted))
		if os.Getenv("HARBOR_URL") != "" {
			Expect(s.dryRun(ctx)).To(Equal(deleted))
		}
	}

	BeforeEach(func(ctx context.Context) {
		s, now, age = open(ctx), nextRun.Add(-40*time.Minute), time.Hour
		s.settings.Now = func() time.Time { return now }
		s.restart()
		s.establish(ctx, s.project().object)
	})

	It("lets a safer policy through although its new rule matches nothing", func(ctx context.Context) {
		o := policy(retentionSpec(newYear, newest(2)))
		s.establish(ctx, o)
		push(ctx, "b1", "b2", "b3", "b4", "b5")
		Expect(edit(ctx, o, retentionSpec(newYear, newest(4), all("release-*")))).To(Equal(v1alpha1.ReasonReconciled))
		expectRun(ctx, o, "web:b1")
		Expect(edit(ctx, o, retentionSpec("", newest(4), all("stable-*")))).To(Equal(v1alpha1.ReasonReconciled))
		Expect(armed()).To(BeEmpty())
	})

	It("tells what a change newly deletes until the run, through a further change", func(ctx context.Context) {
		push(ctx, "v1", "v2", "x1", "x2")
		o := policy(retentionSpec(newYear, newest(100), all("v*")))
		s.establish(ctx, o)
		Expect(s.drainEvents()).NotTo(ContainSubstring("Warning"))
		Expect(edit(ctx, o, retentionSpec(newYear, newest(1)))).To(Equal(v1alpha1.ReasonReconciled))
		Expect(s.drainEvents()).To(MatchRegexp("(?s)Warning DeletesMore .*3 of them were kept until now, such as web:v1, web:v2, web:x1.*Normal Updated"))
		expectRun(ctx, o, "web:v1", "web:v2", "web:x1")

		edit(ctx, o, retentionSpec(newYear, newest(2)))
		Expect(conditionOf(o, v1alpha1.ConditionDeletesMore).Message).To(ContainSubstring("2 of them"))
		now = nextRun.Add(time.Minute)
		s.untouched(ctx, o)
		Expect(conditionOf(o, v1alpha1.ConditionDeletesMore)).To(BeZero())
	})

	It("tells what a lone rule for pull requests deletes, and holds it with a limit", func(ctx context.Context) {
		push(ctx, "v1.0.0", "v2.0.0", "latest", "pr-1", "pr-2")
		o := policy(`"maxDeletions":3,` + retentionSpec(newYear, keep("latestPushedK", 1, "pr-*", "**")))
		s.readsOnly(func() { Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld)) })
		Expect(conditionOf(o, "Ready").Message).To(ContainSubstring("would delete 4 of 5 artifacts, such as web:latest, web:pr-1, web:v1.0.0, and spec.maxDeletions is 3"))
		Expect(edit(ctx, o, `"maxDeletions":4`)).To(Equal(v1alpha1.ReasonReconciled))
		Expect(conditionOf(o, v1alpha1.ConditionDeletesMore).Reason).To(Equal(v1alpha1.ReasonScheduledRun))
		expectRun(ctx, o, "web:latest", "web:pr-1", "web:v1.0.0", "web:v2.0.0")
	})

	It("notices before the run a typo that was made in an empty project, and disarms at the limit", func(ctx context.Context) {
		o := policy(`"maxDeletions":2,` + retentionSpec(newYear, newest(1), all("release_*")))
		s.establish(ctx, o)
		Expect(wait(ctx, o)).To(Equal(25 * time.Minute))
		push(ctx, "release-1", "release-2", "m1")
		s.readsOnly(func() { wait(ctx, o) })
		Expect(s.drainEvents()).To(ContainSubstring("Warning RuleUnmatched spec.rules[1] matches nothing"))
		expectRun(ctx, o, "web:release-1", "web:release-2")

		push(ctx, "m2")
		Expect(now).To(BeTemporally("<", nextRun))
		for range 2 {
			Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
			Expect(armed()).To(BeEmpty())
			Expect(o.Status.Schedule).To(BeEmpty())
		}
		Expect(edit(ctx, o, retentionSpec(newYear, newest(1), all("release-*")))).To(Equal(v1alpha1.ReasonReconciled))
		expectRun(ctx, o, "web:m1")
	})

	It("does not delay the removal of the trigger", func(ctx context.Context) {
		push(ctx, "v1", "v2")
		o := policy(retentionSpec(newYear, newest(2)))
		s.establish(ctx, o)
		s.harbor.Requests()
		Expect(edit(ctx, o, retentionSpec("", newest(1)))).To(Equal(v1alpha1.ReasonReconciled))
		Expect(strings.Join(s.harbor.Requests(), " ")).To(MatchRegexp("PUT .*/artifacts.*PUT "))
		Expect(armed()).To(BeEmpty())
	})

	It("disarms before the run if tags have lost their immutability and exceed the limit", func(ctx context.Context) {
		push(ctx, "v1", "v2", "v3")
		rule, o := s.samples()["ImmutableTagRule"].object, policy(`"maxDeletions":1,`+retentionSpec(newYear, newest(1)))
		s.establish(ctx, rule, o)
		s.discard(ctx, rule)
		wait(ctx, o)
		Expect(armed()).To(Equal(newYear))
		Expect(now).To(BeTemporally("<", nextRun))
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(armed()).To(BeEmpty())
	})

	It("shows the schedule that runs during a dry run, and removes it with the trigger", func(ctx context.Context) {
		push(ctx, "v1", "v2")
		o := policy(retentionSpec(newYear, newest(1)))
		s.establish(ctx, o)
		edit(ctx, o, `"dryRun":true,`+retentionSpec(newYear, newest(5)))
		Expect(conditionOf(o, v1alpha1.ConditionScheduleArmed).Message).To(ContainSubstring(newYear))
		expectRun(ctx, o, "web:v1")
		edit(ctx, o, retentionSpec("", newest(5)))
		rules, cron := s.storedRetention()
		Expect(rules).To(Equal([]keepRule{newest(1)}))
		Expect(cron + o.Status.Schedule + conditionOf(o, v1alpha1.ConditionScheduleArmed).Message).To(BeEmpty())
	})

	It("is added to the status of an earlier version without a write", func(ctx context.Context) {
		o := policy(retentionSpec(newYear, newest(1), all("release_*")))
		s.establish(ctx, o)
		push(ctx, "v1", "v2")
		patchStatus(ctx, o, `"schedule":null,"forecast":null,"nextForecast":null,"earlierRules":null`)
		s.untouched(ctx, o)
		expectRun(ctx, o, "web:v1")
		Expect(conditionOf(o, v1alpha1.ConditionDeletesMore)).To(BeZero())
	})

	It("backs off while it cannot be made, and holds only what may delete more", func(ctx context.Context) {
		push(ctx, "v1")
		now = nextRun.Add(-24 * time.Hour)
		o := policy(retentionSpec(newYear, newest(2), all("v*")))
		s.establish(ctx, o)
		s.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusForbidden})
		Expect(edit(ctx, o, retentionSpec(newYear, newest(3), all("v*"), all("x*")))).To(Equal(v1alpha1.ReasonReconciled))
		Expect(conditionOf(o, v1alpha1.ConditionArtifactsUnchecked).Message).To(ContainSubstring("403"))
		Expect(edit(ctx, o, retentionSpec(newYear, all("x*")))).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect([]time.Duration{wait(ctx, o), wait(ctx, o), wait(ctx, o), wait(ctx, o)}).To(Equal([]time.Duration{time.Minute, time.Minute, 2 * time.Minute, 4 * time.Minute}))
		Expect(edit(ctx, o, `"trigger":null`)).To(Equal(v1alpha1.ReasonRetentionHeld))
		Expect(armed()).To(BeEmpty())
	})

	It("reports an immutable tag rule that matches nothing, until it does", func(ctx context.Context) {
		o := withSpec(s.samples()["ImmutableTagRule"].object, `"template":"repoMatches"`)
		s.establish(ctx, o)
		Expect(conditionOf(o, v1alpha1.ConditionRuleUnmatched)).To(BeZero(), "in an empty project")
		wait(ctx, o)
		push(ctx, "1.0.0")
		wait(ctx, o)
		Expect(s.drainEvents()).To(ContainSubstring("Warning RuleUnmatched the rule matches no tag of the project, so tags such as web:1.0.0"))
		push(ctx, "v1")
		Expect(wait(ctx, o)).To(BeZero())
		Expect(conditionOf(o, v1alpha1.ConditionRuleUnmatched)).To(BeZero())
	})
})
