package gitlabcore_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("Beside Kubernetes' CronJob controller, an instance", Label("slow"), func() {
	It("reports a hanging backup, until the Job of the printed command succeeds", func(ctx context.Context) {
		kubeconfig := startCronJobController(ctx)
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, `
gitlab:
  toolbox:
    enabled: true
    backups:
      objectStorage: {config: {secret: storage, key: password}}
      cron: {enabled: true, schedule: "0 `+time.Now().UTC().Add(12*time.Hour).Format("15")+` * * *"}`)
		gitlab.install(ctx)
		expectNoNotices(gitlab.reconcile(ctx))

		By("letting the controller catch up on a backup, which hangs, three days after the last success")
		cronJob := &batchv1.CronJob{}
		readStatus := func() batchv1.CronJobStatus {
			gitlab.mustGet(ctx, cronJob, "instance-toolbox-backup")
			return cronJob.Status
		}
		readStatus()
		longAgo := metav1.NewTime(time.Now().AddDate(0, 0, -3))
		cronJob.Status = batchv1.CronJobStatus{LastScheduleTime: &longAgo, LastSuccessfulTime: &longAgo}
		mustUpdateStatus(ctx, cronJob)
		Eventually(readStatus, time.Minute).Should(HaveField("Active", HaveLen(1)))

		gitlab.advanceClock(noticeInterval)
		core := gitlab.reconcile(ctx)
		expectReady(core)
		message := expectTrue(core, v2alpha1.ConditionBackupOverdue, v2alpha1.ReasonBackupLate)
		gitlab.expectEvents(v2alpha1.ConditionBackupOverdue, HaveLen(1))

		By("deleting that Job, and running the command")
		hanging := &batchv1.Job{ObjectMeta: objectMeta(gitlab.namespace, cronJob.Status.Active[0].Name)}
		mustDelete(ctx, hanging, client.PropagationPolicy(metav1.DeletePropagationBackground))
		_, command, _ := strings.Cut(message, "run: kubectl ")
		arguments := append(strings.Fields(command), "--kubeconfig", kubeconfig, "--cache-dir", GinkgoT().TempDir())
		output, err := exec.CommandContext(ctx, assetPath("kubectl"), arguments...).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", output)

		By("letting the new Job succeed")
		Expect(world.EndJobs(ctx, w.Live, gitlab.namespace)).To(Succeed())
		Eventually(
			readStatus,
			time.Minute,
		).Should(HaveField("LastSuccessfulTime.Time", BeTemporally(">", longAgo.Add(time.Hour))))
		gitlab.advanceClock(noticeInterval)
		expectNoNotices(gitlab.reconcile(ctx))
	})
})

func assetPath(program string) string { return filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), program) }

// startCronJobController gives the spec an API server of its own, because the controller would start the CronJobs
// of other specs. It returns the kubeconfig of that server.
func startCronJobController(ctx context.Context) string {
	GinkgoHelper()
	program := assetPath("kube-controller-manager")
	if _, err := os.Stat(program); err != nil {
		Skip("KUBEBUILDER_ASSETS has no kube-controller-manager")
	}

	tb := GinkgoTB()
	shared := w
	DeferCleanup(func() { w = shared })
	server := world.Start(tb, world.Own(tb))
	w = engines.New(tb, server, build.Catalogue(tb, build.Archives(tb, charts.GitLab(), "10.4.0")))

	kubeconfig := filepath.Join(tb.TempDir(), "kubeconfig")
	w.WriteKubeconfig(GinkgoTB(), kubeconfig)

	cmd := exec.CommandContext(context.WithoutCancel(ctx), program,
		"--kubeconfig="+kubeconfig, "--controllers=cronjob", "--leader-elect=false", "--secure-port=0")
	cmd.Env = append(os.Environ(), "TZ=UTC")
	cmd.Stderr = GinkgoWriter
	Expect(cmd.Start()).To(Succeed())
	DeferCleanup(func() {
		Expect(cmd.Process.Kill()).To(Succeed())
		_ = cmd.Wait() // It was killed.
	})
	return kubeconfig
}
