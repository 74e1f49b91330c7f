//go:build e2e

package e2e

import (
	"context"
	"os"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

var _ = Describe("An upgrade that the previous release began", func() {
	It("is taken to its target from each step, with each Job created once", func(ctx context.Context) {
		skipUnlessSet("PREVIOUS_MANAGER")
		steps := slices.Concat([]v2alpha1.UpgradeStep{v2alpha1.UpgradePreflight}, upgrade.Steps())
		namespaces := map[v2alpha1.UpgradeStep]string{}
		for _, step := range steps {
			namespaces[step] = namespace(ctx)
		}

		spec.SideBySide(steps, func(step v2alpha1.UpgradeStep) {
			ns := namespaces[step]
			operator := startManager(os.Getenv("PREVIOUS_MANAGER"), controllerFlags(ns))
			defer func() { kill(operator) }()
			install(ctx, ns, "10.3.0")
			createdJobs := watchJobs(ctx, ns)

			// The previous release is killed when it reaches the step.
			upgradeUntilStep(ctx, ns, "10.5.0", step)
			kill(operator)
			stoppedAt, _ := at(ctx, ns)
			GinkgoWriter.Printf("the previous release stopped at %s\n", stoppedAt)

			// The current release finishes the upgrade.
			operator = managerWith(controllerFlags(ns))
			awaitRunningVersion(ctx, ns, "10.5.0")
			ready(ctx, ns)

			Expect(createdJobs.all()).To(HaveExactElements(
				"10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations",
				"10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations",
			), "after a change of the manager in step %s", step)
		})
	}, NodeTimeout(20*time.Minute))
})

var _ = Describe("An instance that the previous release installed", func() {
	DescribeTable("keeps its pods and Ready, and runs no Job", func(ctx context.Context, cleanUpJobs bool) {
		skipUnlessSet("PREVIOUS_MANAGER")
		ns := namespace(ctx)
		operator := startManager(os.Getenv("PREVIOUS_MANAGER"), controllerFlags(ns))
		defer func() { kill(operator) }()

		By("installing it with the previous release")
		install(ctx, ns, "10.4.0")
		core := ready(ctx, ns)
		atRest(ctx, core)

		// Ready follows the pod of the migrations, and can be True a moment before their Job is on record.
		completedJobs := func() []v2alpha1.CompletedJob { return ready(ctx, ns).Status.CompletedJobs }
		eventually(ctx, completedJobs).Should(ContainElement(HaveField("Name", HavePrefix("instance-migrations"))))

		By("stopping the previous release")
		kill(operator)
		if cleanUpJobs {
			withPods := client.PropagationPolicy(metav1.DeletePropagationBackground)
			Expect(cluster.DeleteAllOf(ctx, &batchv1.Job{}, client.InNamespace(ns), withPods)).To(Succeed())
		}
		objects := func() []string { return state(ctx, core) }
		objectsBefore := objects()
		readyBefore := *apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)

		By("starting the current release, and waiting until it has restored a deleted Service")
		gitaly := &corev1.Service{Namespace: ns, Name: "instance-gitaly"}
		Expect(cluster.Delete(ctx, gitaly)).To(Succeed())
		operator = managerWith(controllerFlags(ns))
		eventually(ctx, objects).Should(ContainElement("v1/Service instance-gitaly"))

		By("changing nothing else")
		Consistently(objects).WithTimeout(10 * time.Second).WithPolling(time.Second).Should(Equal(objectsBefore))
		Expect(ready(ctx, ns).Status.Conditions).To(ContainElement(readyBefore))
	},
		Entry("with its migrations Job", false),
		Entry("after its Jobs were cleaned up", true),
	)
})

// upgradeUntilStep begins an upgrade with slow migrations, and returns when the status shows a step.
func upgradeUntilStep(ctx context.Context, ns, version string, step v2alpha1.UpgradeStep) {
	GinkgoHelper()
	updates := watchObjects(ctx, &v2alpha1.GitLabCoreList{}, client.InNamespace(ns))
	change(ctx, ns, version, map[string]string{simulated: "slow", "portcullis.dev/simulate-delay": "1s"})

	isAtStep := func(event watch.Event) bool {
		core, ok := event.Object.(*v2alpha1.GitLabCore)
		return ok && core.Status.Upgrade != nil && core.Status.Upgrade.Step == step
	}
	Eventually(updates.ResultChan()).WithContext(ctx).WithTimeout(8*time.Minute).
		Should(Receive(Satisfy(isAtStep)), "the upgrade did not reach step %s", step)
}

// awaitRunningVersion waits until status.version is the wanted one.
func awaitRunningVersion(ctx context.Context, ns, want string) {
	GinkgoHelper()
	Eventually(func() string {
		_, version := at(ctx, ns)
		return version
	}).WithContext(ctx).WithTimeout(8 * time.Minute).WithPolling(time.Second).Should(Equal(want))
}
