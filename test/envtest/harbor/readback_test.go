package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// defaultProxySettings are settings that Harbor 2.12 does not know, each with the value that it has when absent.
const defaultProxySettings = `{"max_upstream_conn":"-1","proxy_cache_local_on_not_found":"false",
	"proxy_referrer_api":"false"}`

// simulating opens a stage whose Harbor is always the simulator.
func simulating(ctx context.Context, version fakeharbor.Version) *stage {
	GinkgoHelper()

	harbor := fakeharbor.Start(GinkgoTB())
	harbor.SetVersion(version)

	return openFor(ctx, GinkgoTB(), harbor)
}

// notStored expects a reconcile to report dropped fields, and returns the message.
func (s *stage) notStored(ctx context.Context, o lifecycle.Managed) string {
	GinkgoHelper()
	s.step(ctx, o)

	return says(o, metav1.ConditionFalse, v1alpha1.ReasonFieldsNotStored)
}

// filteredCache creates a proxy cache with one setting of Harbor 2.14.1, and one that no release has.
func (s *stage) filteredCache(ctx context.Context) lifecycle.Managed {
	GinkgoHelper()
	s.establish(ctx, s.registry().object)

	project := withSpec(s.project().object, `"registryRef":{"name":"upstream"},"driftDetectionInterval":"30s",
		"metadata":{"auto_scan":"true","max_upstream_conn":"5","proxy_cache_filter_pattern":"library/**"}`)
	Expect(w.Live.Create(ctx, project)).To(Succeed())

	return project
}

var _ = Describe("Reading back: Ready means that Harbor stored the spec", func() {
	// A trial edits a spec while Harbor drops the field of the request that carries the edit.
	type trial struct{ kind, edit, dropped, named string }

	trials := []trial{
		{"Project", `"public":true`, "metadata.public", "public"},
		{"Project", `"metadata":{"prevent_vul":"true"}`, "metadata.prevent_vul", "metadata.prevent_vul"},
		{"Project", `"cve_allowlist":{"items":[{"cve_id":"CVE-2024-3094"}]}`, "cve_allowlist", "cve_allowlist"},
		{"Label", `"description":"new"`, "description", "description"},
		{"Robot", `"disable":true`, "disable", "disable"},
		{"Registry", `"insecure":true`, "insecure", "insecure"},
		{"ReplicationPolicy", `"copyByChunk":true`, "copy_by_chunk", "copyByChunk"},
		{"ScannerRegistration", `"description":"new"`, "description", "description"},
		{"User", `"comment":"new"`, "comment", "comment"},
		{"WebhookPolicy", `"description":"new"`, "description", "description"},
		{"ImmutableTagRule", `"disabled":true`, "disabled", "disabled"},
		{"GCSchedule", `"parameters":{"delete_untagged":true}`, "parameters.delete_untagged", "parameters.delete_untagged"},
	}

	for _, t := range spec.Sample(trials, 4) {
		It("names "+t.named+" of a "+t.kind, func(ctx context.Context) {
			s := simulating(ctx, fakeharbor.Release215)
			it := s.samples()[t.kind]
			s.establish(ctx, it.all()...)

			s.harbor.Drop(t.dropped)
			patch(ctx, it.object, `{"spec":{`+t.edit+`}}`)
			Expect(s.notStored(ctx, it.object)).To(ContainSubstring("did not store spec." + t.named + ";"))
			s.readsOnly(func() { s.notStored(ctx, it.object) })

			s.harbor.Drop()
			s.harbor.SetVersion(fakeharbor.Development)
			s.ready(ctx, t.kind, it.object)
			Expect(s.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventDriftCorrected))
		})
	}

	It("follows a proxy cache through two upgrades of Harbor", func(ctx context.Context) {
		s := simulating(ctx, fakeharbor.Release212)
		project := s.filteredCache(ctx)
		Expect(s.notStored(ctx, project)).To(MatchRegexp(`v2\.12\.4.*max_upstream_conn.*filter_pattern`))

		By("serving the resources that refer to it")
		s.establish(ctx, s.robot("puller"))
		s.tokenWorks(ctx)

		By("only reading in each interval")
		s.harbor.Requests()
		Expect(s.pass(ctx, "Project", project)).To(HaveField("RequeueAfter", 30*time.Second))
		Expect(s.harbor.Requests()).To(Equal([]string{"GET /projects/alpha", "GET /systeminfo"}))

		By("correcting the drift of other fields")
		s.harbor.Change("projects", s.samples()["Project"].drift)
		s.notStored(ctx, project)
		Expect(s.drainEvents()).To(HaveSuffix("differed from the spec; changed: metadata.auto_scan"))

		s.harbor.SetVersion(fakeharbor.Release215)
		Expect(s.notStored(ctx, project)).NotTo(ContainSubstring("max_upstream_conn"))

		s.restart()
		s.harbor.SetVersion(fakeharbor.Development)
		s.ready(ctx, "Project", project)
		Expect(s.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventDriftCorrected))
	})

	It("names only the dropped settings that would have an effect", func(ctx context.Context) {
		s := simulating(ctx, fakeharbor.Release212)
		project := s.filteredCache(ctx)
		patch(ctx, project, `{"spec":{"metadata":`+defaultProxySettings+`}}`)
		Expect(s.notStored(ctx, project)).To(ContainSubstring("store spec.metadata.proxy_cache_filter_pattern;"))

		patch(ctx, project, `{"spec":{"metadata":{"proxy_referrer_api":"true"}}}`)
		Expect(s.notStored(ctx, project)).To(ContainSubstring("proxy_referrer_api"))

		By("still writing a default over another value")
		s.harbor.SetVersion(fakeharbor.Development)
		s.ready(ctx, "Project", project)
		patch(ctx, project, `{"spec":{"metadata":`+defaultProxySettings+`}}`)
		s.ready(ctx, "Project", project)
		Expect(s.harbor.Objects("projects")[0]["metadata"]).To(HaveKeyWithValue("proxy_referrer_api", "false"))
	})

	It("writes again after growing pauses if Harbor's version is unknown", func(ctx context.Context) {
		s := simulating(ctx, fakeharbor.Release212)
		now := time.Now()
		s.settings.Now = func() time.Time { return now }
		s.restart()
		s.harbor.Fail(fakeharbor.Fault{Path: "/systeminfo", Status: http.StatusForbidden})

		project := s.filteredCache(ctx)
		Expect(s.notStored(ctx, project)).To(HavePrefix("Harbor accepted"))

		now = now.Add(time.Hour)
		s.notStored(ctx, project)

		s.harbor.SetVersion(fakeharbor.Development)
		now = now.Add(time.Hour)
		s.readsOnly(func() { s.notStored(ctx, project) })

		now = now.Add(time.Hour)
		s.ready(ctx, "Project", project)
	})

	DescribeTable("is Ready once the fields are removed", func(ctx context.Context, version fakeharbor.Version) {
		s := simulating(ctx, version)
		project := s.filteredCache(ctx)
		s.step(ctx, project)

		patch(ctx, project, `{"spec":{"metadata":null}}`)
		s.ready(ctx, "Project", project)
		s.untouched(ctx, project)
	},
		Entry("where Harbor dropped them", fakeharbor.Release212),
		Entry("where Harbor stored them", fakeharbor.Development),
	)

	It("saves the token of a new robot that lacks a field", func(ctx context.Context) {
		s := simulating(ctx, fakeharbor.Release215)
		s.establish(ctx, s.project().object)
		s.harbor.Drop("description")

		robot := withSpec(s.robot("puller"), `"description":"pulls"`)
		Expect(s.attempt(ctx, robot)).To(Equal(v1alpha1.ReasonFieldsNotStored))
		token := s.tokenWorks(ctx)

		s.restart()
		s.notStored(ctx, robot)
		Expect(s.tokenWorks(ctx)).To(Equal(token))
	})

	It("is quiet about hidden fields, and settings whose old value Harbor still shows", func(ctx context.Context) {
		s := simulating(ctx, fakeharbor.Release212)
		gc := withSpec(s.samples()["GCSchedule"].object, `"parameters":{"dry_run":true}`)
		s.establish(ctx, gc)
		s.untouched(ctx, gc)

		s.harbor.Drop("read_only")
		s.establish(ctx, s.samples()["Configuration"].object)
	})
})

var _ = Describe("Reading back: Harbor 2.12", func() {
	const privateCA = `"caCertificateRef":{"name":"harbor","key":"access_secret"}`

	var s *stage

	BeforeEach(func(ctx context.Context) { s = simulating(ctx, fakeharbor.Release212) })

	DescribeTable("drops a field that arrives with 2.15", func(ctx context.Context, kindName, fields, named string) {
		it := s.samples()[kindName]
		s.establish(ctx, it.all()...)

		patch(ctx, it.object, `{"spec":{`+fields+`}}`)
		Expect(s.notStored(ctx, it.object)).To(ContainSubstring(named))
		s.readsOnly(func() { s.notStored(ctx, it.object) })

		s.harbor.SetVersion(fakeharbor.Release215)
		s.ready(ctx, kindName, it.object)
		s.untouched(ctx, it.object)
	},
		Entry("of a registry", "Registry", privateCA, "spec.caCertificate"),
		Entry("of garbage collection", "GCSchedule", `"parameters":{"delete_tag":true}`, "spec.parameters.delete_tag"),
		Entry("of a replication", "ReplicationPolicy", `"singleActiveReplication":true`, "spec.singleActiveReplication"),
	)

	DescribeTable("keeps its purge schedule until the upgrade", func(ctx context.Context, stored fakeharbor.Object) {
		stored["audit_retention_hour"] = 168
		stored["include_operations"] = "create,delete,pull"
		Expect(s.asAdmin().Put(ctx, "/system/purgeaudit/schedule", fakeharbor.Object{
			"schedule": fakeharbor.Object{"type": "Daily", "cron": "0 0 0 * * *"}, "parameters": stored,
		})).To(Succeed())
		before := s.harbor.Objects("purgeaudit")

		purge := withSpec(s.samples()["PurgeAuditSchedule"].object, adopting)
		Expect(s.attempt(ctx, purge)).To(Equal(v1alpha1.ReasonInvalidSpec))
		Expect(conditionOf(purge, "Ready").Message).To(MatchRegexp(`v2\.12\.4.*needs Harbor 2\.13`))
		Expect(s.harbor.Objects("purgeaudit")).To(Equal(before))

		s.harbor.SetVersion(fakeharbor.Release215)
		s.ready(ctx, "PurgeAuditSchedule", purge)
		Expect(s.harbor.Objects("purgeaudit")[0]["parameters"]).To(HaveKeyWithValue("include_event_types", "pull_artifact"))
		s.untouched(ctx, purge)
	},
		Entry("as a person set it", fakeharbor.Object{}),
		Entry("with event types that it shows but ignores", fakeharbor.Object{"include_event_types": "pull_artifact"}),
	)

	It("is named when a registry needs its private CA", func(ctx context.Context) {
		registry := withSpec(s.registry().object, privateCA+`,"url":"https://`+fakeharbor.PrivateCA+`.example.com"`)
		s.attempt(ctx, registry)
		Expect(conditionOf(registry, "Ready").Message).To(MatchRegexp(`v2\.12\.4.*before 2\.15`))

		s.harbor.SetVersion(fakeharbor.Release215)
		s.ready(ctx, "Registry", registry)
	})

	It("is named when a robot may not create a robot", func(ctx context.Context) {
		connection := &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}
		patch(ctx, connection, `{"spec":{"credentials":{"username":"`+fakeharbor.Robot+`"}}}`)
		s.establish(ctx, s.project().object)

		robot := s.robot("puller")
		Expect(s.attempt(ctx, robot)).To(Equal(v1alpha1.ReasonForbidden))
		Expect(conditionOf(robot, "Ready").Message).To(MatchRegexp(`v2\.12\.4.*needs Harbor 2\.14\.1`))

		s.harbor.SetVersion(fakeharbor.Release215)
		s.ready(ctx, "Robot", robot)
	})
})
