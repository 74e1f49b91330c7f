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
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func (s *stage) withGrace(grace time.Duration) {
	s.settings.RenameGrace = grace
	s.restart()
}

// successor is the sample robot under another name.
func (s *stage) successor(fields string) *v1alpha1.Robot {
	o := s.robot("renamed")
	withSpec(o, `"name":"puller"`+fields)
	return o
}

// connectAgain adds a connection with the credentials of the stage.
func (s *stage) connectAgain(ctx context.Context, name, address string) *v1alpha1.HarborConnection {
	GinkgoHelper()
	c := &v1alpha1.HarborConnection{ObjectMeta: s.at(name), Spec: v1alpha1.HarborConnectionSpec{BaseURL: address, Credentials: &v1alpha1.Credentials{
		Username: fakeharbor.Admin, PasswordSecretRef: v1alpha1.SecretReference{Name: "harbor"},
	}}}
	Expect(w.Live.Create(ctx, c)).To(Succeed())
	return c
}

var _ = Describe("On any Harbor, a Robot", func() {
	established := func(ctx context.Context, fields string) (*stage, lifecycle.Managed, string) {
		GinkgoHelper()
		s, it := begin(ctx, "Robot")
		s.establish(ctx, withSpec(it.object, fields))
		return s, it.object, s.tokenWorks(ctx)
	}

	It("carries its token to another Secret or key, and loses it only when the current Secret is deleted", func(ctx context.Context) {
		s, o, token := established(ctx, `"tokenNonce":"1"`)
		for _, ref := range [][2]string{{"other", "secret"}, {"other", "password"}, {"puller-secret", "secret"}} {
			patch(ctx, o, fmt.Sprintf(`{"spec":{"secretRef":{"name":%q,"key":%q}}}`, ref[0], ref[1]))
			s.untouched(ctx, o, o)
			Expect(string(s.secret(ctx, ref[0]).Data[ref[1]])).To(Equal(token))
		}
		Expect(s.drainEvents()).To(And(ContainSubstring(v1alpha1.EventTokenMoved), Not(ContainSubstring(token))))
		Expect(w.Live.Delete(ctx, s.secret(ctx, "puller-secret"))).To(Succeed())
		s.ready(ctx, "Robot", o)
		Expect(s.tokenWorks(ctx)).NotTo(Equal(token))
	})

	It("keeps its token through a rename, wherever the operator is killed", Label("slow"), func(ctx context.Context) {
		s, o, token := established(ctx, `"pullSecret":"pull"`)
		s.readsOnly(func() {
			for call := range int64(14) {
				next := s.successor(`,"pullSecret":"pull"`)
				next.Name = fmt.Sprint("renamed", call)
				Expect(w.Live.Create(ctx, next)).To(Succeed())
				Expect(w.Live.Delete(ctx, o)).To(Succeed())
				for _, each := range []lifecycle.Managed{o, next} {
					s.settings.Client = killed(call, call%2 == 1)
					s.restart()
					_, _ = s.pass(ctx, "Robot", each)
					s.settings.Client = operator
					s.restart()
					s.step(ctx, each)
				}
				s.ready(ctx, "Robot", next)
				Expect(string(s.secret(ctx, next.Name+"-secret").Data["secret"])).To(Equal(token))
				o = next
			}
		})
	})

	It("is deleted in Harbor once the grace period ends without a successor", func(ctx context.Context) {
		s, o, _ := established(ctx, "")
		s.withGrace(time.Minute)
		Expect(w.Live.Delete(ctx, o)).To(Succeed())
		s.readsOnly(func() { Expect(s.step(ctx, o)).To(Equal(v1alpha1.ReasonAwaitingSuccessor)) })
		s.later(2 * time.Minute)
		s.discard(ctx, o)
		Expect(s.harbor.Objects("robots")).To(BeEmpty())
	})

	It("is not handed from an Orphan to a resource that deletes and may not adopt", func(ctx context.Context) {
		s, o, token := established(ctx, `"deletionPolicy":"Orphan"`)
		next := s.successor("")
		s.attempt(ctx, next)
		s.discard(ctx, o)
		Expect(s.step(ctx, next)).To(Equal(v1alpha1.ReasonConflict))
		s.discard(ctx, next)
		Expect(s.tokenWorks(ctx)).To(Equal(token))
	})

	Describe("whose successor is deleted before it has taken the account", func() {
		stuck := func(ctx context.Context, fields string) (*stage, lifecycle.Managed, string) {
			GinkgoHelper()
			s, o, token := established(ctx, "")
			next := s.successor(fields)
			next.Spec.Permissions[0].ProjectRef.Namespace = "elsewhere"
			Expect(w.Live.Create(ctx, next)).To(Succeed())
			s.step(ctx, next)
			s.discard(ctx, o)
			Expect(s.drainEvents()).To(ContainSubstring(v1alpha1.EventHandedOver))
			return s, next, token
		}

		It("is deleted", func(ctx context.Context) {
			s, next, _ := stuck(ctx, "")
			s.discard(ctx, next)
			Expect(s.harbor.Objects("robots")).To(BeEmpty())
		})

		It("is reported if the successor is suspended", func(ctx context.Context) {
			s, next, _ := stuck(ctx, `,"suspend":true`)
			s.readsOnly(func() { s.discard(ctx, next) })
			Expect(s.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
		})

		It("is handed on", func(ctx context.Context) {
			s, next, token := stuck(ctx, "")
			third := withSpec(s.robot("third"), `"name":"puller","secretRef":{"name":"puller-secret"}`)
			s.attempt(ctx, third)
			s.discard(ctx, next)
			s.ready(ctx, "Robot", third)
			Expect(s.tokenWorks(ctx)).To(Equal(token))
		})

		It("stays with a resource that has adopted it", func(ctx context.Context) {
			s, next, _ := stuck(ctx, "")
			s.establish(ctx, withSpec(s.robot("third"), `"name":"puller","creationPolicy":"Adopt"`))
			s.readsOnly(func() { s.discard(ctx, next) })
		})
	})

	It("gets the Secret of another account only when that one is deleted", func(ctx context.Context) {
		s, o, token := established(ctx, "")
		next := withSpec(s.robot("another"), `"secretRef":{"name":"puller-secret"}`)
		Expect(s.attempt(ctx, next)).To(Equal(v1alpha1.ReasonConflict))
		s.discard(ctx, o)
		s.ready(ctx, "Robot", next)
		Expect(s.tokenWorks(ctx)).NotTo(Equal(token))

		patch(ctx, next, `{"spec":{"deletionPolicy":"Orphan"}}`)
		third, token := withSpec(s.robot("third"), `"secretRef":{"name":"puller-secret"}`), s.tokenWorks(ctx)
		s.attempt(ctx, third)
		s.discard(ctx, next)
		Expect(s.step(ctx, third)).To(Equal(v1alpha1.ReasonConflict))
		Expect(s.tokenWorks(ctx)).To(Equal(token))
	})

	DescribeTable("that comes late takes over the Secrets of a deleted one", func(ctx context.Context, fields string) {
		s, o, token := established(ctx, `"pullSecret":"pull"`)
		s.discard(ctx, o)
		next := withSpec(s.robot("late"), `"secretRef":{"name":"puller-secret"},"pullSecret":"pull"`+fields)
		s.establish(ctx, next)
		patch(ctx, next, `{"spec":{"disable":false}}`)
		s.ready(ctx, "Robot", next)
		renewed := s.tokenWorks(ctx)
		Expect(renewed).NotTo(Equal(token))
		Expect(string(s.secret(ctx, "pull").Data[corev1.DockerConfigJsonKey])).To(ContainSubstring(renewed))
		s.untouched(ctx, next)
	},
		Entry("with the same account name", `,"name":"puller"`),
		Entry("with another account name", ""),
		Entry("with a disabled account", `,"disable":true`),
	)

	DescribeTable("takes over the Secrets of one whose account went with its Project", func(ctx context.Context, noticed bool) {
		s, o, token := established(ctx, `"pullSecret":"pull"`)
		project := s.project().object
		s.discard(ctx, project)
		if noticed {
			s.step(ctx, o)
		}
		s.discard(ctx, o)
		s.establish(ctx, s.project().object)
		s.establish(ctx, withSpec(s.robot("late"), `"secretRef":{"name":"puller-secret"},"pullSecret":"pull"`))
		renewed := s.tokenWorks(ctx)
		Expect(renewed).NotTo(Equal(token))
		Expect(string(s.secret(ctx, "pull").Data[corev1.DockerConfigJsonKey])).To(ContainSubstring(renewed))
	},
		Entry("when both are deleted together", false),
		Entry("when it was reconciled in between", true),
	)

	It("takes over a Secret that an earlier version left for its account name", func(ctx context.Context) {
		s, o, token := established(ctx, "")
		s.discard(ctx, o)
		patch(ctx, s.secret(ctx, "puller-secret"), `{"metadata":{"annotations":{"`+v1alpha1.AnnotationTokenRevoked+`":null}}}`)
		s.establish(ctx, s.successor(`,"secretRef":{"name":"puller-secret"}`))
		Expect(s.tokenWorks(ctx)).NotTo(Equal(token))
	})

	It("leaves the Secret of an orphaned account that is disabled, also after it was once revoked", func(ctx context.Context) {
		s, o, _ := established(ctx, "")
		s.discard(ctx, o)
		again := withSpec(s.robot("puller"), `"deletionPolicy":"Orphan","disable":true`)
		s.establish(ctx, again)
		kept := s.secret(ctx, "puller-secret").Data
		s.discard(ctx, again)
		Expect(s.attempt(ctx, withSpec(s.robot("another"), `"secretRef":{"name":"puller-secret"}`))).To(Equal(v1alpha1.ReasonConflict))
		Expect(s.secret(ctx, "puller-secret").Data).To(Equal(kept))
	})

	It("takes no Secret that a person wrote", func(ctx context.Context) {
		s, o, token := established(ctx, "")
		s.discard(ctx, o)
		patch(ctx, s.secret(ctx, "puller-secret"), `{"metadata":{"labels":null}}`)
		Expect(s.attempt(ctx, s.successor(`,"secretRef":{"name":"puller-secret"}`))).To(Equal(v1alpha1.ReasonConflict))
		Expect(string(s.secret(ctx, "puller-secret").Data["secret"])).To(Equal(token))
	})

	It("follows a new address and a new prefix with its Secrets", func(ctx context.Context) {
		s, o, token := established(ctx, `"pullSecret":"pull"`)
		queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		defer queue.ShutDown()
		s.settings.Wake = wake.NewTracker()
		Expect(s.settings.Wake.Source("Robot").Start(ctx, queue)).To(Succeed())
		s.restart()
		s.ready(ctx, "Robot", o)
		s.establish(ctx, &v1alpha1.Configuration{ObjectMeta: s.at("settings"), Spec: v1alpha1.ConfigurationSpec{
			SettingsSpec: settings(), Settings: map[string]v1alpha1.ConfigurationValue{"robot_name_prefix": value(`"bot-"`)},
		}})
		Expect(queue.Len()).To(Equal(1))
		if os.Getenv("HARBOR_URL") == "" {
			s.harbor.Change("robots", func(account fakeharbor.Object) { account["name"] = "bot-alpha+puller" })
		}

		address := strings.Replace(s.harbor.URL, "127.0.0.1", "localhost", 1)
		moved := s.connectAgain(ctx, "moved", address)
		for _, each := range []lifecycle.Managed{s.project().object, o} {
			patch(ctx, each, `{"metadata":{"annotations":{"`+v1alpha1.AnnotationRebind+`":"`+string(moved.UID)+`"}},"spec":{"harborConnectionRef":{"name":"moved"}}}`)
			s.untouched(ctx, each)
		}
		Expect(s.tokenWorks(ctx)).To(Equal(token))
		Expect(string(s.secret(ctx, "pull").Data[corev1.DockerConfigJsonKey])).To(
			ContainSubstring(`"` + strings.TrimPrefix(address, "http://") + `":{"username":"bot-alpha+puller"`))
	})
})

var _ = Describe("A deleted resource", func() {
	It("hands nothing to another namespace, or to a connection that may not have it", func(ctx context.Context) {
		s := open(ctx)
		tenant := w.Namespace(ctx, GinkgoTB())
		s.settings.Cached, s.settings.CrossNamespace = scoped{operator, []string{s.namespace, tenant}}, true
		s.restart()
		shared := s.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) {
			spec.AllowedNamespaces = []string{s.namespace, tenant}
		})
		project, robot, user := s.project().object, s.robot("puller"), s.user("bob")
		*project.GetPolicy().Harbor.HarborConnectionRef, robot.Spec.HarborConnectionRef = *shared, shared
		s.establish(ctx, project, robot, user)

		elsewhere, restricted := s.successor(`,"creationPolicy":"Adopt"`), s.user("bob-again")
		elsewhere.Namespace, elsewhere.Spec.HarborConnectionRef, elsewhere.Spec.Permissions[0].ProjectRef.Namespace = tenant, shared, s.namespace
		restricted.Spec.Name, restricted.Spec.HarborConnectionRef = "bob", shared
		Expect(s.attempt(ctx, elsewhere)).To(Equal(v1alpha1.ReasonOwnedByAnother))
		Expect(s.attempt(ctx, restricted)).To(Equal(v1alpha1.ReasonConnectionRefused))
		s.discard(ctx, robot, user)
		Expect(s.harbor.Objects("robots")).To(BeEmpty())
		Expect(s.harbor.Objects("users")).To(BeEmpty())
		Expect(s.step(ctx, elsewhere)).To(Equal(v1alpha1.ReasonNotFound))
		var secrets corev1.SecretList
		Expect(w.Live.List(ctx, &secrets, client.InNamespace(tenant))).To(Succeed())
		Expect(secrets.Items).To(BeEmpty())
	})

	DescribeTable("deletes an object that the new resource does not mean", func(ctx context.Context, kind, fields string) {
		s, it := begin(ctx, kind)
		s.establish(ctx, it.object, s.samples()["Project"].object)
		s.connectAgain(ctx, "other", fakeharbor.Start(GinkgoTB()).URL)
		next := withSpec(s.samples()[kind].object, `"name":"`+it.object.GetName()+`",`+fields)
		next.SetName("next")
		Expect(w.Live.Create(ctx, next)).To(Succeed())
		deletesItsObject(ctx, s, it)
	},
		Entry("in another project", "Label", `"projectRef":{"name":"beta"}`),
		Entry("in another Harbor", "User", `"harborConnectionRef":{"name":"other"}`),
		Entry("of another type", "Registry", `"type":"harbor"`),
	)

	It("hands over a project that Harbor refuses to delete", func(ctx context.Context) {
		s, it := begin(ctx, "Project")
		s.establish(ctx, it.object)
		s.harbor.Change("projects", func(o fakeharbor.Object) { o["repo_count"] = 1.0 })
		Expect(w.Live.Delete(ctx, it.object)).To(Succeed())
		Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonDeletionBlocked))
		next := withSpec(s.samples()["Project"].object, `"name":"beta"`)
		next.SetName("next")
		Expect(s.attempt(ctx, next)).To(Equal(v1alpha1.ReasonOwnedByAnother))
		s.discard(ctx, it.object)
		s.untouched(ctx, next)
	})

	It("that is a connection passes its resources to one with the same address", func(ctx context.Context) {
		s, it := begin(ctx, "Project")
		s.establish(ctx, it.object)
		s.connectAgain(ctx, "renamed", s.harbor.URL)
		patch(ctx, it.object, `{"spec":{"harborConnectionRef":{"name":"renamed"}}}`)
		Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonHarborConnectionChanged))
		old := &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}
		patch(ctx, old, `{"metadata":{"finalizers":["`+v1alpha1.Finalizer+`"]}}`)
		Expect(w.Live.Delete(ctx, old)).To(Succeed())
		s.untouched(ctx, it.object)
	})
})

var _ = Describe("A project with the fields of a failed request", Label("guard"), func() {
	DescribeTable("is a stranger's", func(ctx context.Context, sort string, change func(fakeharbor.Object)) {
		s, it := begin(ctx, "Project")
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Status: http.StatusGatewayTimeout, Times: 1})
		s.attempt(ctx, it.object)
		createByHand(ctx, s, "Project", false)
		s.harbor.Change(sort, change)
		s.readsOnly(func() {
			Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonConflict))
			s.discard(ctx, it.object)
		})
	},
		Entry("with another creator", "projects", func(o fakeharbor.Object) { o["owner_id"] = 7.0 }),
		Entry("with a further setting", "projects", func(o fakeharbor.Object) { o["metadata"].(fakeharbor.Object)["prevent_vul"] = "true" }),
		Entry("that is a proxy cache", "projects", func(o fakeharbor.Object) { o["registry_id"] = 3.0 }),
		Entry("with another quota", "quotas", func(o fakeharbor.Object) { o["hard"] = fakeharbor.Object{"storage": 5.0} }),
	)
})

var _ = Describe("Of references,", func() {
	It("a misspelled reference gets a suggestion", func(ctx context.Context) {
		s, it := begin(ctx, "Label")
		s.attempt(ctx, withSpec(it.object, `"projectRef":{"name":"alpah"}`))
		Expect(conditionOf(it.object, "Ready").Message).To(HaveSuffix(`did you mean "alpha"?`))
	})

	It("a replication with two registries needs one that is this Harbor", func(ctx context.Context) {
		s, it := begin(ctx, "ReplicationPolicy")
		self := withSpec(s.registry().object, `"url":"`+s.harbor.URL+`"`)
		self.SetName("self")
		both := withSpec(it.object, `"destinationRegistryRef":{"name":"upstream"},"filters":[{"decoration":"matches"}]`)
		Expect(s.attempt(ctx, both)).To(Equal(v1alpha1.ReasonInvalidSpec))
		patch(ctx, both, `{"spec":{"destinationRegistryRef":null}}`)
		s.ready(ctx, "ReplicationPolicy", both)

		s.establish(ctx, self)
		push := withSpec(s.samples()["ReplicationPolicy"].object, `"sourceRegistryRef":{"name":"self"},"destinationRegistryRef":{"name":"upstream"}`)
		push.SetName("push")
		s.establish(ctx, push)
		patch(ctx, push, `{"spec":{"sourceRegistryRef":null}}`)
		s.untouched(ctx, push)
	})
})
