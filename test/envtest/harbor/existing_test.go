package harbor_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor", func() {
	var s *stage
	sampleOf := func(kind, fields string) lifecycle.Managed { return withSpec(s.samples()[kind].object, fields) }
	BeforeEach(func(ctx context.Context) { s = open(ctx) })

	It("a connection without credentials finds it reachable", func(ctx context.Context) {
		Expect(s.asAdmin().Ping(ctx)).To(Succeed())
	})

	DescribeTable("spec.name is the name, and is immutable", func(ctx context.Context, kind, name string) {
		team := s.otherTeam(ctx)
		team.establish(ctx, withSpec(team.samples()[kind].object, `"name":"`+name+`"`))
		o := sampleOf(kind, `"name":"`+name+`"`)
		o.SetName("any--name")
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonConflict))
		patch(ctx, o, `{"spec":{`+adopting+`}}`)
		s.untouched(ctx, o)
		Expect(s.attempt(ctx, sampleOf(kind, adopting+`,"name":"`+name+`"`))).To(Equal(v1alpha1.ReasonOwnedByAnother))
		Expect(w.Live.Update(ctx, withSpec(o, `"name":""`))).To(MatchError(ContainSubstring("cannot be changed")))
	},
		Entry(nil, "Project", "team_a"), Entry(nil, "User", "Jane_Doe"), Entry(nil, "Registry", "Docker Hub"),
		Entry(nil, "Registry", "(old) a+b 100%"), Entry(nil, "Registry", "Quay, EU"), Entry(nil, "ScannerRegistration", "[EU] Scanner"),
	)

	It("a member needs no User, and has one manager however it is named", func(ctx context.Context) {
		team := s.otherTeam(ctx)
		team.establish(ctx, team.user("alice"))
		member := sampleOf("Member", `"memberUser":{"userRef":{"name":""},"username":"alice"}`)
		member.SetName("by-name")
		s.establish(ctx, s.project().object, member, withSpec(s.user("alice"), adopting))
		Expect(s.harbor.Objects("members")).To(ContainElement(HaveKeyWithValue("entity_name", "alice")))
		Expect(s.attempt(ctx, sampleOf("Member", adopting))).To(Equal(v1alpha1.ReasonOwnedByAnother))
	})

	It("ids that are reused within a surviving project are not followed", Label("guard"), func(ctx context.Context) {
		team := s.otherTeam(ctx)
		s.establish(ctx, s.project().object)
		team.establish(ctx, withSpec(team.project().object, adopting))
		restore := s.backUpHarbor(ctx)
		build := func(of *stage, fields string) (out []lifecycle.Managed) {
			for _, kind := range []string{"UserGroupClaim", "Member", "ImmutableTagRule", "RetentionPolicy", "WebhookPolicy", "Label", "Robot"} {
				out = append(out, withSpec(of.samples()[kind].object, `"memberUser":null,"memberGroup":{"groupClaimRef":{"name":"devs"}}`+fields))
			}
			of.establish(ctx, out...)
			return out
		}
		ours := build(s, "")
		restore()
		theirs := build(team, `,"groupName":"others","tagSelectors":[{"pattern":"prod"}]`)
		s.readsOnly(func() {
			Expect(s.step(ctx, ours[1])).To(Equal(v1alpha1.ReasonDependencyNotReady))
			for _, o := range ours[3:] {
				Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonConflict))
			}
			s.discard(ctx, ours...)
		})
		team.untouched(ctx, theirs...)
	})

	It("automatic defaults are replaced without adoption", func(ctx context.Context) {
		cache := withSpec(s.project().object, `"registryRef":{"name":"upstream"},"storage_limit":5000`)
		s.establish(ctx, s.registry().object, cache)
		Expect(s.harbor.Objects("retentions")).To(HaveLen(1))
		s.establish(ctx, sampleOf("RetentionPolicy", ""), sampleOf("Quota", ""))
	})

	It("a setting that is added later needs adoption too", Label("guard"), func(ctx context.Context) {
		o := sampleOf("Configuration", "")
		s.establish(ctx, o)
		s.harbor.Change("configurations", func(o fakeharbor.Object) { o["session_timeout"] = 90.0 })
		patch(ctx, o, `{"spec":{"settings":{"session_timeout":{"value":120}}}}`)
		s.readsOnly(func() { s.step(ctx, o) })
		Expect(says(o, metav1.ConditionFalse, v1alpha1.ReasonConflict)).To(ContainSubstring("for session_timeout;"))
	})

	It("what cannot become the spec is not adopted", func(ctx context.Context) {
		team := s.otherTeam(ctx)
		team.establish(ctx, team.project().object)
		s.establish(ctx, s.registry().object)
		s.readsOnly(func() {
			cache := withSpec(s.project().object, adopting+`,"registryRef":{"name":"upstream"}`)
			Expect(s.attempt(ctx, cache)).To(Equal(v1alpha1.ReasonConflict))
			s.discard(ctx, cache)
			Expect(team.attempt(ctx, withSpec(team.registry().object, adopting+`,"type":"harbor"`))).To(Equal(v1alpha1.ReasonConflict))
		})
	})

	It("the allowlist of a project takes effect", func(ctx context.Context) {
		s.establish(ctx, sampleOf("Project", `"cve_allowlist":{"items":[{"cve_id":"CVE-2024-1"}]}`))
		Expect(s.harbor.Objects("projects")[0]["metadata"]).To(HaveKeyWithValue("reuse_sys_cve_allowlist", "false"))
	})

	It("an adopted registry follows each field once it is named, and never loses its credential", func(ctx context.Context) {
		team := s.otherTeam(ctx)
		theirs, o := withSpec(team.registry().object, `"insecure":true`), sampleOf("Registry", adopting)
		elaborate(theirs)
		team.establish(ctx, theirs)
		s.establish(ctx, o)
		for _, fields := range []string{`"insecure":false,"description":"ours"`, `"description":null`} {
			patch(ctx, o, `{"spec":{`+fields+`}}`)
			s.ready(ctx, "Registry", o)
		}
		patch(ctx, o, `{"spec":{"url":"`+outside+`/moved"}}`)
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonInvalidSpec))
		live := s.harbor.Objects("registries")[0]
		Expect([]any{live["insecure"], live["description"]}).To(HaveEach(BeZero()))
		Expect(live["credential"]).To(HaveKeyWithValue("access_secret", Not(BeEmpty())))
		s.harbor.Remove("registries")
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonNotFound), "a partial spec cannot recreate it")
	})

	It("an adopted user keeps the password until the Secret changes", func(ctx context.Context) {
		team, secret := s.otherTeam(ctx), &corev1.Secret{ObjectMeta: s.at("bob"), StringData: map[string]string{"access_secret": "Secret-123"}}
		Expect(w.Live.Create(ctx, secret)).To(Succeed())
		team.establish(ctx, team.user("bob"))
		o := sampleOf("User", adopting+`,"comment":"ours","passwordSecretRef":{"name":"bob"}`)
		s.establish(ctx, o)
		Expect(s.asAdmin().Accepts(ctx, "bob", fakeharbor.Password)).To(BeTrue())
		patch(ctx, secret, `{"stringData":{"access_secret":"Secret-456"}}`)
		s.ready(ctx, "User", o)
		Expect(s.asAdmin().Accepts(ctx, "bob", "Secret-456")).To(BeTrue())
	})

	It("an adopted robot gets a new token only on request", func(ctx context.Context) {
		team, o := s.otherTeam(ctx), sampleOf("Robot", adopting+`,"duration":1,"pullSecret":"pull"`)
		team.establish(ctx, team.samples()["Robot"].all()...)
		s.readsOnly(func() { s.establish(ctx, withSpec(s.project().object, adopting), o) })
		Expect(conditionOf(o, v1alpha1.ConditionTokenUnavailable).Message).To(ContainSubstring("spec.tokenNonce"))
		token := team.tokenWorks(ctx)
		given := &corev1.Secret{ObjectMeta: s.at("puller-secret"), StringData: map[string]string{"secret": token}}
		Expect(w.Live.Create(ctx, given)).To(Succeed())
		s.untouched(ctx, o)
		Expect(string(s.secret(ctx, "pull").Data[corev1.DockerConfigJsonKey])).To(ContainSubstring(token))
		Expect(w.Live.Delete(ctx, given)).To(Succeed())
		s.untouched(ctx, o)
		patch(ctx, o, `{"spec":{"tokenNonce":"1"}}`)
		s.ready(ctx, "Robot", o)
		Expect(s.tokenWorks(ctx)).NotTo(Equal(token))
		Expect(conditionOf(o, v1alpha1.ConditionTokenUnavailable)).To(BeZero())
		s.untouched(ctx, o)
	})

	It("a refused token is replaced within ten minutes, unless the account is disabled", func(ctx context.Context) {
		o := s.robot("puller")
		s.establish(ctx, s.project().object, o)
		Expect(s.asAdmin().Patch(ctx, "/robots/"+o.GetRemoteID(), struct{}{}, nil)).To(Succeed())
		Expect(s.pass(ctx, "Robot", o)).To(HaveField("RequeueAfter", 10*time.Minute))
		token := s.tokenWorks(ctx)
		for _, disable := range []string{"true", "false"} {
			patch(ctx, o, `{"spec":{"disable":`+disable+`}}`)
			s.ready(ctx, "Robot", o)
		}
		Expect(s.tokenWorks(ctx)).To(Equal(token))
	})

	It("no token is revoked for a Secret that cannot be written", func(ctx context.Context) {
		o := s.robot("puller")
		s.establish(ctx, s.project().object, o)
		patch(ctx, o, `{"spec":{"secretRef":{"name":"Not_A_Name"}}}`)
		Expect(s.pass(ctx, "Robot", o)).Error().To(HaveOccurred())
		s.tokenWorks(ctx)
	})

	It("a misread rule is reported where it is stored, and is not created", func(ctx context.Context) {
		const misread = `"rules":[{"template":"always","tagSelectors":[{"pattern":"v*,latest"}],"params":null}]`
		s.establish(ctx, s.project().object)
		o := sampleOf("RetentionPolicy", misread)
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonInvalidSpec))
		patch(ctx, o, `{"spec":{"rules":[{"template":"always"}]}}`)
		s.ready(ctx, "RetentionPolicy", o)
		Expect(conditionOf(o, v1alpha1.ConditionSpecWarning)).To(BeZero())
		patch(ctx, o, `{"spec":{`+misread+`}}`)
		s.ready(ctx, "RetentionPolicy", o)
		Expect(conditionOf(o, v1alpha1.ConditionSpecWarning).Message).To(ContainSubstring("{v*,latest}"))
	})

	It("a dry run reports what would be deleted, and arms no schedule", func(ctx context.Context) {
		s.establish(ctx, s.project().object)
		s.pushImages(ctx)
		o := sampleOf("RetentionPolicy", `"dryRun":true,"trigger":{"settings":{"cron":"0 0 0 1 1 *"}},`+
			`"rules":[{"template":"always","tagSelectors":[{"pattern":"v*"}],"params":null}]`).(*v1alpha1.RetentionPolicy)
		s.attempt(ctx, o)
		for _, nonce := range []string{"the images are still there", "for the second run"} {
			patch(ctx, o, `{"spec":{"reconcileNonce":"`+nonce+`"}}`)
			Eventually(func() string { return s.step(ctx, o) }, 3*time.Minute, 500*time.Millisecond).Should(Equal(v1alpha1.ReasonReconciled))
			Expect(o.Status.DryRun.Result).To(Equal(&v1alpha1.RetentionResult{Total: 3, WouldDelete: 2, Artifacts: []string{"web:latest", "web:prod"}}))
		}
		s.untouched(ctx, o)
		Expect(fmt.Sprint(s.harbor.Objects("retentions"))).NotTo(ContainSubstring("0 0 0 1 1 *"))
		patch(ctx, o, `{"spec":{"dryRun":false}}`)
		s.ready(ctx, "RetentionPolicy", o)
		Expect(o.Status.DryRun).To(BeNil())
		Expect(fmt.Sprint(s.harbor.Objects("retentions"))).To(ContainSubstring("0 0 0 1 1 *"))
	})
})
