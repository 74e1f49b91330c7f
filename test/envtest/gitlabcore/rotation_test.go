package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
)

// serverSecrets creates the Secrets that the spec names, which an upgrade waits for.
func (i *instance) serverSecrets(ctx context.Context) {
	GinkgoHelper()
	for _, name := range []string{"postgresql", "redis", "storage"} {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}, Data: map[string][]byte{"password": []byte("first")}}
		Expect(client.IgnoreAlreadyExists(w.Live.Create(ctx, secret))).To(Succeed())
	}
}

func (i *instance) patchSecret(ctx context.Context, name, patch string) {
	GinkgoHelper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}}
	Expect(w.Live.Patch(ctx, secret, client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
}

// webservicePod replaces the pods of the namespace with one of webservice.
func (i *instance) webservicePod(ctx context.Context, started time.Time) {
	GinkgoHelper()
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(i.namespace))).To(Succeed())
	template := i.webservice(ctx).Spec.Template
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, GenerateName: "web-", Labels: template.Labels}, Spec: template.Spec}
	Expect(w.Live.Create(ctx, pod)).To(Succeed())
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: pod.Spec.Containers[0].Name, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(started)}},
	}}
	Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())
}

var _ = Describe("A Secret that running pods use", func() {
	It("is reported when its content changes, and restarts them once where the spec says so", func(ctx context.Context) {
		i := old(ctx)
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		required := func() *metav1.Condition {
			return apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionRestartRequired)
		}
		generation := i.webservice(ctx).Generation
		i.patchSecret(ctx, "postgresql", `{"metadata":{"labels":{"a":"b"}},"stringData":{"unused":"x"}}`)
		Expect(required()).To(BeNil())

		i.patchSecret(ctx, "postgresql", `{"stringData":{"password":"second"}}`)
		i.restart()
		Expect(required()).To(And(HaveField("Reason", v2alpha1.ReasonSecretChanged), HaveField("Message", And(
			ContainSubstring("Secret postgresql;"), HaveSuffix("kubectl rollout restart -n %s deployment/%s", i.namespace, webservice)))))
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(i.told(v2alpha1.ReasonSecretChanged)).To(HaveLen(1))
		Expect(i.webservice(ctx).Generation).To(Equal(generation))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		for range 2 {
			Expect(required()).To(HaveField("Reason", v2alpha1.ReasonRestarting))
			i.now = i.now.Add(time.Minute)
		}
		i.webservicePod(ctx, time.Now().Add(time.Minute))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = "" })
		Expect(required()).To(BeNil())
		Expect(i.webservice(ctx).Generation).To(Equal(generation + 1))
	})

	It("dates RestartRequired from its last change, so that a pod from between two changes counts as stale", func(ctx context.Context) {
		i := old(ctx)
		i.now = time.Now().Add(time.Minute)
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		requiredSince := func() time.Time {
			return apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionRestartRequired).LastTransitionTime.Time
		}
		i.pass(ctx)

		// Without managed fields, the time of a change comes from the test's clock.
		for _, password := range []string{"mistyped", "corrected"} {
			i.patchSecret(ctx, "postgresql", `{"stringData":{"password":"`+password+`"}}`)
			i.patchSecret(ctx, "postgresql", `{"metadata":{"managedFields":[{}]}}`)
			changedAt := i.now.Truncate(time.Second)
			for range 2 {
				Expect(requiredSince()).To(BeTemporally("==", changedAt))
				i.now = i.now.Add(time.Minute)
			}
		}
	})

	It("is missed in the next reconcile after its deletion", func(ctx context.Context) {
		i := old(ctx)
		known := i.reconciler.Reviewer.Facts.(facts.WithSecrets) //nolint:forcetypeassert // it is built so
		known.Seen = &facts.Seen{Now: time.Now, SecretVersions: w.Live}
		i.reconciler.Reviewer.Facts = known
		says(i.pass(ctx), v2alpha1.ConditionReferencesResolved, metav1.ConditionTrue, v2alpha1.ReasonReferencesFound)
		i.patchSecret(ctx, "redis", `{"data":{"password":null,"other":"eA=="}}`)
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "storage"}})).To(Succeed())
		Expect(says(i.pass(ctx), v2alpha1.ConditionReferencesResolved, metav1.ConditionFalse, v2alpha1.ReasonReferenceNotFound)).To(
			And(ContainSubstring("Secret storage does not exist"), ContainSubstring("Secret redis has no key password")))
	})
})
