package gitlabcore_test

import (
	"context"
	"fmt"
	"math/rand/v2"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// versionNaming is a way to ask for the next chart.
type versionNaming struct {
	name string
	// installed is merged into the GitLabCore before it is created.
	installed string
	request   func(context.Context, *twin)
}

var (
	byStaticVersion = versionNaming{
		name:      "Static",
		installed: "{}",
		request:   patching("spec: {version: {version: " + chartWithNewKey + "}}"),
	}
	byVersionRef = versionNaming{name: "versionRef", installed: useVersionRef, request: writeNextVersion}
	byLatest     = versionNaming{
		name:      "Latest",
		installed: "{}",
		request:   patching("spec: {version: {type: Latest, major: 10, version: null}}"),
	}
)

// upgradeGate is something that an upgrade waits for.
type upgradeGate struct {
	name string
	// spec returns the patch that closes the gate.
	spec func() string
	open func(context.Context, *twin)
}

var (
	windowGate   = upgradeGate{name: "a window", spec: closedWindow, open: annotatingNextChart("upgrade-now")}
	approvalGate = upgradeGate{
		name: "an approval",
		spec: func() string { return requireApproval },
		open: annotatingNextChart("approve-upgrade"),
	}
	backupGate = upgradeGate{
		name: "a backup",
		spec: func() string { return "spec: {upgrade: {backup: {enabled: true}}}" },
		open: func(_ context.Context, t *twin) { t.stallJobsMatching = "" },
	}
)

func annotatingNextChart(key string) func(context.Context, *twin) {
	return patching(fmt.Sprintf("metadata: {annotations: {operator.gitlab.com/%s: %s}}", key, chartWithNewKey))
}

var _ = Describe("A key that has moved in the next chart", Label("waits"), func() {
	It("does not reach the running chart", Label("guard"), func(ctx context.Context) {
		gitlab := rejectedForOldKey(ctx, byVersionRef, windowGate)

		gitlab.administrator.patchAndSettle(ctx, movedKey)

		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForWindow)
		Expect(message).To(ContainSubstring("ConfigMap gitlab-door"))
		Expect(message).NotTo(ContainSubstring(doorAddress))
		expectMoveToWaitFor(ctx, gitlab, windowGate)
	})

	// The combinations share the seeds of -waits, and each draws other actions from a seed.
	namings := []versionNaming{byStaticVersion, byVersionRef, byLatest}
	gates := []upgradeGate{windowGate, approvalGate, backupGate}
	for i, naming := range namings {
		for j, gate := range gates {
			It(fmt.Sprintf("waits for %s with %s, whatever came before", gate.name, naming.name), Label("slow"),
				func(ctx context.Context) {
					seedCount := max(*waitCount/(len(namings)*len(gates)), 1)
					for seed := *firstWait; seed < *firstWait+seedCount; seed++ {
						By(fmt.Sprint("seed ", seed))
						gitlab := rejectedForOldKey(ctx, naming, gate)
						random := rand.New(rand.NewPCG(uint64(seed), uint64(i*len(gates)+j)))
						takeActionsDuringRejection(ctx, gitlab, random)

						gitlab.patchAndSettle(ctx, movedKey)

						expectMoveToWaitFor(ctx, gitlab, gate)
					}
				})
		}
	}

	DescribeTable("waits although the edit came with a slip", Label("slow"),
		func(ctx context.Context, slip string) {
			gitlab := rejectedForOldKey(ctx, byLatest, approvalGate)
			gitlab.writeValues(ctx, "values", slip)
			gitlab.patchAndSettle(ctx, movedKey)
			gitlab.expectDoorOnChart(ctx, chartWithOldKey)

			gitlab.writeValues(ctx, "values", "{}")
			gitlab.settle(ctx)

			expectMoveToWaitFor(ctx, gitlab, approvalGate)
		},
		Entry("that both charts refuse", "gitlab: {webservice: {maxReplicas: six}}"),
		Entry("that is no YAML", "global: ["),
	)

	It("waits although the old key was added during the wait", Label("slow"), func(ctx context.Context) {
		gitlab := runningWithOldKey(ctx, requireApproval)
		gitlab.patchAndSettle(ctx, withoutOldKey)
		gitlab.take(ctx, actionStep{do: byLatest.request})
		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {"+oldKey+"}}}")

		gitlab.patchAndSettle(ctx, movedKey)

		expectMoveToWaitFor(ctx, gitlab, approvalGate)
	})

	It("waits if the hooks of an earlier edit still run", Label("slow"), func(ctx context.Context) {
		gitlab := rejectedForOldKey(ctx, byLatest, approvalGate)
		gitlab.stallJobsMatching = "-shared-secrets"
		gitlab.setMaxReplicas(ctx, "5")
		gitlab.settle(ctx)
		gitlab.expectFalse(ctx, v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)

		gitlab.stallJobsMatching = ""
		gitlab.patchAndSettle(ctx, movedKey)

		expectMoveToWaitFor(ctx, gitlab, approvalGate)
	})

	It("waits if the instance becomes unhealthy during the hooks of the next chart", Label("slow"),
		func(ctx context.Context) {
			gitlab := runningWithOldKey(ctx, "spec: {upgrade: {skipPreflight: true}}")
			gitlab.take(ctx, actionStep{do: byLatest.request})
			gitlab.stallJobsMatching = "-shared-secrets"
			gitlab.patchAndSettle(ctx, movedKey)
			gitlab.expectFalse(ctx, v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)

			gitlab.stallJobsMatching = ""
			gitlab.stallWorkloadsMatching = "gitaly"
			(&instance{namespace: gitlab.namespace}).makePodsUnavailable(ctx, "gitaly")
			gitlab.settle(ctx)

			gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonInstanceUnhealthy)
			gitlab.expectDoorOnChart(ctx, chartWithOldKey)
		})
})

var _ = Describe("An edit that follows a rejection, and is not written for the next chart", Label("waits"), func() {
	var gitlab *twin

	BeforeEach(func(ctx context.Context) {
		gitlab = runningWithOldKey(ctx, requireApproval)
		gitlab.patchAndSettle(ctx, withoutOldKey)
	})

	It("is applied if a quota had refused the dry run", Label("slow"), func(ctx context.Context) {
		quota := &corev1.ResourceQuota{ObjectMeta: objectMeta(gitlab.namespace, "jobs")}
		quota.Spec.Hard = corev1.ResourceList{"count/jobs.batch": resource.MustParse("0")}
		mustCreate(ctx, quota)
		quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard}
		mustUpdateStatus(ctx, quota)
		gitlab.take(ctx, actionStep{do: byLatest.request})
		gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)

		mustDelete(ctx, quota)
		gitlab.take(ctx, applyDatabaseHost("standby.example.com"))

		gitlab.expectReady(ctx)
	})

	It("is applied if it corrects a typo whose hooks still run", Label("slow"), func(ctx context.Context) {
		gitlab.take(ctx, actionStep{do: byLatest.request})
		gitlab.stallJobsMatching = "-shared-secrets"
		gitlab.writeValues(ctx, "values", "door: {address: wrong}")
		gitlab.settle(ctx)
		gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)

		gitlab.stallJobsMatching = ""
		gitlab.take(ctx, applyMaxReplicas(6))

		gitlab.expectReady(ctx)
	})

	It("is applied if it reverts the edit that was rejected", func(ctx context.Context) {
		gitlab.take(ctx, actionStep{do: byLatest.request})
		gitlab.writeValues(ctx, "values", oldKey)
		gitlab.settle(ctx)
		gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		gitlab.expectDoorOnChart(ctx, chartWithOldKey)

		gitlab.writeValues(ctx, "values", "{}")
		gitlab.settle(ctx)

		Expect(gitlab.objects(ctx)["ConfigMap gitlab-door"]).NotTo(ContainSubstring(doorAddress))
		gitlab.expectReady(ctx)
	})
})

// rejectedForOldKey returns an instance that has asked for the next chart without moving the key.
func rejectedForOldKey(ctx context.Context, naming versionNaming, gate upgradeGate) *twin {
	GinkgoHelper()
	gitlab := runningWithOldKey(ctx, naming.installed, gate.spec())
	gitlab.stallJobsMatching = "-backup"
	gitlab.take(ctx, actionStep{do: naming.request})

	message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
	Expect(message).To(ContainSubstring("door has moved"))
	return gitlab
}

// takeActionsDuringRejection takes two everyday actions. Each step checks that it has reached the running chart.
func takeActionsDuringRejection(ctx context.Context, gitlab *twin, random *rand.Rand) {
	for range 2 {
		action := drawOne(random, editValue, correctTypo, correctBrokenYAML, failOver, causeDrift, suspendAndRestart)
		By(action.name)
		for _, step := range action.steps {
			gitlab.take(ctx, step)
		}
	}
}

// expectMoveToWaitFor expects the live object to keep its address while the gate is closed, and after the upgrade.
func expectMoveToWaitFor(ctx context.Context, gitlab *twin, gate upgradeGate) {
	GinkgoHelper()
	By("waiting for " + gate.name)
	gitlab.expectDoorOnChart(ctx, chartWithOldKey)
	Expect(gitlab.core(ctx).Status.Upgrade).To(HaveField("ValuesHeld", true))

	gitlab.restartOperator()
	gitlab.settle(ctx)
	gitlab.expectDoorOnChart(ctx, chartWithOldKey)

	By("upgrading")
	gitlab.take(ctx, actionStep{do: gate.open})
	gitlab.expectDoorOnChart(ctx, chartWithNewKey)
	gitlab.expectReady(ctx)
}
