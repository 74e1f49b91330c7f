package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

// withJob is a small GitLabCore with a Job that is no hook.
func withJob(namespace string) *v2alpha1.GitLabCore {
	core := small(namespace)
	core.Spec.Chart.Values.Raw = []byte(`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false}},
		"extraResources":[{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"import"},
		"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"import","image":"registry.example.com/import:1"}]}}}}]}`)
	return core
}

// moves changes the status of a Deployment.
func (i *instance) moves(ctx context.Context, name string, change func(*appsv1.DeploymentStatus)) {
	GinkgoHelper()
	d := &appsv1.Deployment{}
	Expect(i.exists(ctx, d, name)).To(BeTrue())
	change(&d.Status)
	Expect(w.Live.Status().Update(ctx, d)).To(Succeed())
}

func down(s *appsv1.DeploymentStatus) { s.AvailableReplicas, s.ReadyReplicas = 0, 0 }

var _ = Describe("The workloads of a GitLabCore", func() {
	It("are all named while they are not rolled out, the worst first, with the cause the cluster gives", func(ctx context.Context) {
		i := create(ctx, small)
		i.pass(ctx)
		i.moves(ctx, webservice, func(s *appsv1.DeploymentStatus) {
			s.ObservedGeneration, s.Conditions = 1, []appsv1.DeploymentCondition{{
				Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Reason: "FailedCreate",
				Message: `pods "instance-webservice-default-7c9f-x2x" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2`,
			}}
		})
		core := i.pass(ctx)
		message := says(core, v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)
		Expect(message).To(HavePrefix("Deployment " + webservice))
		Expect(message).To(And(ContainSubstring("cannot create pods: exceeded quota: small"), ContainSubstring("also rolling out: "), ContainSubstring("Deployment "+shell)))
		Expect(core).To(expect.ObeyStatusLaws())
	})

	It("decide the phase: an instance of which one has no pod that serves is not running", func(ctx context.Context) {
		i := create(ctx, small)
		Expect(i.pass(ctx).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		i.rolledOut(ctx)
		Expect(i.pass(ctx).Status.Phase).To(Equal(v2alpha1.PhaseRunning))
		i.moves(ctx, webservice, func(s *appsv1.DeploymentStatus) { s.UpdatedReplicas = 0 })
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning), "the old pods serve while new ones come")
		i.moves(ctx, webservice, down)
		Expect(i.pass(ctx).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
	})

	It("are not all there is: a Job that failed for good is reported once, and created anew when it is deleted", func(ctx context.Context) {
		i := create(ctx, withJob)
		i.pass(ctx)
		i.rolledOut(ctx)
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionUnknown, v2alpha1.ReasonWorkloadsNotReady)
		i.ends(ctx, "import", batchv1.JobFailed)
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)
		command := "kubectl delete job -n " + i.namespace + " import"
		Expect(says(core, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonJobFailed)).To(
			And(HavePrefix("Job import failed"), HaveSuffix(command)))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning), "it serves")
		Expect(core).To(expect.ObeyStatusLaws())
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventJobFailed)).To(ConsistOf(ContainSubstring(command)))

		Expect(w.Live.Delete(ctx, &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "import"}})).To(Succeed())
		i.collected(ctx, "import")
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionUnknown, v2alpha1.ReasonWorkloadsNotReady)
		i.started(ctx)
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(i.exists(ctx, &batchv1.Job{}, "import")).To(BeTrue())
	})
})
