package gitlabcore_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

const lastApplied = "instance-last-applied"

func (i *instance) workloads(ctx context.Context) []client.Object {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	Expect(w.Live.List(ctx, &deployments, client.InNamespace(i.namespace))).To(Succeed())
	Expect(w.Live.List(ctx, &sets, client.InNamespace(i.namespace))).To(Succeed())
	var out []client.Object
	for _, d := range deployments.Items {
		out = append(out, &d)
	}
	for _, s := range sets.Items {
		out = append(out, &s)
	}
	return out
}

// takeDown leaves the workloads of a component without an available pod.
func (i *instance) takeDown(ctx context.Context, app string) {
	GinkgoHelper()
	for _, o := range i.workloads(ctx) {
		if o.GetLabels()["app"] == app {
			Expect(w.Live.Status().Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"status":{"readyReplicas":0,"availableReplicas":0}}`)))).To(Succeed())
		}
	}
}

// evict gives a Job a pod that a drain has ended.
func (i *instance) evict(ctx context.Context, job batchv1.Job) {
	GinkgoHelper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, GenerateName: "evicted-", Labels: job.Spec.Template.Labels}, Spec: job.Spec.Template.Spec}
	Expect(w.Live.Create(ctx, pod)).To(Succeed())
	pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}}
	Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())
}

// follows runs the kubectl annotate command that a message ends with.
func (i *instance) follows(ctx context.Context, message string) {
	GinkgoHelper()
	command := regexp.MustCompile(`kubectl annotate gitlabcore -n ` + i.namespace + ` instance .* (\S+)=(\S+)$`).FindStringSubmatch(message)
	Expect(command).NotTo(BeNil(), message)
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		metav1.SetMetaDataAnnotation(&core.ObjectMeta, command[1], command[2])
	})
}

func (i *instance) stepJobs(ctx context.Context) []batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace), client.HasLabels{upgrade.LabelStep})).To(Succeed())
	return jobs.Items
}

// waitsWithValues asks for a version and other values, outside the window.
func (i *instance) waitsWithValues(ctx context.Context) string {
	GinkgoHelper()
	i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Spec.Version.Version = "10.4.1"
		core.Spec.Upgrade.Window = &v2alpha1.MaintenanceWindow{Schedule: fmt.Sprintf("0 %d * * *", i.now.UTC().Add(12*time.Hour).Hour()), Duration: "1h"}
	})
	return i.blocked(ctx, v2alpha1.ReasonWaitingForWindow)
}

var _ = Describe("An instance that is not healthy", func() {
	It("begins a hop only when told to, migrates only after Gitaly, and completes it only with every Job", func(ctx context.Context) {
		i := old(ctx)
		i.takeDown(ctx, "gitaly")
		i.asks(ctx, "10.5.0")
		i.setValues(ctx, `{"extraResources":[{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"registry-migrations"},
			"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"a","image":"a"}]}}}}]}`)
		message := i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("StatefulSet instance-gitaly"))
		Expect(i.read(ctx).Status.RanVersion()).To(Equal("10.3.0"))

		i.follows(ctx, message)
		i.pass(ctx)
		core := i.pass(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"))
		Expect(says(core, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonUpgrading)).To(ContainSubstring("instance-gitaly"))
		Expect(i.stepJobs(ctx)).To(BeEmpty())

		i.ends(ctx, "registry-migrations", batchv1.JobFailed)
		for range 10 {
			i.ended(ctx, nil)
			i.rolledOut(ctx)
			core = i.pass(ctx)
		}
		Expect(core.Status.Version).To(Equal("10.3.0"))
		message = says(core, v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonJobFailed)
		Expect(message).To(ContainSubstring("kubectl delete job -n %s registry-migrations", i.namespace))
		i.follows(ctx, message)
		Expect(i.pass(ctx).Status.Version).To(Equal("10.4.1"))
		Expect(i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)).To(ContainSubstring("registry-migrations failed"))
	})

	It("begins no hop without a deleted workload, also where no copy of what was applied is left", func(ctx context.Context) {
		i := old(ctx)
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: lastApplied}})).To(Succeed())
		Expect(w.Live.Delete(ctx, i.webservice(ctx))).To(Succeed())
		i.restart()
		i.asks(ctx, "10.4.1")
		Expect(i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)).To(ContainSubstring(webservice))
		Expect(i.read(ctx).Status.RanVersion()).To(Equal("10.3.0"))
	})
})

var _ = Describe("Values that wait with a version", func() {
	It("leave the running version repaired, also by another process, until a person upgrades now and approves", func(ctx context.Context) {
		i := old(ctx)
		message := i.waitsWithValues(ctx)
		i.told("")
		Expect(w.Live.Delete(ctx, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: webservice}})).To(Succeed())
		i.pass(ctx)
		Expect(i.exists(ctx, &corev1.Service{}, webservice)).To(BeTrue())
		Expect(i.told(v2alpha1.EventDriftCorrected)).To(HaveLen(1))
		before := i.webservice(ctx)
		Expect(w.Live.Delete(ctx, before)).To(Succeed())
		i.restart()
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec).To(Equal(before.Spec))
		i.rolledOut(ctx)

		i.follows(ctx, message)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.RequireApproval = true })
		i.follows(ctx, i.blocked(ctx, v2alpha1.ReasonWaitingForApproval))
		Expect(i.pass(ctx).Status.RanVersion()).To(Equal("10.4.1"))
	})

	It("stay away from the running chart when a gate closes while the hooks of the hop run", func(ctx context.Context) {
		i := old(ctx)
		before := i.webservice(ctx).Spec
		i.asks(ctx, "10.4.1")
		i.setValues(ctx, `{"shared-secrets":null,"global":{"extraEnv":{"NEW":"x"}}}`)
		says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHooksRunning)
		i.takeDown(ctx, "gitaly")
		Expect(i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)).To(ContainSubstring("the changed values are postponed"))
		i.ended(ctx, nil)
		Expect(i.pass(ctx).Status.Upgrade.ValuesHeld).To(BeTrue())
		Expect(i.webservice(ctx).Spec).To(Equal(before))
	})

	It("stay away from the running chart also where they replace a version that waited without any", func(ctx context.Context) {
		i := old(ctx)
		before := i.webservice(ctx).Spec
		i.takeDown(ctx, "gitaly")
		i.asks(ctx, "10.4.0")
		i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)
		i.rolledOut(ctx)
		i.asks(ctx, "10.4.1")
		i.setValues(ctx, `{"shared-secrets":null,"global":{"extraEnv":{"NEW":"x"}}}`)
		says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHooksRunning)
		i.takeDown(ctx, "gitaly")
		Expect(i.blocked(ctx, v2alpha1.ReasonInstanceUnhealthy)).To(ContainSubstring("the changed values are postponed"))
		Expect(i.webservice(ctx).Spec).To(Equal(before))
	})

	It("leave the running version repaired while a hook of the hop is overdue", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.4.1")
		i.setValues(ctx, `{"shared-secrets":null}`)
		i.pass(ctx)
		i.now = i.now.Add(time.Hour)
		Expect(w.Live.Delete(ctx, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: webservice}})).To(Succeed())
		_, err := i.reconciler.Reconcile(ctx, request(i.namespace))
		Expect(err).To(HaveOccurred())
		says(i.read(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHooksFailed)
		Expect(i.exists(ctx, &corev1.Service{}, webservice)).To(BeTrue())
	})

	It("report the outage where the copy of what was applied is not the operator's", func(ctx context.Context) {
		i := old(ctx)
		i.waitsWithValues(ctx)
		other := &corev1.Secret{}
		Expect(old(ctx).exists(ctx, other, lastApplied)).To(BeTrue())
		Expect(w.Live.Patch(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: lastApplied}},
			client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"objects.json.gz":%q}}`, base64.StdEncoding.EncodeToString(other.Data["objects.json.gz"]))))).To(Succeed())
		Expect(w.Live.Delete(ctx, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: webservice}})).To(Succeed())
		core := i.pass(ctx)
		Expect(says(core, v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonObjectsMissing)).To(ContainSubstring("Service " + webservice))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseFailed), "the alert GitLabUnavailable asks for it")
	})
})

var _ = Describe("The Job of a step", func() {
	It("is not run again by suspending and resuming, also if an earlier operator created it", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		job := i.job(ctx)
		i.ends(ctx, job.Name, batchv1.JobFailed)
		Expect(w.Live.Patch(ctx, &job, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"operator.gitlab.com/upgrade-spec":null}}}`)))).To(Succeed())
		for _, suspend := range []bool{true, false, true, false} {
			i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = suspend })
			i.pass(ctx)
		}
		says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonMigrationsFailed)
		Expect(i.job(ctx).UID).To(Equal(job.UID))
	})

	It("ends with its main container, and its sidecar is stopped", func(ctx context.Context) {
		i := old(ctx)
		i.asks(ctx, "10.4.1")
		i.begin(ctx)
		job := i.job(ctx)
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "meshed", Labels: job.Spec.Template.Labels}, Spec: job.Spec.Template.Spec}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "proxy", Image: "proxy"})
		Expect(w.Live.Create(ctx, pod)).To(Succeed())
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "migrations", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}, {Name: "proxy", State: atWork},
		}
		Expect(w.Live.Status().Update(ctx, pod)).To(Succeed())
		Expect(i.pass(ctx).Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
		Expect(i.job(ctx).Spec.Suspend).To(HaveValue(BeTrue()))
	})
})

var _ = Describe("The backup before an upgrade", func() {
	It("is tried again at once after an eviction, and its archive outlives the resource", func(ctx context.Context) {
		i := prepared(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version, core.Spec.Upgrade = "10.4.1", &v2alpha1.Upgrade{SkipPreflight: true, Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true}}
		})
		i.pass(ctx)
		first := i.preparation(ctx, v2alpha1.UpgradeBackup)
		i.evict(ctx, first)
		i.ends(ctx, first.Name, batchv1.JobFailed)
		i.pass(ctx)
		second := i.preparation(ctx, v2alpha1.UpgradeBackup)
		Expect(second.UID).NotTo(Equal(first.UID))

		const archive = "s3://backups/1766_2026_12_26_19.3.0-ee_gitlab_backup.tar"
		i.exits(ctx, second, 0, "archive "+archive+"\nmissing artifacts 0\ncomplete main 0")
		Expect(i.pass(ctx).Status.LastBackup).To(And(HaveField("Archive", archive), HaveField("Missing", ConsistOf("artifacts")), HaveField("Version", "10.3.0")))
		Expect(i.told(v2alpha1.EventBackupComplete)).To(ConsistOf(And(ContainSubstring(archive), ContainSubstring("artifacts"))))
		i.upgraded(ctx)
		record := &corev1.ConfigMap{}
		Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
		Expect(record.Data).To(HaveKeyWithValue("backup", ContainSubstring(archive)))
	})
})
