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
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/credentials"
	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// This file has the instance that the spec in unattended_test.go upgrades.

// unattendedValues let the pods of migrations and preflights hang, so that the spec decides how they end.
const unattendedValues = `
installCertmanager: false
nginx-ingress: {enabled: false}
gitlab-runner: {install: false}
prometheus: {install: false}
registry: {enabled: false}
postgresql: {install: false}
redis: {install: false}
gitlab:
  gitaly: {persistence: {enabled: false}}
  migrations: {backoffLimit: 0, podAnnotations: {portcullis.dev/simulate: hang}}
  toolbox: ` + backupStorage + `
global:
  psql: {port: %d}
  redis: {port: %d}
  minio: {enabled: false}
  ingress: {enabled: true, class: nginx, configureCertmanager: false, tls: {secretName: tls}}`

// unattended is an instance with a real PostgreSQL and Redis. It acts as the kubelet of its migrations and preflights.
type unattended struct {
	ns             string
	metricsAddress string
	postgresqlPort int
	redisPort      int
	// failNextPodNamed is a part of the name of the one migrations pod that is to fail.
	failNextPodNamed string
}

// installUnattended starts Redis and a manager, and creates a GitLabCore of major 9 with backups and a daily window.
func installUnattended(ctx context.Context, postgresqlPort int, windowOpens time.Time) *unattended {
	GinkgoHelper()
	gitlab := &unattended{
		ns:             namespace(ctx),
		metricsAddress: freeAddress(),
		postgresqlPort: postgresqlPort,
		redisPort:      servers.StartRedis(GinkgoTB()),
	}
	flags := append(controllerFlags(gitlab.ns), "--metrics-bind-address", gitlab.metricsAddress)
	DeferCleanup(kill, managerWith(flags, "HELM_CHARTS="+chartsFrom9()))
	serverSecrets(ctx, gitlab.ns)
	provideIngress(ctx, gitlab.ns)

	core := instance(gitlab.ns)
	core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 9}
	core.Spec.PostgreSQL.Host = "127.0.0.1"
	core.Spec.Redis.Host = "127.0.0.1"
	core.Spec.Chart.Values = build.Values(toJSON(fmt.Sprintf(unattendedValues, postgresqlPort, gitlab.redisPort)))
	core.Spec.Upgrade = &v2alpha1.Upgrade{
		Window: &v2alpha1.MaintenanceWindow{Schedule: fmt.Sprintf("0 %d * * *", windowOpens.Hour()), Duration: "2h"},
		Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true},
	}
	Expect(cluster.Create(ctx, core)).To(Succeed())
	return gitlab
}

// provideIngress creates the IngressClass and the TLS Secret that unattendedValues name. Without them, alerts fire.
func provideIngress(ctx context.Context, namespace string) {
	GinkgoHelper()
	class := &networkingv1.IngressClass{
		Name: "nginx",
		Spec: networkingv1.IngressClassSpec{Controller: "k8s.io/ingress-nginx"},
	}
	Expect(cluster.Create(ctx, class)).To(Succeed())
	DeferCleanup(func(ctx context.Context) { Expect(cluster.Delete(ctx, class)).To(Succeed()) })

	certificate, key := credentials.KeyPair(GinkgoTB(), time.Now(), time.Now().AddDate(1, 0, 0), "*.example.com")
	Expect(cluster.Create(ctx, &corev1.Secret{
		Namespace: namespace, Name: "tls",
		StringData: map[string]string{corev1.TLSCertKey: certificate, corev1.TLSPrivateKeyKey: key},
	})).To(Succeed())
}

// awaitStatus runs the pods until a condition has a reason, and returns the report of portcullis status.
func (u *unattended) awaitStatus(ctx context.Context, conditionType, reason string) status.Instance {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		u.runPods(ctx, g)
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: u.ns, Name: "instance"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(containCondition(conditionType, reason, core.Generation))
	}).Should(Succeed())
	GinkgoWriter.Printf("%s\n", runProgram(ctx, "PORTCULLIS", "status", "instance", "-n", u.ns))

	printed := runProgram(ctx, "PORTCULLIS", "status", "instance", "-n", u.ns, "-o", "json")
	var report status.Report
	Expect(json.Unmarshal(printed, &report)).To(Succeed())
	return report.Instances[0]
}

// runPods ends the pods that are held back. A preflight runs its real script.
func (u *unattended) runPods(ctx context.Context, g Gomega) {
	var pods corev1.PodList
	ofMigrations := client.MatchingLabels{"app": "migrations"}
	g.Expect(cluster.List(ctx, &pods, client.InNamespace(u.ns), ofMigrations)).To(Succeed())

	for _, pod := range pods.Items {
		if pod.Status.Phase != corev1.PodPending || len(pod.Status.ContainerStatuses) == 0 {
			continue
		}

		var ended corev1.ContainerStateTerminated
		fails := u.failNextPodNamed != "" && strings.Contains(pod.Name, u.failNextPodNamed)
		if strings.Contains(pod.Name, "-preflight-") {
			ended = u.runPreflight(pod)
		} else if fails {
			ended.ExitCode = 3
		}
		ended.StartedAt, ended.FinishedAt = metav1.Now(), metav1.Now()

		before := pod.DeepCopy()
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &ended}
		pod.Status.Phase = corev1.PodSucceeded
		if ended.ExitCode != 0 {
			pod.Status.Phase = corev1.PodFailed
		}
		g.Expect(cluster.Status().Patch(ctx, &pod, client.MergeFrom(before))).To(Succeed())
		if fails {
			u.failNextPodNamed = ""
		}
	}
}

// runPreflight runs the script of a preflight pod against the real servers, and returns how it ended.
func (u *unattended) runPreflight(pod corev1.Pod) corev1.ContainerStateTerminated {
	templates := servers.Files(&corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec})
	if os.Getenv("PUBLISHED_CHARTS") == "" {
		templates = servers.Templates(u.postgresqlPort, u.redisPort)
	}

	ended, log := servers.Container{
		Args:               pod.Spec.Containers[0].Args,
		Templates:          templates,
		PostgreSQLPassword: servers.Password,
		RedisPassword:      servers.Password,
	}.Run(GinkgoTB())
	GinkgoWriter.Printf("pod %s:\n%s", pod.Name, log)
	return ended
}

// expectAlerts expects exactly these alerts to fire if the manager's metrics stay as they are for twenty minutes.
func (u *unattended) expectAlerts(ctx context.Context, alerts ...string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+u.metricsAddress+"/metrics", nil)
		g.Expect(err).NotTo(HaveOccurred())
		response, err := http.DefaultClient.Do(request)
		g.Expect(err).NotTo(HaveOccurred())
		defer func() { _ = response.Body.Close() }()
		scrape, err := io.ReadAll(response.Body)
		g.Expect(err).NotTo(HaveOccurred())

		g.Expect(promtool.CheckFiring(ctx, string(scrape), u.ns, 20*time.Minute, alerts...)).To(Succeed())
	}).WithContext(ctx).WithTimeout(time.Minute).WithPolling(time.Second).Should(Succeed())
}

// expectNoAlerts expects that no alert would fire.
func (u *unattended) expectNoAlerts(ctx context.Context) {
	GinkgoHelper()
	u.expectAlerts(ctx)
}
