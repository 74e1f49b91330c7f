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
		previous := os.Getenv("PREVIOUS_MANAGER")
		if previous == "" {
			Skip("PREVIOUS_MANAGER names the manager of the previous release")
		}
		steps := slices.Concat([]v2alpha1.UpgradeStep{v2alpha1.UpgradePreflight}, upgrade.Steps())
		namespaces := map[v2alpha1.UpgradeStep]string{}
		for _, step := range steps {
			namespaces[step] = namespace(ctx)
		}
		spec.SideBySide(steps, func(step v2alpha1.UpgradeStep) {
			ns := namespaces[step]
			flags := []string{"--webhook-port", "0", "--watch-namespaces", ns}
			running := startManager(previous, flags)
			defer func() { kill(running) }()
			install(ctx, ns, "10.3.0")
			seen := watchJobs(ctx, ns)
			changes := watchObjects(ctx, &v2alpha1.GitLabCoreList{}, client.InNamespace(ns))
			change(ctx, ns, "10.5.0", map[string]string{simulated: "slow", "portcullis.dev/simulate-delay": "1s"})
			Eventually(changes.ResultChan()).WithContext(ctx).WithTimeout(8 * time.Minute).Should(Receive(Satisfy(func(e watch.Event) bool {
				core, ok := e.Object.(*v2alpha1.GitLabCore)
				return ok && core.Status.Upgrade != nil && core.Status.Upgrade.Step == step
			})))
			kill(running)
			place, _ := at(ctx, ns)
			GinkgoWriter.Printf("the previous release stopped at %s\n", place)
			running = managerWith(flags)
			Eventually(func() string { _, runs := at(ctx, ns); return runs }).
				WithContext(ctx).WithTimeout(8 * time.Minute).WithPolling(time.Second).Should(Equal("10.5.0"))
			ready(ctx, ns)
			Expect(seen.all()).To(HaveExactElements("10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations",
				"10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations"))
		})
	}, NodeTimeout(20*time.Minute))
})

var _ = Describe("An instance that the previous release installed", func() {
	DescribeTable("keeps its pods and Ready, and runs no Job", func(ctx context.Context, cleanUpJobs bool) {
		previous := os.Getenv("PREVIOUS_MANAGER")
		if previous == "" {
			Skip("PREVIOUS_MANAGER names the manager of the previous release")
		}
		ns := namespace(ctx)
		flags := []string{"--webhook-port", "0", "--watch-namespaces", ns}
		running := startManager(previous, flags)
		defer func() { kill(running) }()

		install(ctx, ns, "10.4.0")
		core := ready(ctx, ns)
		atRest(ctx, core)

		// Ready follows the pod of the migrations, and can be True a moment before their Job is on record.
		eventually(ctx, func() []v2alpha1.CompletedJob { return ready(ctx, ns).Status.CompletedJobs }).
			Should(ContainElement(HaveField("Name", HavePrefix("instance-migrations"))))
		kill(running)
		if cleanUpJobs {
			withPods := client.PropagationPolicy(metav1.DeletePropagationBackground)
			Expect(cluster.DeleteAllOf(ctx, &batchv1.Job{}, client.InNamespace(ns), withPods)).To(Succeed())
		}
		before := state(ctx, core)
		readyBefore := *apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)

		// The Service comes back once the new manager applies the release.
		gitaly := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "instance-gitaly"}}
		Expect(cluster.Delete(ctx, gitaly)).To(Succeed())
		running = managerWith(flags)
		objects := func() []string { return state(ctx, core) }
		eventually(ctx, objects).Should(ContainElement("v1/Service instance-gitaly"))

		Consistently(objects).WithTimeout(10 * time.Second).WithPolling(time.Second).Should(Equal(before))
		Expect(ready(ctx, ns).Status.Conditions).To(ContainElement(readyBefore))
	},
		Entry("with its migrations Job", false),
		Entry("after its Jobs were cleaned up", true),
	)
})
