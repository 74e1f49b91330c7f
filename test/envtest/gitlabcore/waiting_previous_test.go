package gitlabcore_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// The previous release runs as a process, and the current reconcilers take turns with it.
var _ = Describe("A change that the previous release left waiting", Label("waits", "slow"), func() {
	for _, minor := range []string{minorWithHook, minorWithGenerator} {
		for _, wait := range kindsOfWait() {
			name := fmt.Sprintf("keeps pods and keys through an update and a rollback: chart %s, %s", minor, wait.name)
			It(name, func(ctx context.Context) { replaceManagerDuring(ctx, minor, wait) })
		}
	}
})

var _ = Describe("A moved key that the previous release has postponed", Label("waits", "slow"), func() {
	It("stays away from the running chart, and is applied by the upgrade", func(ctx context.Context) {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER is not set")
		}
		gitlab := rejectedForOldKey(ctx, byVersionRef, approvalGate)
		gitlab.patch(ctx, movedKey)

		stop := gitlab.startPreviousManager(ctx, chartsWithMovedKey())
		awaitsApproval := kindOfWait{
			condition: v2alpha1.ConditionUpgradeable,
			reason:    v2alpha1.ReasonWaitingForApproval,
		}
		gitlab.awaitPreviousManager(ctx, awaitsApproval)
		stop()
		Expect(gitlab.core(ctx).Status.Upgrade).To(HaveField("ValuesHeld", true))

		gitlab.startOperator()
		gitlab.settle(ctx)
		expectMoveToWaitFor(ctx, gitlab, approvalGate)
	})
})

func replaceManagerDuring(ctx context.Context, minor string, wait kindOfWait) {
	if os.Getenv("PREVIOUS_MANAGER") == "" {
		Skip("PREVIOUS_MANAGER is not set")
	}

	By("installing and beginning the wait with the previous release")
	gitlab := uninstalledTwin(ctx, minor)
	gitlab.repositoryDown = wait.reason == v2alpha1.ReasonRepositoryUnreachable
	stop := gitlab.startPreviousManager(ctx, twinCharts())
	gitlab.install(ctx)
	stop()

	// The process is stopped, so that it sees the change as one edit.
	wait.begin(ctx, gitlab)
	stop = gitlab.startPreviousManager(ctx, twinCharts())
	gitlab.awaitPreviousManager(ctx, wait)
	stop()
	before := gitlab.podsAndKeys(ctx)

	By("updating the operator")
	gitlab.restartOperator()
	gitlab.settle(ctx)
	gitlab.expectFalse(ctx, wait.condition, wait.reason)
	Expect(differences(before, gitlab.podsAndKeys(ctx))).To(BeEmpty())

	By("rolling the operator back")
	stop = gitlab.startPreviousManager(ctx, twinCharts())
	gitlab.awaitPreviousManager(ctx, wait)
	stop()
	Expect(differences(before, gitlab.podsAndKeys(ctx))).To(BeEmpty())

	By("updating it again, and editing a value")
	gitlab.restartOperator()
	gitlab.take(ctx, actionStep{do: applyMaxReplicas(5).do})
	isApplied := gitlab.maxReplicas(ctx) == 5
	Expect(isApplied).To(Equal(!wait.holdsValues), "whether the value is applied")
}

// startPreviousManager runs PREVIOUS_MANAGER on the twin's namespace, in place of the current reconcilers.
func (t *twin) startPreviousManager(ctx context.Context, charts fs.FS) (stop func()) {
	GinkgoHelper()
	t.stopOperator()
	folder := GinkgoT().TempDir()
	Expect(os.CopyFS(folder, charts)).To(Succeed())

	manager := exec.CommandContext(ctx, os.Getenv("PREVIOUS_MANAGER"),
		"--kubeconfig", filepath.Join(t.dir, "kubeconfig"), "--watch-namespaces", t.namespace,
		"--webhook-port", "0", "--metrics-bind-address", "0", "--health-probe-bind-address", "0")
	manager.Env = append(os.Environ(), "ENABLE_BRIDGE=true", "ENABLE_DYNAMIC_CHART_PULL=false", "HELM_CHARTS="+folder,
		"GITLAB_MANAGER_SERVICE_ACCOUNT=gitlab-manager")
	if t.repositoryDown {
		closedPort := fmt.Sprintf("https://127.0.0.1:%d", servers.FreePort(GinkgoTB()))
		manager.Env = append(manager.Env, "ENABLE_DYNAMIC_CHART_PULL=true", "DYNAMIC_CHART_REPOSITORY="+closedPort)
	}
	manager.Stdout = GinkgoWriter
	manager.Stderr = GinkgoWriter
	Expect(manager.Start()).To(Succeed())

	return func() {
		Expect(manager.Process.Kill()).To(Succeed())
		_ = manager.Wait() // It reports the kill.
	}
}

// awaitPreviousManager returns once the process has reconciled twice on request, and reports the wait.
func (t *twin) awaitPreviousManager(ctx context.Context, wait kindOfWait) {
	GinkgoHelper()
	for range 2 {
		request := time.Now().Format(time.RFC3339Nano)
		t.patch(ctx, fmt.Sprintf("metadata: {annotations: {%s: %q}}", v2alpha1.AnnotationReconcileRequest, request))

		Eventually(func(g Gomega) {
			t.reconcileUntilIdle(ctx)
			status := t.core(ctx).Status
			g.Expect(status.LastHandledReconcileAt).To(Equal(request))
			reported := apimeta.FindStatusCondition(status.Conditions, wait.condition)
			g.Expect(reported).To(HaveField("Reason", wait.reason))
			g.Expect(status.Conditions).NotTo(ContainElement(HaveField("Reason", v2alpha1.ReasonHooksRunning)))
		}).WithTimeout(woken).WithPolling(200 * time.Millisecond).Should(Succeed())
	}
}

// podsAndKeys returns a snapshot that changes with any workload, generated Secret or given Secret.
func (t *twin) podsAndKeys(ctx context.Context) map[string]string {
	GinkgoHelper()
	snapshot := map[string]string{"workloads": fmt.Sprint(t.workloadStates(ctx))}
	for _, secret := range t.list(ctx, "v1/Secret") {
		name := secret.GetName()
		if name != "gitlab-last-applied" && name != "gitlab-gitlabcore-secret-digests" {
			snapshot[name] = fmt.Sprint(secret.Object["data"])
		}
	}
	return snapshot
}
