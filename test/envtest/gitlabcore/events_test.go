package gitlabcore_test

import (
	"context"
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("The events of a GitLabCore", func() {
	It("name what was deleted or changed by hand and put right, and nothing that was asked for", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.1" })
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventDriftCorrected)).To(BeEmpty(), "an upgrade changes much, and nobody did anything by hand")

		Expect(w.Live.Delete(ctx, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: shell}})).To(Succeed())
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventDriftCorrected)).To(Equal([]string{
			"Normal DriftCorrected recreated after deletion: Deployment " + i.namespace + "/" + shell}))
		i.edits(ctx, webservice, 0)
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventDriftCorrected)).To(Equal([]string{
			"Normal DriftCorrected reverted external change: Deployment " + i.namespace + "/" + webservice +
				` (spec.template.spec.containers[name="webservice"].image by ` + filepath.Base(os.Args[0]) + ")"}))
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventDriftCorrected)).To(BeEmpty())
	})

	It("name each failure once: what did not apply, and a hook", func(ctx context.Context) {
		i := create(ctx, withHooks)
		theirs := i.obstacle(ctx)
		i.pass(ctx)
		i.ends(ctx, secretsJob, batchv1.JobFailed)
		_, err := i.reconciler.Reconcile(ctx, request(i.namespace))
		Expect(err).To(HaveOccurred())
		i.pass(ctx)
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventHookFailed)).To(ConsistOf(And(HavePrefix("Warning "), ContainSubstring("Job "+i.namespace+"/"+secretsJob))))
		i.now = i.now.Add(time.Minute)
		i.pass(ctx)
		i.collected(ctx, secretsJob)
		i.pass(ctx)
		i.ends(ctx, secretsJob, batchv1.JobComplete)
		i.fails(ctx)
		i.fails(ctx)
		Expect(i.told(v2alpha1.EventApplyFailed)).To(ConsistOf(ContainSubstring(theirs.Name)))
	})

	It("name what a component that was switched off left behind and the prune deleted", func(ctx context.Context) {
		i := create(ctx, small)
		i.pass(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart.Values.Raw = without("gitlab-shell") })
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventPruned)).To(ConsistOf(And(
			HavePrefix("Normal Pruned "), ContainSubstring("Deployment "+i.namespace+"/"+shell), ContainSubstring("Service "+i.namespace+"/"+shell),
			Not(ContainSubstring(webservice)), Not(ContainSubstring(shell+"-motd")))))
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventPruned)).To(BeEmpty())
	})
})
