package harbor_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

var _ = Describe("On any Harbor, a Robot and every other kind from the previous manager", Label("slow"), func() {
	It("cause no write to Harbor, and keep their Secrets", func(ctx context.Context) {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER is not set")
		}

		env := open(ctx)
		env.addAccount(ctx, "unknown", 30)
		env.supply(ctx, env.addAccount(ctx, "adopted", 30))
		added := env.agedRobotWithToken(ctx, "added", -1, "")
		shortened := env.agedRobotWithToken(ctx, "shortened", 365, `,"duration":365`)
		resources := []lifecycle.Managed{
			added,
			shortened,
			env.systemRobot("renewed", `"duration":90,"pullSecret":"pull","tokenNonce":"1"`),
			env.systemRobot("supplied", `"duration":90,`+fromMine),
			env.systemRobot("disabled", `"disable":true`),
			env.systemRobot("adopted", adopting+","+fromMine),
			env.systemRobot("unknown", adopting+`,"duration":30`),
		}
		others := env.oneOfEachKind()

		By("letting the previous manager make every resource Ready")
		stop := env.startPreviousManager(ctx)
		for _, resource := range resources {
			create(ctx, resource)
			awaitReady(ctx, resource)
		}
		for _, robot := range []lifecycle.Managed{added, shortened} {
			patchSpec(ctx, robot, `"duration":90`)
			awaitReady(ctx, robot)
		}
		for _, resource := range others {
			create(ctx, resource)
			awaitReady(ctx, resource)
		}
		resources = append(resources, others...)
		stop()
		secrets := env.secretData(ctx)

		By("reconciling with this operator, at once and ten days later")
		env.reconcileWithoutWrites(ctx, resources...)
		env.later(10 * day)
		env.reconcileWithoutWrites(ctx, resources...)

		Expect(env.secretData(ctx)).To(Equal(secrets))
	})
})

var _ = Describe("On any Harbor, a RetentionPolicy that the previous manager armed", Label("slow"), func() {
	DescribeTable("stays until its resource is deleted", func(ctx context.Context, fields string, isAdopted bool) {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER is not set")
		}

		env := open(ctx)
		project := env.alphaProject().(*v1alpha1.Project)
		env.createReady(ctx, project)
		env.pushReleasesAndBuilds(ctx)
		if isAdopted {
			env.createPolicyByHand(ctx, project, "pr-*")
		}

		stop := env.startPreviousManager(ctx)
		policy := env.retentionPolicy(fields)
		create(ctx, policy)
		Eventually(func() *v1alpha1.RetentionHold {
			reload(ctx, policy)
			return policy.Status.Held
		}).WithTimeout(time.Minute).ShouldNot(BeNil())
		patchSpec(ctx, policy, `"acceptRules":"`+policy.Status.Held.Digest+`"`)
		awaitReady(ctx, policy)
		stop()

		env.reconcileWithoutWrites(ctx, policy)
		env.later(day)
		env.reconcileWithoutWrites(ctx, policy)
		Expect(env.scheduleInHarbor()).To(Equal(yearly))
		expectNoCondition(policy, v1alpha1.ConditionRuleUnmatched)

		env.deleteAndExpectGone(ctx, policy)
		Expect(env.scheduleInHarbor()).To(BeEmpty())
	},
		Entry("with misread rules that delete releases", retentionSpec(yearly, keepNewestOf(3, "pr-*")), false),
		Entry("with a rule that matches nothing", retentionSpec(yearly, keepNewest(3), keepTags("lts-*")), false),
		Entry("on an adopted schedule", adopting+","+retentionSpec(noSchedule, keepNewest(3)), true),
	)
})

var _ = Describe("On any Harbor, a policy that sends and that the previous manager adopted", Label("slow"), func() {
	DescribeTable("gets no write until its resource is deleted",
		func(ctx context.Context, kindName, fields string, wantEnabled bool) {
			if os.Getenv("PREVIOUS_MANAGER") == "" {
				Skip("PREVIOUS_MANAGER is not set")
			}

			env := openPolicyStage(ctx, kindName, true)
			stop := env.startPreviousManager(ctx)
			policy := env.adopter(fields)
			create(ctx, policy)
			awaitReady(ctx, policy)
			stop()

			env.reconcileWithoutWrites(ctx, policy)
			env.deleteAndExpectGone(ctx, policy)

			Expect(env.runs()).To(Equal(wantEnabled), "the policy is enabled")
		},
		Entry("as a webhook with another target", "WebhookPolicy",
			`,"targets":[{"type":"http","address":"https://partner.example.com/hook"}]`, false),
		Entry("as a mirror with another description", "ReplicationPolicy", `,"description":"ours"`, true),
	)
})

// agedRobotWithToken creates an account that is 50 days old in the simulator, and returns a Robot that adopts it
// with its token.
func (s *stage) agedRobotWithToken(ctx context.Context, name string, days int, fields string) lifecycle.Managed {
	GinkgoHelper()

	s.harbor.Advance(-50 * day)
	token := s.addAccount(ctx, name, days)
	s.harbor.Advance(50 * day)

	create(ctx, &corev1.Secret{ObjectMeta: s.at(name), StringData: map[string]string{"secret": token}})
	return s.systemRobot(name, adopting+`,"tokenFrom":{"name":"`+name+`"}`+fields)
}

// awaitReady waits until a running manager has made the current spec of a resource Ready.
func awaitReady(ctx context.Context, resource lifecycle.Managed) {
	GinkgoHelper()

	Eventually(func(g Gomega) {
		reload(ctx, resource)
		ready := conditionOf(resource, "Ready")
		g.Expect(ready.Status).To(Equal(metav1.ConditionTrue), "%s: %s", kindNameOf(resource), ready.Message)
		g.Expect(ready.ObservedGeneration).To(Equal(resource.GetGeneration()))
	}).WithTimeout(time.Minute).WithPolling(100 * time.Millisecond).Should(Succeed())
}

// oneOfEachKind returns the samples of all kinds that Harbor supports, each after its parents.
func (s *stage) oneOfEachKind() []lifecycle.Managed {
	var resources []lifecycle.Managed
	seen := map[string]bool{}
	for _, kindName := range names() {
		for _, resource := range s.samples()[kindName].withParents() {
			key := kindNameOf(resource) + "/" + resource.GetName()
			if !seen[key] && s.supportsKind(kindName) && kindName != "Configuration" {
				resources = append(resources, resource)
				seen[key] = true
			}
		}
	}

	// This sample comes last, because it makes Harbor read-only.
	return append(resources, s.sampleResource("Configuration"))
}

// secretData returns the data of each Secret in the stage's namespace, except for the operator's own records.
func (s *stage) secretData(ctx context.Context) map[string]map[string][]byte {
	GinkgoHelper()

	var list corev1.SecretList
	Expect(w.Live.List(ctx, &list, client.InNamespace(s.namespace))).To(Succeed())

	data := map[string]map[string][]byte{}
	for i := range list.Items {
		if list.Items[i].Type != v1alpha1.SecretTypeOwnership {
			data[list.Items[i].Name] = list.Items[i].Data
		}
	}
	return data
}

// startPreviousManager runs PREVIOUS_MANAGER on the stage's namespace, until stop is called or the spec ends.
func (s *stage) startPreviousManager(ctx context.Context) (stop func()) {
	GinkgoHelper()

	kubeconfig := filepath.Join(GinkgoT().TempDir(), "kubeconfig")
	w.WriteKubeconfig(GinkgoTB(), kubeconfig)

	manager := exec.CommandContext(ctx, os.Getenv("PREVIOUS_MANAGER"),
		"--kubeconfig", kubeconfig, "--watch-namespaces", s.namespace, "--trusted-registries", "127.0.0.1",
		"--webhook-port", "0", "--metrics-bind-address", "0", "--health-probe-bind-address", "0")
	manager.Stdout = GinkgoWriter
	manager.Stderr = GinkgoWriter
	Expect(manager.Start()).To(Succeed())

	return func() {
		Expect(manager.Process.Kill()).To(Succeed())
		_ = manager.Wait() // It reports the kill.
	}
}
