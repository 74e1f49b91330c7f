package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("The lifecycle", func() {
	var s *stage
	BeforeEach(func(ctx context.Context) { s = open(ctx) })
	through := func(ref *v1alpha1.HarborConnectionReference, namespace string, o lifecycle.Managed) lifecycle.Managed {
		*o.GetPolicy().Harbor.HarborConnectionRef = *ref
		o.SetNamespace(namespace)
		return o
	}

	It("gives a project back to its own namespace only, whatever another one has in its Secrets", Label("guard"), func(ctx context.Context) {
		ref := s.share(ctx, func(*v1alpha1.ClusterHarborConnectionSpec) {})
		owner, other := w.Namespace(ctx, GinkgoTB()), w.Namespace(ctx, GinkgoTB())
		project := through(ref, owner, s.project().object)
		s.establish(ctx, project)
		vanish(ctx, project)
		for _, namespace := range []string{owner, other} {
			copied := ownership.Store{Client: w.Live, SecretNamespace: other, Harbor: connection.Normal(s.harbor.URL), Kind: "Project", Namespace: namespace}
			Expect(copied.Save(ctx, "alpha", ownership.Record{Ownership: *project.GetHarborStatus().Ownership, ID: project.GetRemoteID()})).To(Succeed())
		}
		Expect(s.attempt(ctx, through(ref, other, s.project().object))).To(Equal(v1alpha1.ReasonConflict))
		s.readsOnly(func() { s.establish(ctx, through(ref, owner, s.project().object)) })
	})

	DescribeTable("lets no refused tenant block the administrator", func(ctx context.Context, kind string) {
		platform := w.Namespace(ctx, GinkgoTB())
		ref := s.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) { spec.AdministrativeNamespaces = []string{platform} })
		Expect(s.attempt(ctx, through(ref, s.namespace, s.samples()[kind].object))).To(Equal(v1alpha1.ReasonConnectionRefused))
		s.establish(ctx, through(ref, platform, s.samples()[kind].object))
	}, Entry(nil, "Configuration"), Entry(nil, "GCSchedule"))

	It("marks a new generation as reconciling before it asks Harbor", func(ctx context.Context) {
		o := s.project().object
		s.establish(ctx, o)
		patch(ctx, o, `{"spec":{"public":true}}`)
		seen := make(chan string, 10)
		s.harbor.Inspect = func(*http.Request) {
			stored := s.project().object
			reload(ctx, stored)
			seen <- conditionOf(stored, "Ready").Reason
		}
		s.ready(ctx, "Project", o)
		Expect(seen).To(Receive(Equal(v1alpha1.ReasonReconciling)))
	})

	It("lets a namespace go whose project still has images, and reports it", func(ctx context.Context) {
		o := s.project().object
		s.establish(ctx, o)
		s.harbor.Change("projects", func(o fakeharbor.Object) { o["repo_count"] = 1.0 })
		s.terminate(ctx)
		Expect(w.Live.Delete(ctx, o)).To(Succeed())
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonDeletionBlocked))
		s.later(3 * time.Minute)
		s.discard(ctx, o)
		Expect(s.drainEvents()).To(MatchRegexp("LeftInHarbor .* contains repositories"))
	})

	DescribeTable("finishes through a robot account after the project is gone", func(ctx context.Context, kind string) {
		patch(ctx, &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}, `{"spec":{"credentials":{"username":"`+fakeharbor.Robot+`"}}}`)
		resources := s.samples()[kind].all()
		s.establish(ctx, resources...)
		s.discard(ctx, resources...)
	}, Entry(nil, "Member"), Entry(nil, "Label"), Entry(nil, "Robot"), Entry(nil, "ImmutableTagRule"), Entry(nil, "WebhookPolicy"), Entry(nil, "RetentionPolicy"))

	It("replaces a token once where Harbor refuses every token", func(ctx context.Context) {
		o := s.robot("puller")
		s.establish(ctx, s.project().object, o)
		s.harbor.Fail(fakeharbor.Fault{Path: "/permissions", Status: http.StatusUnauthorized})
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonTokenRefused))
		s.readsOnly(func() { Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonTokenRefused)) })
		s.harbor.Heal()
		s.untouched(ctx, o)
	})

	It("reports no result for a dry run that failed", func(ctx context.Context) {
		s.establish(ctx, s.project().object)
		o := withSpec(s.samples()["RetentionPolicy"].object, `"dryRun":true`).(*v1alpha1.RetentionPolicy)
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonDryRunRunning))
		Expect(s.harbor.Objects("executions")).To(ConsistOf(HaveKeyWithValue("dry_run", true)))
		s.harbor.Change("executions", func(o fakeharbor.Object) { o["status"] = "Error" })
		Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonDryRunFailed))
		Expect(o.Status.DryRun.Result).To(BeNil())
	})
})
