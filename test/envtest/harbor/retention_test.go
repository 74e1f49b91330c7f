package harbor_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, a retention policy", func() {
	const (
		yearly  = "0 0 0 1 1 *"
		armed   = `"trigger":{"settings":{"cron":"` + yearly + `"}},`
		preview = `"creationPolicy":"Adopt","dryRun":true,`
	)
	var s *stage
	var project *v1alpha1.Project
	keeping := func(pattern string) string {
		return `"rules":[{"template":"always","tagSelectors":[{"pattern":"` + pattern + `"}]}]`
	}
	policy := func(fields string) *v1alpha1.RetentionPolicy {
		o := &v1alpha1.RetentionPolicy{ObjectMeta: s.at("images")}
		o.Spec.SettingsSpec, o.Spec.ProjectRef.Name = settings(), "alpha"
		withSpec(o, fields)
		return o
	}
	stored := func() string { return fmt.Sprint(s.harbor.Objects("retentions")) }
	byHand := func(ctx context.Context, pattern string) {
		selectors := func(decoration, pattern string) []any {
			return []any{fakeharbor.Object{"kind": "doublestar", "decoration": decoration, "pattern": pattern}}
		}
		Expect(s.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or", "scope": fakeharbor.Object{"level": "project", "ref": project.Status.HarborProjectID},
			"trigger": fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": yearly}},
			"rules": []any{fakeharbor.Object{
				"action": "retain", "template": "always", "tag_selectors": selectors("matches", pattern),
				"scope_selectors": fakeharbor.Object{"repository": selectors("repoMatches", "**")},
			}},
		}, nil)).Error().NotTo(HaveOccurred())
	}
	asByHand := And(ContainSubstring("{v1,latest,prod}"), ContainSubstring(yearly), Not(ContainSubstring("portcullis_")))
	finish := func(ctx context.Context, o *v1alpha1.RetentionPolicy) {
		Eventually(func() string { return s.step(ctx, o) }, 3*time.Minute, 200*time.Millisecond).Should(Equal(v1alpha1.ReasonReconciled))
	}

	BeforeEach(func(ctx context.Context) {
		s = open(ctx)
		project = s.project().object.(*v1alpha1.Project)
		s.establish(ctx, project)
		s.pushImages(ctx)
		if os.Getenv("HARBOR_URL") == "" {
			for _, tag := range []string{"v1", "latest", "prod"} {
				s.harbor.Add("artifacts", fakeharbor.Object{"repository": "alpha/web", "digest": tag, "tags": []any{fakeharbor.Object{"name": tag}}})
			}
		}
	})

	It("is held while a rule matches nothing, until those rules are accepted", Label("guard"), func(ctx context.Context) {
		o := policy(armed + keeping("release-*"))
		s.readsOnly(func() { Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld)) })
		held := o.Status.Held
		Expect(held.RetentionResult).To(Equal(v1alpha1.RetentionResult{Total: 3, WouldDelete: 3, Artifacts: []string{"web:latest", "web:prod", "web:v1"}}))
		Expect(conditionOf(o, "Ready").Message).To(ContainSubstring(`spec.acceptRules to "` + held.Digest))

		By("agreeing with Harbor's dry run")
		patch(ctx, o, `{"spec":{"dryRun":true}}`)
		finish(ctx, o)
		if os.Getenv("HARBOR_URL") != "" {
			Expect(*o.Status.DryRun.Result).To(Equal(held.RetentionResult))
		}
		Expect(stored()).NotTo(ContainSubstring("release-*"))

		patch(ctx, o, `{"spec":{"dryRun":false,"acceptRules":"`+held.Digest+`"}}`)
		s.ready(ctx, "RetentionPolicy", o)
		Expect(o.Status.Held).To(BeNil())

		By("staying armed without the acceptance, and holding the next change that deletes more")
		patch(ctx, o, `{"spec":{"acceptRules":null}}`)
		s.untouched(ctx, o)
		patch(ctx, o, `{"spec":{`+keeping("v*")+`}}`)
		s.ready(ctx, "RetentionPolicy", o)
		patch(ctx, o, `{"spec":{"acceptRules":"`+held.Digest+`",`+keeping("stable-*")+`}}`)
		s.readsOnly(func() { Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonRetentionHeld)) })
		Expect(stored()).To(And(ContainSubstring("v*"), ContainSubstring(yearly)))
	})

	It("is held when the artifacts cannot be read", func(ctx context.Context) {
		s.harbor.Fail(fakeharbor.Fault{Path: "/artifacts", Status: http.StatusForbidden})
		s.readsOnly(func() { Expect(s.attempt(ctx, policy(keeping("v*")))).To(Equal(v1alpha1.ReasonRetentionHeld)) })
	})

	It("is as before once a dry run has started, and after the preview is deleted", func(ctx context.Context) {
		byHand(ctx, "{v1,latest,prod}")
		o := policy(preview + keeping("v*"))
		s.attempt(ctx, o)
		Expect(stored()).To(asByHand)
		finish(ctx, o)
		Expect(o.Status.DryRun.Result.Artifacts).To(ConsistOf("web:latest", "web:prod"))
		s.discard(ctx, o)
		Expect(stored()).To(asByHand)
	})

	DescribeTable("is put back after a dry run was interrupted", func(ctx context.Context, next string) {
		byHand(ctx, "{v1,latest,prod}")
		o := policy(preview + `"deletionPolicy":"Orphan",` + keeping("none"))
		// The trial rules arrive, and nothing after them does.
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway, After: true, Times: 1})
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway})
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonHarborUnavailable))
		Expect(stored()).To(ContainSubstring("pattern:none"))
		s.harbor.Heal()
		s.restart()
		if next == "" {
			s.discard(ctx, o)
		} else {
			patch(ctx, o, next)
			s.step(ctx, o)
		}
		Expect(stored()).To(asByHand)
	}, Entry("by the next pass", `{}`), Entry("by a change that is held", `{"spec":{"dryRun":false}}`), Entry("by the deletion", ""))

	It("that was made by hand after a failed creation is a conflict", func(ctx context.Context) {
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Path: "/retentions", Status: http.StatusInternalServerError, Times: 1})
		o := policy(keeping("v*"))
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonHarborUnavailable))
		byHand(ctx, "{v1,latest,prod}")
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonConflict))
		s.discard(ctx, o)
		Expect(stored()).To(asByHand)
	})

	DescribeTable("without a marker is told from another with its id", func(ctx context.Context, older bool) {
		restore := s.backUpHarbor(ctx)
		byHand(ctx, "v*")
		o := policy(adopting + "," + armed + keeping("v*"))
		s.readsOnly(func() { s.establish(ctx, o) })
		patch(ctx, o, `{"spec":{"creationPolicy":"Create"}}`)
		age := func() {
			if older {
				patchStatus(ctx, o, `"ownership":{"fingerprint":"unmarked"}`)
			}
		}
		age()
		s.untouched(ctx, o)
		age()
		restore()
		byHand(ctx, "{v1,latest,prod}")
		Expect(stored()).To(ContainSubstring("id:" + strings.Split(o.GetRemoteID(), "/")[1]))
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonConflict))
		s.discard(ctx, o)
		Expect(stored()).To(asByHand)
	}, Entry("when it was adopted", false), Entry("when an earlier version recorded it", true))
})
