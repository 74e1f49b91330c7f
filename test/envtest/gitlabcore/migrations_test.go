package gitlabcore_test

import (
	"context"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

func (i *instance) allJobs(ctx context.Context) []batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace))).To(Succeed())
	return jobs.Items
}

// podOf plays the Job controller and the kubelet.
func (i *instance) podOf(ctx context.Context, job batchv1.Job, state corev1.ContainerState) {
	GinkgoHelper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, GenerateName: "migrations-", Labels: job.Spec.Template.Labels}, Spec: job.Spec.Template.Spec}
	Expect(w.Live.Create(ctx, pod)).To(Succeed())
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: state}}
	Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())
}

var (
	atWork  = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	noImage = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}
)

var _ = Describe("Migrations", func() {
	DescribeTable("wait for the ordinary Job", func(ctx context.Context, chartVersion string) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		first := i.allJobs(ctx)[0]
		i.podOf(ctx, first, atWork)
		i.asks(ctx, chartVersion)
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		i.pass(ctx)
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal("10.4.0"))
		Expect(i.allJobs(ctx)).To(ConsistOf(HaveField("UID", first.UID)))
		i.ended(ctx, nil)
		i.begin(ctx)
		Expect(i.allJobs(ctx)).To(ContainElement(Not(HaveField("UID", first.UID))))
	}, Entry("in an upgrade", "10.4.1"), Entry("after a change of values", "10.4.0"))

	It("get no Job beside an ordinary one that is about to start", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		first := i.allJobs(ctx)[0]
		i.podOf(ctx, first, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}})
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		Expect(i.allJobs(ctx)).To(ConsistOf(HaveField("UID", first.UID)))
	})

	It("do not wait for an ordinary Job that cannot start", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		i.podOf(ctx, i.allJobs(ctx)[0], noImage)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		Expect(i.allJobs(ctx)).To(ConsistOf(HaveField("UID", i.job(ctx).UID)))
	})

	It("start after a disabled workload is removed", Label("guard"), func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.5.0")
		i.setValues(ctx, `{"gitlab":{"sidekiq":{"enabled":false}}}`)
		i.begin(ctx)
		calls := i.counts.Log()
		Expect(calls[:slices.Index(calls, "apply "+i.job(ctx).Name)]).To(ContainElement(HavePrefix("delete instance-sidekiq")))
	})

	DescribeTable("get a new Job for new values", func(ctx context.Context, state corev1.ContainerState, replaced bool) {
		i := old(ctx)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		first := i.job(ctx)
		i.podOf(ctx, first, state)
		i.restart()
		i.pass(ctx)
		Expect(i.job(ctx).UID).To(Equal(first.UID))
		i.setValues(ctx, `{"global":{"extraEnv":{"FIXED":"x"}}}`)
		i.pass(ctx)
		Expect(i.job(ctx).UID != first.UID).To(Equal(replaced))
	}, Entry("where the old one never started", noImage, true), Entry("but not while it is at work", atWork, false))

	It("in the background are no longer waited for once the spec says so", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.5.0")
		for i.pass(ctx).Status.Upgrade.Step != v2alpha1.UpgradeBatchedMigrations {
			i.ended(ctx, nil)
			i.rolledOut(ctx)
		}
		Expect(i.pass(ctx).Status.Version).To(Equal("10.3.0"))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Upgrade.SkipBatchedMigrationCheck = true
		})
		Expect(i.pass(ctx).Status.Version).To(Equal("10.4.1"))
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal("10.5.0"))
	})

	It("do not begin where a chart on the way fails in a template", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.5.0")
		i.setValues(ctx, `{"global":{"extraEnvTpl":"{{ if eq .Chart.Version \"10.4.1\" }}{{ fail \"not here\" }}{{ end }}"}}`)
		core := i.pass(ctx)
		Expect(says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)).To(ContainSubstring("goes through chart 10.4.1"))
		Expect(core.Status.RanVersion()).To(Equal("10.3.0"))
	})

	It("that are switched off leave events with the version that ran", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.5.0")
		i.setValues(ctx, `{"gitlab":{"migrations":{"enabled":false}}}`)
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventUpgradeStarted)).To(ConsistOf(ContainSubstring("from chart 10.3.0 to 10.4.1")))
	})
})
