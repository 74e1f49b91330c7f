package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("Every kind", func() {
	for _, name := range names() {
		if (&stage{}).samples()[name].keeps {
			continue
		}
		It(name+" leaves alone what was created after its own request failed", func(ctx context.Context) {
			s, it := begin(ctx, name)
			s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Status: http.StatusBadGateway, Proxy: true, Times: 1})
			Expect(s.attempt(ctx, it.object)).To(Equal(v1alpha1.ReasonHarborUnavailable))

			// Tag rules with other selectors do not collide, so only the time can differ.
			canDiffer := name != "ImmutableTagRule"
			if !canDiffer {
				requested := it.object.GetHarborStatus().Ownership.CreationRequested.Add(-time.Hour)
				patchStatus(ctx, it.object, `"ownership":{"creationRequested":`+asJSON(requested)+`}`)
			}

			team, theirs := createByHand(ctx, s, name, canDiffer)
			s.readsOnly(func() {
				Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonConflict))
				s.discard(ctx, it.object)
			})
			team.untouched(ctx, theirs)
		})

		It(name+" finds its object when Harbor starts empty and is restored later", func(ctx context.Context) {
			s := open(ctx)
			it, empty := s.samples()[name], s.backUpHarbor(ctx)
			s.establish(ctx, it.all()...)
			id, restore := it.object.GetRemoteID(), s.backUpHarbor(ctx)
			for _, load := range []func(){empty, restore} {
				load()
				for _, o := range it.all() {
					s.ready(ctx, kindNameOf(o), o)
				}
			}
			Expect(it.object.GetRemoteID()).To(Equal(id))
			if name == "Robot" {
				s.tokenWorks(ctx)
			}
			By("not taking the page of a proxy for a deletion")
			Expect(w.Live.Delete(ctx, it.object)).To(Succeed())
			for _, page := range []string{"<html>Sign in</html>", ""} {
				s.harbor.Fail(fakeharbor.Fault{Method: http.MethodDelete, Status: http.StatusOK, Proxy: true, Body: page, Times: 1})
				Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonDeletionBlocked))
			}
			deletesItsObject(ctx, s, it)
		})
	}
})

// createByHand lets another team create the object of a sample, as it is or with a difference.
func createByHand(ctx context.Context, s *stage, kind string, different bool) (*stage, lifecycle.Managed) {
	GinkgoHelper()
	team := s.otherTeam(ctx)
	theirs := team.samples()[kind]
	for _, n := range theirs.needs {
		team.establish(ctx, withSpec(n.object, adopting))
	}
	if different {
		theirs.change(theirs.object)
	}
	team.establish(ctx, theirs.object)
	return team, theirs.object
}

var _ = Describe("Ownership", Label("guard"), func() {
	DescribeTable("does not follow from an equal object alone", func(ctx context.Context, kind string, status int, later time.Duration) {
		s, it := begin(ctx, kind)
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Status: status, Times: 1})
		s.attempt(ctx, it.object)
		s.harbor.Advance(later)
		team, theirs := createByHand(ctx, s, kind, false)
		s.readsOnly(func() { s.discard(ctx, it.object) })
		team.untouched(ctx, theirs)
	},
		Entry("after Harbor answered the request", "Project", http.StatusInternalServerError, time.Duration(0)),
		Entry("that is younger than the request", "Project", http.StatusGatewayTimeout, 2*time.Minute),
		Entry("without a creation time that is seen late", "Member", http.StatusGatewayTimeout, time.Hour),
	)

	It("is proved by Harbor's clock, however long the operator was down", func(ctx context.Context) {
		s, it := begin(ctx, "WebhookPolicy")
		s.harbor.Advance(time.Hour)
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true, Times: 1})
		s.attempt(ctx, it.object)
		s.harbor.Advance(time.Hour)
		deletesItsObject(ctx, s, it)
	})

	It("ends with a resource that is deleted together with the password", func(ctx context.Context) {
		s, it := begin(ctx, "Robot")
		s.establish(ctx, it.object)
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: s.at("harbor")})).To(Succeed())
		deletesItsObject(ctx, s, it)

		By("reporting what stays after a restart, once the connection is deleted too")
		project, harbor := it.needs[0].object, &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}
		patch(ctx, harbor, `{"metadata":{"finalizers":["`+v1alpha1.Finalizer+`"]}}`)
		Expect(w.Live.Delete(ctx, harbor)).To(Succeed())
		Expect(w.Live.Delete(ctx, project)).To(Succeed())
		s.settings.Connections = &connection.Resolver{Cached: operator, Secrets: operator}
		s.restart()
		Expect(s.step(ctx, project)).To(Equal(v1alpha1.ReasonDeletionBlocked))
		s.later(6 * time.Minute)
		s.discard(ctx, project)
		Expect(s.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
	})
})

var _ = Describe("On any Harbor", func() {
	DescribeTable("a renamed object gets its name back", func(ctx context.Context, kind string) {
		s, it := begin(ctx, kind)
		s.establish(ctx, it.object)
		rename := func() { s.harbor.Change(it.sort, func(o fakeharbor.Object) { o["name"] = "renamed" }) }
		rename()
		s.ready(ctx, kind, it.object)
		Expect(s.harbor.Objects(it.sort)).To(ConsistOf(HaveKeyWithValue("name", it.object.GetName())))
		rename()
		vanish(ctx, it.object)
		it = s.samples()[kind]
		s.establish(ctx, it.object)
		Expect(s.harbor.Objects(it.sort)).To(ConsistOf(HaveKeyWithValue("name", it.object.GetName())))
		rename()
		deletesItsObject(ctx, s, it)
	}, Entry(nil, "Label"), Entry(nil, "Registry"), Entry(nil, "ReplicationPolicy"), Entry(nil, "WebhookPolicy"), Entry(nil, "ScannerRegistration"))

	Describe("a webhook policy without a creation time", func() {
		// erase updates a policy as a client does that does not send the creation time back.
		erase := func(s *stage, name string) {
			s.harbor.Change("webhooks", func(o fakeharbor.Object) { o["name"], o["creation_time"] = name, "0001-01-01T00:00:00.000Z" })
		}

		It("gets its name back", func(ctx context.Context) {
			s, it := begin(ctx, "WebhookPolicy")
			s.establish(ctx, it.object)
			for range 2 { // The second time, no creation time is on record either.
				erase(s, "renamed")
				s.ready(ctx, "WebhookPolicy", it.object)
				Expect(s.harbor.Objects(it.sort)).To(ConsistOf(HaveKeyWithValue("name", "chat")))
			}
			erase(s, "renamed")
			deletesItsObject(ctx, s, it)
		})

		It("is not ours by its id alone", func(ctx context.Context) {
			s, it := begin(ctx, "WebhookPolicy")
			restore := s.backUpHarbor(ctx)
			s.establish(ctx, it.object)
			restore()
			team := s.otherTeam(ctx)
			theirs := withSpec(team.samples()["WebhookPolicy"].object, `"name":"theirs","targets":[{"address":"https://theirs.example.com"}]`)
			team.establish(ctx, withSpec(team.project().object, adopting), theirs)
			Expect(theirs.GetRemoteID()).To(Equal(it.object.GetRemoteID()))
			erase(s, "theirs")
			s.ready(ctx, "WebhookPolicy", it.object)
			deletesItsObject(ctx, s, it)
			team.untouched(ctx, theirs)
		})
	})

	It("a removed field goes back to its default, unless it was removed before that was recorded", func(ctx context.Context) {
		const set, removed = `"replicateDeletion":true,"override":true,"speed":100`, `{"spec":{"replicateDeletion":null,"override":null,"speed":null}}`
		s, it := begin(ctx, "ReplicationPolicy")
		o := withSpec(it.object, set)
		s.establish(ctx, o)
		patch(ctx, o, removed)
		s.ready(ctx, "ReplicationPolicy", o)
		live := s.harbor.Objects(it.sort)[0]
		Expect([]any{live["deletion"], live["override"], live["speed"]}).To(HaveEach(BeZero()))
		Expect(conditionOf(o, v1alpha1.ConditionUnmanagedFields)).To(BeZero())

		patch(ctx, o, `{"spec":{`+set+`}}`)
		s.ready(ctx, "ReplicationPolicy", o)
		patch(ctx, o, removed)
		patchStatus(ctx, o, `"ownership":{"managed":null}`)
		s.untouched(ctx, o, o)
		Expect(conditionOf(o, v1alpha1.ConditionUnmanagedFields).Message).To(ContainSubstring("replicateDeletion, override, speed;"))
	})

	It("a robot takes its token from an existing Secret", func(ctx context.Context) {
		s, it := begin(ctx, "Robot")
		given := &corev1.Secret{ObjectMeta: s.at("given"), StringData: map[string]string{"secret": "Given-token-1"}}
		Expect(w.Live.Create(ctx, given)).To(Succeed())
		s.establish(ctx, withSpec(it.object, `"tokenFrom":{"name":"given"}`))
		Expect(s.tokenWorks(ctx)).To(Equal("Given-token-1"))
		s.untouched(ctx, it.object)
		patch(ctx, given, `{"stringData":{"secret":"weak"}}`)
		Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonInvalidSpec))
		Expect(s.tokenWorks(ctx)).To(Equal("Given-token-1"))
		patch(ctx, given, `{"stringData":{"secret":"Given-token-2"}}`)
		s.ready(ctx, "Robot", it.object)
		Expect(s.tokenWorks(ctx)).To(Equal("Given-token-2"))
		Expect(s.drainEvents()).NotTo(ContainSubstring("Given-token"))
	})
})
