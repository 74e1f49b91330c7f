package harbor_test

import (
	"context"
	"net/http"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

var _ = Describe("Every kind", func() {
	type story struct {
		text string
		run  func(context.Context, *stage, sample)
	}
	stories := []story{
		{"leaves alone what got its ids after Harbor was restored", idsReused},
		{"leaves alone what got its ids and names after Harbor was restored", idsAndNamesReused},
		{"reports a conflict with what it did not create, and adopts it without changing it", adoptsUnchanged},
		{"finds its object again after the cluster was restored", clusterRestored},
		{"keeps an object whose status has no ownership or project id", statusMigrated},
		{"does not take the answer of an ingress for absence", ingressAnswers},
		{"is woken by each Secret that it reads", secretsFollowed},
		{"cleans up when its namespace loses the Secrets first", namespaceDeleted},
		{"reports what it cannot clean up, and lets the namespace go", namespaceDeletedAfterRestart},
		{"asks nothing of Harbor while it is suspended", suspended},
	}
	type trial struct {
		story

		kind string
	}
	trials := make([]trial, 0, len(names())*len(stories))
	for _, name := range names() {
		for _, story := range stories {
			trials = append(trials, trial{story, name})
		}
	}
	// Three shares no factor with the number of stories, so each sample has every story and every kind.
	for _, t := range spec.Sample(trials, 3) {
		It(t.kind+" "+t.text, func(ctx context.Context) {
			s := open(ctx)
			s.skipUnsupportedKind(t.kind)
			t.run(ctx, s, s.samples()[t.kind])
		})
	}
})

// elaborate sets the optional fields and credentials that the sample of a kind leaves out.
func elaborate(o lifecycle.Managed) {
	const secret = `{"name":"harbor","key":"access_secret"}`
	withSpec(o, `"description":"theirs"`)
	withSpec(o, map[string]string{
		"Project":          `"metadata":{"severity":"high"},"cve_allowlist":{"items":[{"cve_id":"CVE-2024-1"}]}`,
		"User":             `"realname":"Robert","sysadmin":true`,
		"Robot":            `"duration":90`,
		"ImmutableTagRule": `"disabled":true`,
		"WebhookPolicy":    `"enabled":false,"targets":[{"skipCertVerify":true,"payloadFormat":"CloudEvents"},{"authHeader":"theirs"}]`,
		"RetentionPolicy":  `"trigger":{"settings":{"cron":"0 0 0 1 1 *"}}`,
		"Registry":         `"credential":{"type":"basic","accessKeySecretRef":` + secret + `,"accessSecretSecretRef":` + secret + `}`,
		"ReplicationPolicy": `"enabled":false,"destNamespace":"mirror","destNamespaceReplaceCount":1,"override":true,` +
			`"trigger":{"type":"scheduled","settings":{"cron":"0 0 0 1 1 *"}}`,
		"ScannerRegistration": `"auth":"Bearer","accessCredentialSecretRef":` + secret + `,"useInternalAddr":true`,
		"GCSchedule":          `"parameters":{"delete_untagged":true,"workers":3}`,
		"PurgeAuditSchedule":  `"parameters":{"dryRun":true}`,
	}[kindNameOf(o)])
}

// restoreAndReuse establishes a sample, restores Harbor to before that, and lets another team create objects that get the same ids.
func restoreAndReuse(ctx context.Context, s *stage, it sample, fields string) (*stage, []lifecycle.Managed) {
	restore := s.backUpHarbor(ctx)
	s.establish(ctx, it.all()...)
	restore()
	team := s.otherTeam(ctx)
	if it.object.GetRemoteID() == "0" {
		return team, nil // Harbor has one such object, so there is no id to reuse.
	}
	theirs := team.samples()[kindNameOf(it.object)]
	theirs.change(theirs.object)
	for i, o := range theirs.all() {
		if team.establish(ctx, withSpec(o, fields)); kindNameOf(o) != "ScannerRegistration" {
			Expect(o.GetRemoteID()).To(Equal(it.all()[i].GetRemoteID()))
		}
	}
	return team, theirs.all()
}

func idsReused(ctx context.Context, s *stage, it sample) {
	team, theirs := restoreAndReuse(ctx, s, it, `"name":"team_b","groupName":"team_b","email":"b@example.com","url":"`+outside+`/b"`)
	if len(it.needs) > 0 && theirs != nil {
		s.readsOnly(func() { Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonDependencyNotReady)) })
	}
	for _, o := range it.all() {
		s.ready(ctx, kindNameOf(o), o)
	}
	s.discard(ctx, it.object)
	team.untouched(ctx, theirs...)
}

func idsAndNamesReused(ctx context.Context, s *stage, it sample) {
	team, theirs := restoreAndReuse(ctx, s, it, "")
	s.readsOnly(func() {
		if len(it.needs) > 0 && theirs != nil {
			Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonDependencyNotReady))
			Expect(s.step(ctx, it.needs[0].object)).To(Equal(v1alpha1.ReasonConflict))
		}
		s.discard(ctx, it.all()...)
	})
	team.untouched(ctx, theirs...)
}

func adoptsUnchanged(ctx context.Context, s *stage, it sample) {
	name, team := kindNameOf(it.object), s.otherTeam(ctx)
	theirs := team.samples()[name]
	elaborate(theirs.object)
	team.establish(ctx, theirs.all()...)
	withSpec(it.object, `"filters":null,"color":""`)
	s.readsOnly(func() {
		for _, n := range it.needs {
			s.establish(ctx, withSpec(n.object, adopting))
		}
		s.drainEvents()
		if reason := s.attempt(ctx, it.object); name != "UserGroupClaim" { // A claim never changes a group.
			Expect(reason).To(Equal(v1alpha1.ReasonConflict))
			patch(ctx, it.object, `{"spec":{`+adopting+`}}`)
		}
		s.ready(ctx, name, it.object)
	})
	Expect(strings.Contains(s.drainEvents(), "deleting this resource will delete it")).To(Equal(!it.keeps))

	By("changing one field, and keeping the others")
	for _, o := range []lifecycle.Managed{it.object, theirs.object} {
		switch it.change(o); name {
		case "ReplicationPolicy", "WebhookPolicy":
			withSpec(o, `"description":"ours"`)
		case "ImmutableTagRule":
			withSpec(o, `"tagSelectors":[{"pattern":"r*"}]`)
		case "Configuration":
			withSpec(o, adopting)
		}
		Expect(w.Live.Update(ctx, o)).To(Succeed())
	}
	s.ready(ctx, name, it.object)
	Expect(s.harbor.Requests()).NotTo(ContainElement(HaveSuffix("/password")))
	if name != "UserGroupClaim" {
		Expect(s.drainEvents()).To(MatchRegexp(`^Normal Updated .*; changed: [\w.]+$`))
	}
	team.untouched(ctx, theirs.all()...)
}

func clusterRestored(ctx context.Context, s *stage, it sample) {
	elaborate(it.object)
	s.establish(ctx, it.all()...)
	vanish(ctx, it.all()...)
	again := s.samples()[kindNameOf(it.object)]
	elaborate(again.object)
	s.readsOnly(func() { s.establish(ctx, again.all()...) })
	Expect(again.object.GetRemoteID()).To(Equal(it.object.GetRemoteID()))
	Expect(s.drainEvents()).To(ContainSubstring(v1alpha1.EventRecovered))
	s.untouched(ctx, again.object)
	deletesItsObject(ctx, s, again)
}

func deletesItsObject(ctx context.Context, s *stage, it sample) {
	GinkgoHelper()
	left := len(s.harbor.Objects(it.sort))
	if s.discard(ctx, it.object); !it.keeps {
		left--
	}
	Expect(s.harbor.Objects(it.sort)).To(HaveLen(left))
}

func statusMigrated(ctx context.Context, s *stage, it sample) {
	elaborate(it.object)
	s.establish(ctx, it.all()...)
	id := it.object.GetRemoteID()
	records := client.MatchingFields{"type": v1alpha1.SecretTypeOwnership}
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(s.namespace), records)).To(Succeed())
	downgrade := func() {
		for _, o := range it.all() {
			patchStatus(ctx, o, `"ownership":null`)
		}
		if strings.Contains(id, "/") {
			patchStatus(ctx, it.object, `"harborProjectID":null`)
		}
	}
	downgrade()
	s.untouched(ctx, it.object)
	Expect(it.object.GetRemoteID()).To(Equal(id))
	downgrade()
	deletesItsObject(ctx, s, it)
	var left corev1.SecretList
	Expect(w.Live.List(ctx, &left, client.InNamespace(s.namespace), records)).To(Succeed())
	Expect(left.Items).To(BeEmpty())
}

func ingressAnswers(ctx context.Context, s *stage, it sample) {
	shared := s.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) {
		spec.AdministrativeNamespaces = []string{s.namespace}
	})
	for _, o := range it.all() {
		*o.GetPolicy().Harbor.HarborConnectionRef = *shared
	}
	s.establish(ctx, it.all()...)
	id := it.object.GetRemoteID()
	for _, status := range []int{http.StatusOK, http.StatusNotFound} {
		s.harbor.Fail(fakeharbor.Fault{Proxy: true, Status: status, Body: map[int]string{http.StatusNotFound: "404 page not found"}[status]})
		Expect(s.step(ctx, it.object)).To(Equal(v1alpha1.ReasonHarborUnavailable))
		Expect(it.object.GetRemoteID()).To(Equal(id))
		s.harbor.Heal()
	}
	s.untouched(ctx, it.object)
	Expect(w.Live.Delete(ctx, it.object)).To(Succeed())
	s.harbor.Fail(fakeharbor.Fault{Proxy: true, Method: http.MethodDelete, Status: http.StatusNotFound, Body: "404 page not found"})
	s.step(ctx, it.object)
	Expect(reload(ctx, it.object)).To(Equal(!it.keeps))
	s.harbor.Heal()
	deletesItsObject(ctx, s, it)
}

func secretsFollowed(ctx context.Context, s *stage, it sample) {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer queue.ShutDown()
	s.settings.Wake = wake.NewTracker()
	Expect(s.settings.Wake.Source(kindNameOf(it.object)).Start(ctx, queue)).To(Succeed())
	s.restart()
	Expect(w.Live.Create(ctx, &corev1.Secret{ObjectMeta: s.at("own"), StringData: map[string]string{"key": "Secret-123"}})).To(Succeed())
	const ref = `{"name":"own","key":"key"}`
	fields := map[string]string{
		"User": `"passwordSecretRef":` + ref, "WebhookPolicy": `"targets":[{"authHeaderSecretRef":` + ref + `}]`,
		"Registry":            `"credential":{"type":"basic","accessKeySecretRef":` + ref + `,"accessSecretSecretRef":` + ref + `}`,
		"ScannerRegistration": `"auth":"Bearer","accessCredentialSecretRef":` + ref,
		"Configuration":       `"settings":{"ldap_search_password":{"valueFrom":{"secretKeyRef":` + ref + `}}}`,
	}[kindNameOf(it.object)]
	withSpec(it.object, fields)
	s.establish(ctx, it.all()...)
	for secret, read := range map[string]bool{"harbor": true, "own": fields != "", "puller-secret": kindNameOf(it.object) == "Robot"} {
		s.settings.Wake.Changed(wake.Key{Kind: wake.Secret, Namespace: s.namespace, Name: secret})
		if Expect(queue.Len() == 1).To(Equal(read), secret); read {
			request, _ := queue.Get()
			Expect(request.Name).To(Equal(it.object.GetName()))
			queue.Done(request)
		}
	}
}

func namespaceDeleted(ctx context.Context, s *stage, it sample) {
	elaborate(it.object)
	s.establish(ctx, it.all()...)
	s.terminate(ctx)
	vanish(ctx, it.all()[:len(it.needs)]...)
	deletesItsObject(ctx, s, it)
	Expect(s.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventLeftInHarbor))
}

func namespaceDeletedAfterRestart(ctx context.Context, s *stage, it sample) {
	s.establish(ctx, it.all()...)
	s.terminate(ctx)
	counted := false
	s.settings.Connections, s.settings.CountLeft = &connection.Resolver{Cached: operator, Secrets: operator}, func(string) { counted = true }
	s.restart()
	s.discard(ctx, it.object)
	Expect(counted).To(Equal(!it.keeps))
	Expect(strings.Contains(s.drainEvents(), "Warning LeftInHarbor "+kindNameOf(it.object)+" "+s.namespace)).To(Equal(!it.keeps))
}

func suspended(ctx context.Context, s *stage, it sample) {
	s.establish(ctx, it.all()...)
	s.harbor.Requests()
	it.change(withSpec(it.object, `"suspend":true`))
	Expect(w.Live.Update(ctx, it.object)).To(Succeed())
	s.step(ctx, it.object)
	Expect(conditionOf(it.object, v1alpha1.ConditionSuspended).Status).To(Equal(metav1.ConditionTrue))
	Expect(s.harbor.Requests()).To(BeEmpty())
	patch(ctx, it.object, `{"spec":{"suspend":false}}`)
	s.ready(ctx, kindNameOf(it.object), it.object)
	Expect(conditionOf(it.object, v1alpha1.ConditionSuspended)).To(BeZero())
	Expect(s.harbor.Objects(it.sort)).To(ContainElement(Satisfy(it.changed)))
	patch(ctx, it.object, `{"spec":{"suspend":true}}`)
	s.readsOnly(func() { s.discard(ctx, it.object) })
}
