//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// unattendedValues hold back the pods of all Jobs that are made of the migrations, so that the spec decides how they end.
const unattendedValues = `{"installCertmanager": false, "nginx-ingress": {"enabled": false}, "gitlab-runner": {"install": false},
  "prometheus": {"install": false}, "registry": {"enabled": false}, "postgresql": {"install": false}, "redis": {"install": false},
  "gitlab": {"gitaly": {"persistence": {"enabled": false}}, "migrations": {"backoffLimit": 0, "podAnnotations": {"portcullis.dev/simulate": "hang"}},
    "toolbox": ` + backupStorage + `},
  "global": {"psql": {"port": %d}, "redis": {"port": %d}, "minio": {"enabled": false},
    "ingress": {"enabled": true, "class": "nginx", "configureCertmanager": false, "tls": {"secretName": "tls"}}}}`

// unattended is an instance with real servers, and the kubelet of its migrations and preflights.
type unattended struct {
	ns, metrics       string
	postgresql, redis int
	// failing is part of the name of the next migrations pod that fails.
	failing string
}

// runPods ends the pods that are held back. A preflight runs its real script.
func (u *unattended) runPods(ctx context.Context, g Gomega) {
	var pods corev1.PodList
	g.Expect(cluster.List(ctx, &pods, client.InNamespace(u.ns), client.MatchingLabels{"app": "migrations"})).To(Succeed())
	for _, pod := range pods.Items {
		if pod.Status.Phase != corev1.PodPending || len(pod.Status.ContainerStatuses) == 0 {
			continue
		}
		ended, fails := corev1.ContainerStateTerminated{}, u.failing != "" && strings.Contains(pod.Name, u.failing)
		if strings.Contains(pod.Name, "-preflight-") {
			ended = u.preflight(pod)
		} else if fails {
			ended.ExitCode = 3
		}
		ended.StartedAt, ended.FinishedAt = metav1.Now(), metav1.Now()
		before := pod.DeepCopy()
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &ended}
		if pod.Status.Phase = corev1.PodSucceeded; ended.ExitCode != 0 {
			pod.Status.Phase = corev1.PodFailed
		}
		g.Expect(cluster.Status().Patch(ctx, &pod, client.MergeFrom(before))).To(Succeed())
		if fails {
			u.failing = ""
		}
	}
}

func (u *unattended) preflight(pod corev1.Pod) corev1.ContainerStateTerminated {
	templates := servers.Files(&corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec})
	if os.Getenv("PUBLISHED_CHARTS") == "" {
		templates = servers.Templates(u.postgresql, u.redis)
	}
	ended, log := servers.Container{
		Args: pod.Spec.Containers[0].Args, Templates: templates, PostgreSQLPassword: servers.Password, RedisPassword: servers.Password,
	}.Run(GinkgoTB())
	GinkgoWriter.Printf("pod %s:\n%s", pod.Name, log)
	return ended
}

// until runs the pods until a condition has a reason, and returns what portcullis status says then.
func (u *unattended) until(ctx context.Context, conditionType, reason string) status.Instance {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		u.runPods(ctx, g)
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: u.ns, Name: "instance"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(ContainElement(And(
			HaveField("Type", conditionType), HaveField("Reason", reason), HaveField("ObservedGeneration", core.Generation))))
	}).Should(Succeed())
	GinkgoWriter.Printf("%s\n", output(ctx, "PORTCULLIS", "status", "instance", "-n", u.ns))
	var report status.Report
	Expect(json.Unmarshal(output(ctx, "PORTCULLIS", "status", "instance", "-n", u.ns, "-o", "json"), &report)).To(Succeed())
	return report.Instances[0]
}

// firing expects exactly these alerts, should the manager's metrics stay as they are for twenty minutes.
func (u *unattended) firing(ctx context.Context, alerts ...string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+u.metrics+"/metrics", nil)
		g.Expect(err).NotTo(HaveOccurred())
		response, err := http.DefaultClient.Do(request)
		g.Expect(err).NotTo(HaveOccurred())
		defer func() { _ = response.Body.Close() }()
		scrape, err := io.ReadAll(response.Body)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(promtool.CheckFiring(ctx, string(scrape), u.ns, 20*time.Minute, alerts...)).To(Succeed())
	}).WithContext(ctx).WithTimeout(time.Minute).WithPolling(time.Second).Should(Succeed())
}

func problem(reason, cause string) OmegaMatcher {
	return ContainElement(And(
		HaveField("Reason", reason), HaveField("Cause", ContainSubstring(cause)), HaveField("Commands", ContainElement(HavePrefix("kubectl logs")))))
}

var _ = Describe("An upgrade that is left unattended", func() {
	It("waits for its window, stops on PostgreSQL 16, backs up and survives a failed migration, from 9.11.4 to 10.3.0", func(ctx context.Context) {
		if missing := servers.Missing(); missing != "" {
			Skip(missing)
		} else if !promtool.Installed() {
			Skip(promtool.Missing)
		} else if os.Getenv("PORTCULLIS") == "" {
			Skip("PORTCULLIS names that command (task test:e2e)")
		}
		postgresql := servers.StartPostgreSQL(GinkgoTB(), 16, servers.FreePort(GinkgoTB()))
		u := &unattended{ns: namespace(ctx), metrics: freeAddress(), postgresql: postgresql.Port, redis: servers.StartRedis(GinkgoTB())}
		DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", u.ns, "--metrics-bind-address", u.metrics}, "HELM_CHARTS="+chartsFrom9()))
		serverSecrets(ctx, u.ns)
		opens := time.Now().UTC().Add(12 * time.Hour).Truncate(time.Hour)
		core := instance(u.ns)
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 9}
		core.Spec.PostgreSQL.Host, core.Spec.Redis.Host = "127.0.0.1", "127.0.0.1"
		core.Spec.Chart.Values = build.Values(fmt.Sprintf(unattendedValues, u.postgresql, u.redis))
		core.Spec.Upgrade = &v2alpha1.Upgrade{
			Window: &v2alpha1.MaintenanceWindow{Schedule: fmt.Sprintf("0 %d * * *", opens.Hour()), Duration: "2h"},
			Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true},
		}
		Expect(cluster.Create(ctx, core)).To(Succeed())
		Expect(u.until(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded).Version).To(Equal("9.11.4"))
		templates := podTemplates(ctx, u.ns)

		By("waiting for the window")
		Expect(patchSpec(ctx, u.ns, `{"version":{"major":10}}`)).To(Succeed())
		u.until(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForWindow)
		says := u.until(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect([]string{says.Version, says.TargetVersion}).To(Equal([]string{"9.11.4", "10.3.0"}))
		Expect(says.Upgrade).To(And(HaveField("State", status.Waiting), HaveField("NextWindow.Time", BeTemporally("==", opens)), HaveField("Hops", HaveLen(4))))
		u.firing(ctx)

		By("stopping on PostgreSQL 16 with nothing changed")
		Expect(patchSpec(ctx, u.ns, `{"upgrade":{"window":{"schedule":"0 * * * *"}}}`)).To(Succeed())
		u.until(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed)
		says = u.until(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect(says.Problems).To(problem(v2alpha1.ReasonPreflightFailed, "PostgreSQL has version 16, and the new GitLab needs 17"))
		Expect(says.Upgrade).To(And(HaveField("State", status.Failed), HaveField("Step", "Preflight")))
		Expect(podTemplates(ctx, u.ns)).To(BeComparableTo(templates))
		Expect(reports(ctx, u.ns, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed).Status.RanVersion()).To(Equal("9.11.4"))
		u.firing(ctx, "GitLabUpgradeBlocked")

		By("going on with PostgreSQL 17, until a migration fails")
		postgresql.Stop()
		servers.StartPostgreSQL(GinkgoTB(), 17, u.postgresql)
		u.failing = "-all-"
		retry := `{"metadata":{"annotations":{"` + v2alpha1.AnnotationReconcileRequest + `":"now"}}}`
		Expect(cluster.Patch(ctx, core, client.RawPatch(types.MergePatchType, []byte(retry)))).To(Succeed())
		says = u.until(ctx, v2alpha1.ConditionStalled, v2alpha1.ReasonMigrationsFailed)
		Expect(says.Problems).To(problem(v2alpha1.ReasonMigrationsFailed, "exit code 3"))
		step := func(name string, state status.State) OmegaMatcher {
			return And(HaveField("Name", name), HaveField("State", state), HaveField("Warning", ""))
		}
		// A simulated pod reports no archive.
		backup := And(HaveField("Name", "Backup"), HaveField("State", status.Complete), HaveField("Warning", ContainSubstring("not verified")))
		Expect(says.Upgrade.Hops[0].Steps).To(HaveExactElements(step("Window", status.Complete), step("Preflight", status.Complete),
			backup, step("PreMigrations", status.Complete), step("Rollout", status.Complete), step("Migrations", status.Failed)))
		u.firing(ctx, "PortcullisResourceStalled")

		By("running the commands that the status gives")
		for _, command := range says.Problems[0].Commands {
			if words := strings.Fields(command); words[1] == "logs" {
				Expect(cluster.Get(ctx, client.ObjectKey{Namespace: words[3], Name: words[4]}, &corev1.Pod{})).To(Succeed(), "the pod stays for its log")
			} else if words[1] == "delete" {
				job := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}}
				job.Namespace, job.Name = words[4], words[5]
				Expect(cluster.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
			}
		}
		u.until(ctx, v2alpha1.ConditionProgressing, v2alpha1.ReasonUpgradeComplete)
		says = u.until(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect(says.Version).To(Equal("10.3.0"))
		Expect(says.Upgrade.State).To(Equal(status.Complete))
		Expect(says.Upgrade.Hops[1:]).To(And(HaveLen(3), HaveEach(HaveField("Steps", And(HaveLen(6), HaveEach(HaveField("State", status.Complete)))))))
		u.firing(ctx)
	}, NodeTimeout(25*time.Minute))
})
