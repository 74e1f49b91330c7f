package gitlabcore_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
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
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// old is a small GitLabCore of chart 10.3.0 that runs.
func old(ctx context.Context) *instance {
	GinkgoHelper()
	i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version = "10.3.0"
		return core
	})
	i.serverSecrets(ctx)
	i.pass(ctx)
	i.ended(ctx, nil)
	i.rolledOut(ctx)
	Expect(i.pass(ctx).Status.Version).To(Equal("10.3.0"))
	return i
}

// ended plays the Job controller for every Job that runs, and notes the Jobs of upgrades by what they are for.
func (i *instance) ended(ctx context.Context, seen map[types.UID]string) {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace))).To(Succeed())
	for _, job := range jobs.Items {
		if step := job.Labels[upgrade.LabelStep]; step != "" && seen != nil {
			seen[job.UID] = job.Annotations["operator.gitlab.com/upgrade-version"] + " " + step
		}
		if len(job.Status.Conditions) == 0 {
			i.ends(ctx, job.Name, batchv1.JobComplete)
		}
	}
}

// upgraded plays every controller until the instance runs its target.
func (i *instance) upgraded(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	for range 40 {
		if core := i.pass(ctx); core.Status.Version == core.Status.TargetVersion {
			return core
		}
		i.ended(ctx, nil)
		i.rolledOut(ctx)
	}
	Fail("the upgrade does not end")
	return nil
}

// begin takes a hop to its first Job, which waits for Gitaly.
func (i *instance) begin(ctx context.Context) {
	GinkgoHelper()
	i.pass(ctx)
	i.rolledOut(ctx)
	i.pass(ctx)
}

// dependencies returns the variables of the init container that checks the database schema.
func dependencies(d *appsv1.Deployment) []string {
	var out []string
	for _, c := range d.Spec.Template.Spec.InitContainers {
		for _, e := range c.Env {
			out = append(out, e.Name)
		}
	}
	return out
}

var _ = Describe("The upgrade of a GitLabCore", func() {
	It("goes through every minor, and through the steps of each", Label("guard"), func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.5.0" })
		i.told(v2alpha1.EventUpgradeStarted)
		var steps []string
		jobs := map[types.UID]string{}
		core := i.read(ctx)
		for range 40 {
			core = i.pass(ctx)
			if core.Status.Upgrade == nil {
				break
			}
			u, d := core.Status.Upgrade, &appsv1.Deployment{}
			Expect(i.exists(ctx, d, webservice)).To(BeTrue())
			if step := fmt.Sprintf("%s %d/%d %s", u.Version, u.Hop, u.Hops, u.Step); len(steps) == 0 || steps[len(steps)-1] != step {
				steps = append(steps, step)
				Expect(i.pass(ctx).Status.Upgrade.Step).To(Equal(u.Step), "each step waits for its end")
				Expect(i.exists(ctx, d, webservice)).To(BeTrue())
				Expect(d.Spec.Paused).To(Equal(u.Step == v2alpha1.UpgradePreMigrations), "%s", step)
				bypasses := u.Step == v2alpha1.UpgradeRollout || u.Step == v2alpha1.UpgradeMigrations
				Expect(slices.Contains(dependencies(d), "BYPASS_SCHEMA_VERSION")).To(Equal(bypasses), "%s", step)
				message := says(i.read(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(u.Step))
				Expect(message).To(ContainSubstring("(%d of 2)", u.Hop))
			}
			i.ended(ctx, jobs)
			i.rolledOut(ctx)
		}
		Expect(steps).To(Equal([]string{
			"10.4.1 1/2 PreMigrations", "10.4.1 1/2 Rollout", "10.4.1 1/2 Migrations", "10.4.1 1/2 Restart", "10.4.1 1/2 BatchedMigrations",
			"10.5.0 2/2 PreMigrations", "10.5.0 2/2 Rollout", "10.5.0 2/2 Migrations", "10.5.0 2/2 Restart", "10.5.0 2/2 BatchedMigrations",
		}))
		Expect(core.Status.Version).To(Equal("10.5.0"))
		Expect(core.Status.GitLabVersion).To(Equal("19.5.0"))
		Expect(slices.Sorted(maps.Values(jobs))).To(Equal([]string{
			"10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations",
			"10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations",
		}), "each Job is created once")
		Expect(i.told(v2alpha1.EventUpgradeStarted)).To(HaveLen(2))

		core = i.pass(ctx)
		says(core, v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonUpgradeComplete)
		var left batchv1.JobList
		Expect(w.Live.List(ctx, &left, client.InNamespace(i.namespace))).To(Succeed())
		Expect(left.Items).To(ContainElement(And(HaveField("Labels", HaveKeyWithValue("app", "migrations")), HaveField("Status.Succeeded", BeEquivalentTo(1)))),
			"the migrations Job of the chart has run already")
	})

	It("names a Job that failed for good, and tries again when the spec changes, never beside a running one", func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.1" })
		i.begin(ctx)
		first := i.job(ctx)
		i.ends(ctx, first.Name, batchv1.JobFailed)
		core := i.pass(ctx)
		message := says(core, v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonMigrationsFailed)
		Expect(message).To(And(ContainSubstring(first.Name), ContainSubstring("kubectl delete job")))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseFailed))
		Expect(core.Status.Version).To(Equal("10.3.0"))
		i.pass(ctx)
		Expect(i.told(v2alpha1.EventMigrationsFailed)).To(HaveLen(1))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Hostname = "code.example.com" })
		i.pass(ctx)
		i.pass(ctx)
		second := i.job(ctx)
		Expect(second.UID).NotTo(Equal(first.UID))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Hostname = "git.example.com" })
		i.pass(ctx)
		Expect(i.job(ctx).UID).To(Equal(second.UID), "one is running")
		i.ends(ctx, second.Name, batchv1.JobComplete)
		Expect(i.pass(ctx).Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
	})

	It("goes on where another process left it, whichever call that one died at", Label("slow"), func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.1" })
		jobs, whole, step := map[types.UID]string{}, i.client, ""
		stride := 11 // Each process gets this many calls further than the one before.
		if spec.AllTrials() {
			stride = 3
		}
		for life, calls := 0, 1; ; life, calls = life+1, calls+stride {
			Expect(life).To(BeNumerically("<", 400))
			core := i.read(ctx)
			if core.Status.Version == "10.4.1" {
				break
			}
			if u := core.Status.Upgrade; u != nil && step != string(u.Step) {
				step, calls = string(u.Step), 1 // Every step is begun by processes that die early.
			}
			i.client = world.Dying(whole, calls, life%2 == 0)
			i.restart()
			_, _ = i.reconciler.Reconcile(ctx, request(i.namespace))
			i.ended(ctx, jobs)
			i.rolledOut(ctx)
		}
		Expect(slices.Sorted(maps.Values(jobs))).To(Equal([]string{"10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations"}))
	}, NodeTimeout(10*time.Minute))
})

// job returns the one Job of the upgrade that was created last.
func (i *instance) job(ctx context.Context) batchv1.Job {
	GinkgoHelper()
	var jobs batchv1.JobList
	Expect(w.Live.List(ctx, &jobs, client.InNamespace(i.namespace), client.HasLabels{upgrade.LabelStep})).To(Succeed())
	Expect(jobs.Items).To(HaveLen(1))
	Expect(jobs.Items[0].Spec.Template.Spec.Containers[0].Env).To(ContainElement(corev1.EnvVar{Name: "SKIP_POST_DEPLOYMENT_MIGRATIONS", Value: "true"}))
	return jobs.Items[0]
}
