package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// prepared is a running instance of chart 10.3.0, with a toolbox, whose hops begin with a preflight.
func prepared(ctx context.Context) *instance {
	GinkgoHelper()
	i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version, core.Spec.Upgrade = "10.3.0", &v2alpha1.Upgrade{}
		core.Spec.Chart.Values.Raw = []byte(`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},
			"gitlab":{"toolbox":{"backups":{"objectStorage":{"config":{"secret":"storage","key":"connection"}}}}}}`)
		return core
	})
	i.serverSecrets(ctx)
	i.pass(ctx)
	i.ended(ctx, nil)
	i.rolledOut(ctx)
	i.pass(ctx)
	return i
}

// preparation returns the newest Job of a step that comes before a hop.
func (i *instance) preparation(ctx context.Context, step v2alpha1.UpgradeStep) batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace), client.MatchingLabels{upgrade.LabelPreparation: string(step)})).To(Succeed())
	Expect(jobs.Items).To(HaveLen(1))
	return jobs.Items[0]
}

// exits ends the pod of a Job, and the Job.
func (i *instance) exits(ctx context.Context, job batchv1.Job, code int32, report string) {
	GinkgoHelper()
	i.podOf(ctx, job, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: report}})
	i.ends(ctx, job.Name, map[bool]batchv1.JobConditionType{true: batchv1.JobComplete, false: batchv1.JobFailed}[code == 0])
}

// untouched is the floor, and the generation of each workload.
func (i *instance) untouched(ctx context.Context) []string {
	GinkgoHelper()
	record := &corev1.ConfigMap{}
	Expect(i.exists(ctx, record, versionRecord)).To(BeTrue())
	out := []string{i.read(ctx).Status.RanVersion(), fmt.Sprint(record.Data)}
	for _, kind := range []string{"apps/v1/Deployment", "apps/v1/StatefulSet"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(listKind(kind))
		Expect(w.Live.List(ctx, list, client.InNamespace(i.namespace))).To(Succeed())
		for _, o := range list.Items {
			out = append(out, fmt.Sprint(o.Name, o.Generation))
		}
	}
	return out
}

func (i *instance) blocked(ctx context.Context, reason string) string {
	GinkgoHelper()
	return says(i.pass(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, reason)
}

var _ = Describe("A hop that has not begun", func() {
	It("changes nothing while its image cannot be pulled, and is canceled by the old version", func(ctx context.Context) {
		i := prepared(ctx)
		before := i.untouched(ctx)
		i.asks(ctx, "10.5.0")
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(v2alpha1.UpgradePreflight))
		job := i.preparation(ctx, v2alpha1.UpgradePreflight)
		Expect(job.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.4.1"))
		i.podOf(ctx, job, noImage)
		i.restart()
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(And(ContainSubstring("ImagePullBackOff"), ContainSubstring("the changed values are postponed")))
		says(i.read(ctx), v2alpha1.ConditionStalled, metav1.ConditionTrue, v2alpha1.ReasonPreflightFailed)
		Expect(i.untouched(ctx)).To(Equal(before))

		i.asks(ctx, "10.3.0")
		i.setValues(ctx, `{"global":null}`)
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(core.Status.Upgrade).To(BeNil())
		Expect(core.Status.UpgradeHops).To(BeEmpty())
		Expect(i.told(v2alpha1.EventUpgradeCanceled)).To(HaveLen(1))
		Expect(i.exists(ctx, &batchv1.Job{}, job.Name)).To(BeFalse())
		Expect(i.untouched(ctx)).To(Equal(before))
	})

	It("says what its preflight found, keeps the running version repaired, and goes on by itself", func(ctx context.Context) {
		i := prepared(ctx)
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "redis"}})).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		})
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(ContainSubstring("Secret redis does not exist"))
		i.serverSecrets(ctx)
		i.pass(ctx)
		first := i.preparation(ctx, v2alpha1.UpgradePreflight)
		i.told("")
		i.exits(ctx, first, 10, "postgresql-version main 16\nhunter2")
		Expect(w.Live.Delete(ctx, i.webservice(ctx))).To(Succeed())
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(And(
			ContainSubstring("PostgreSQL has version 16, and the new GitLab needs 17"), ContainSubstring("kubectl logs"), Not(ContainSubstring("hunter2"))))
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.3.0"))
		i.rolledOut(ctx)
		renders := w.Renders.Load()
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(w.Renders.Load()).To(Equal(renders))

		i.now = i.now.Add(9 * time.Minute)
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(ContainSubstring("PostgreSQL has version 16"))
		Expect(i.told(v2alpha1.ReasonPreflightFailed)).To(HaveLen(1))
		second := i.preparation(ctx, v2alpha1.UpgradePreflight)
		Expect(second.UID).NotTo(Equal(first.UID))
		i.restart()
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(HaveSuffix("Job %s does so now", second.Name))
		Expect(i.told(v2alpha1.ReasonPreflightFailed)).To(BeEmpty())
		i.exits(ctx, second, 0, "redis-unchecked main 0")
		core := i.pass(ctx)
		Expect(core.Status.Upgrade.Step).To(Equal(v2alpha1.UpgradePreMigrations))
		Expect(core.Status.UpgradeHops[0].Steps[0].Warning).To(Equal("not checked: Redis"))
		Expect(i.told(v2alpha1.EventPreflightIncomplete)).To(HaveLen(1))
	})

	It("waits for its window and its backup, and the next hop for the next window", Label("slow"), func(ctx context.Context) {
		i := prepared(ctx)
		opens := i.now.UTC().Add(48 * time.Hour).Truncate(time.Hour)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.5.0"
			core.Spec.Upgrade.Window = &v2alpha1.MaintenanceWindow{Schedule: fmt.Sprintf("0 %d * * %d", opens.Hour(), opens.Weekday()), Duration: "2h"}
			core.Spec.Upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: true}
		})
		i.blocked(ctx, v2alpha1.ReasonWaitingForWindow)
		Expect(i.read(ctx).Status.Upgrade).To(And(HaveField("Version", "10.4.1"), HaveField("NextWindow.Time", BeTemporally("==", opens))))
		i.setValues(ctx, `{"global":{"extraEnv":{"URGENT":"x"}}}`)
		i.pass(ctx)
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).To(ContainElement(HaveField("Name", "URGENT")), "a later change does not wait")
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		before := i.untouched(ctx)

		i.now = opens
		Expect(i.pass(ctx).Status.Upgrade.NextWindow).To(BeNil())
		i.ended(ctx, nil)
		i.pass(ctx)
		backup := i.preparation(ctx, v2alpha1.UpgradeBackup)
		Expect(backup.Spec.Template.Spec.Containers[0].Image).To(HaveSuffix("19.3.0"))
		i.exits(ctx, backup, 2, "")
		Expect(i.blocked(ctx, v2alpha1.ReasonBackupFailed)).To(And(ContainSubstring("exit code 2"), ContainSubstring("kubectl logs")))
		Expect(w.Live.Delete(ctx, &backup, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
		i.pass(ctx)

		By("not beginning after a backup that outlasted the window")
		i.now = opens.Add(3 * time.Hour)
		says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(v2alpha1.UpgradeBackup))
		i.ended(ctx, nil)
		Expect(i.blocked(ctx, v2alpha1.ReasonWaitingForWindow)).To(ContainSubstring("closed before the backup ended"))
		backup = i.preparation(ctx, v2alpha1.UpgradeBackup)
		i.now = opens.AddDate(0, 0, 7)
		i.pass(ctx)
		i.ended(ctx, nil)
		i.pass(ctx)
		Expect(i.preparation(ctx, v2alpha1.UpgradeBackup).UID).NotTo(Equal(backup.UID), "the last one is a week old")
		Expect(i.untouched(ctx)).To(Equal(before))
		i.ended(ctx, nil)
		Expect(i.pass(ctx).Status.Upgrade.Step).To(Equal(v2alpha1.UpgradePreMigrations))

		By("finishing that hop outside the window")
		i.now = i.now.Add(3 * time.Hour)
		for n := 0; n < 20 && i.pass(ctx).Status.Upgrade.Step != v2alpha1.UpgradeWindow; n++ {
			i.ended(ctx, nil)
			i.rolledOut(ctx)
		}
		core := i.read(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.1"))
		Expect(core.Status.Upgrade).To(And(HaveField("Version", "10.5.0"), HaveField("Hop", int32(2)), HaveField("Hops", int32(2))))
		Expect(core.Status.UpgradeHops).To(HaveExactElements(
			HaveField("Steps", And(HaveLen(8), HaveEach(HaveField("FinishedAt", Not(BeNil()))))), HaveField("Steps", HaveLen(1))))
		Expect(i.allJobs(ctx)).To(HaveEach(HaveField("Status.Conditions", Not(BeEmpty()))), "the migrations do not run again")
	})

	It("leaves a Helm release alone until its preflight has passed", Label("slow"), func(ctx context.Context) {
		i := prepared(ctx)
		i.restore(ctx, world.AsHelm)
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		i.serverSecrets(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version, core.Spec.AdoptHelmRelease = "10.4.1", true
		})
		before := i.webservice(ctx)
		i.pass(ctx)
		job := i.preparation(ctx, v2alpha1.UpgradePreflight)
		i.exits(ctx, job, 10, "redis-login main 0")
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(ContainSubstring("Redis refuses the login"))
		Expect(i.webservice(ctx)).To(Equal(before))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.SkipPreflight = true })
		Expect(i.pass(ctx).Status.LastAttemptedVersion).To(Equal("10.4.1"))
	})
})

var _ = Describe("A claim that a StatefulSet creates with an instance label", func() {
	It("is protected from Argo CD's pruning without a change of the StatefulSet", func(ctx context.Context) {
		i := create(ctx, small)
		i.setValues(ctx, `{"extraResources":[{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"store"},"spec":{
			"selector":{"matchLabels":{"app.kubernetes.io/instance":"app"}},
			"template":{"metadata":{"labels":{"app.kubernetes.io/instance":"app"}},"spec":{"containers":[{"name":"a","image":"a"}]}},
			"volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}}]}`)
		i.pass(ctx)
		set, claim := &appsv1.StatefulSet{}, &corev1.PersistentVolumeClaim{}
		Expect(i.exists(ctx, set, "store")).To(BeTrue())
		for _, name := range []string{"data-store-0", "data-store-other-0"} {
			meta := metav1.ObjectMeta{Namespace: i.namespace, Name: name, Labels: set.Spec.Selector.MatchLabels}
			Expect(w.Live.Create(ctx, &corev1.PersistentVolumeClaim{ObjectMeta: meta, Spec: set.Spec.VolumeClaimTemplates[0].Spec})).To(Succeed())
		}
		i.pass(ctx)
		Expect(i.exists(ctx, claim, "data-store-0")).To(BeTrue())
		Expect(claim.Annotations).To(HaveKeyWithValue("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"))
		Expect(i.exists(ctx, claim, "data-store-other-0")).To(BeTrue())
		Expect(claim.Annotations).To(BeEmpty())
		Expect(i.exists(ctx, set, "store")).To(BeTrue())
		Expect(set.Generation).To(BeEquivalentTo(1))
	})
})
