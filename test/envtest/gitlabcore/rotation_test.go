package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
)

// GitLab reads its Secrets only at the start of a pod. RestartRequired reports pods that are older than the last change
// of a key that they use.
var _ = Describe("A restart that the user has begun for a changed password", func() {
	It("is not advised again", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createHourOldWebservicePod(ctx)
		gitlab.patchSecret(ctx, "redis", "stringData: {password: second}")
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonSecretChanged)

		By("doing what kubectl rollout restart does")
		restart := fmt.Sprintf(
			"spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: %q}}}}",
			time.Now().Add(time.Minute).Format(time.RFC3339),
		)
		mustPatch(ctx, gitlab.webservice(ctx), restart, client.FieldOwner("kubectl-rollout"))

		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonRestarting)
	})
})

var _ = Describe("A Secret that running pods use", func() {
	It("is reported when it changes, and restarts the pods once if the spec says so", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.createHourOldWebservicePod(ctx)
		generation := gitlab.webservice(ctx).Generation

		By("ignoring a label and a key that no pod uses")
		gitlab.patchSecret(ctx, "postgresql", "{metadata: {labels: {a: b}}, stringData: {unused: x}}")
		core := gitlab.reconcile(ctx)
		expectNoCondition(core, v2alpha1.ConditionRestartRequired)

		By("advising a restart for a new password, and staying Ready")
		gitlab.patchSecret(ctx, "postgresql", "stringData: {password: second}")
		gitlab.restartOperator()
		core = gitlab.reconcile(ctx)
		message := expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonSecretChanged)
		Expect(message).To(ContainSubstring("Secret postgresql;"))
		Expect(message).To(HaveSuffix("kubectl rollout restart -n %s deployment/%s", gitlab.namespace, webservice))

		core = gitlab.reconcile(ctx)
		expectReady(core)
		gitlab.expectEvents(v2alpha1.ReasonSecretChanged, HaveLen(1))
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation))

		By("restarting the pods with onSecretChange: Restart")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		for range 2 { // The second reconcile must not restart them again.
			core = gitlab.reconcile(ctx)
			expectTrue(core, v2alpha1.ConditionRestartRequired, v2alpha1.ReasonRestarting)
			gitlab.advanceClock(time.Minute)
		}

		By("dropping the condition once a new pod runs, after exactly one restart")
		gitlab.startWebservicePod(ctx, time.Now().Add(time.Minute))
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = "" })
		core = gitlab.reconcile(ctx)
		expectNoCondition(core, v2alpha1.ConditionRestartRequired)
		Expect(gitlab.webservice(ctx).Generation).To(Equal(generation + 1))
	})

	// Otherwise a pod that started between two changes would count as up to date.
	It("dates RestartRequired from its last change", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.now = time.Now().Add(time.Minute)
		gitlab.createHourOldWebservicePod(ctx)
		gitlab.reconcile(ctx)

		// Without managed fields, the time of a change comes from the test's clock.
		for _, password := range []string{"mistyped", "corrected"} {
			gitlab.patchSecret(ctx, "postgresql", "stringData: {password: "+password+"}")
			gitlab.patchSecret(ctx, "postgresql", "metadata: {managedFields: [{}]}")
			changedAt := gitlab.now.Truncate(time.Second)
			for range 2 { // A later reconcile must not move the time.
				core := gitlab.reconcile(ctx)
				required := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionRestartRequired)
				Expect(required).To(HaveField("LastTransitionTime.Time", BeTemporally("==", changedAt)))
				gitlab.advanceClock(time.Minute)
			}
		}
	})

	It("is reported in the next reconcile after its deletion, despite the cache", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		By("letting the operator cache what it has seen of Secrets")
		known := gitlab.reconciler.Reviewer.Facts.(facts.WithSecrets) //nolint:forcetypeassert // it is built so
		known.Seen = &facts.Seen{Now: time.Now, SecretVersions: w.Live}
		gitlab.reconciler.Reviewer.Facts = known
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferencesFound)

		By("removing a key of one Secret, and deleting another")
		gitlab.patchSecret(ctx, "redis", "data: {password: null, other: 'eA=='}")
		gitlab.deleteSecret(ctx, "storage")
		core = gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferenceNotFound)
		Expect(message).To(ContainSubstring("Secret storage does not exist"))
		Expect(message).To(ContainSubstring("Secret redis has no key password"))
	})
})
