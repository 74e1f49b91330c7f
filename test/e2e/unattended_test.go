//go:build e2e

package e2e

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

var _ = Describe("An unattended upgrade from 9.11.4 to 10.3.0", func() {
	It("awaits its window, stops on PostgreSQL 16, backs up, survives a failed migration", func(ctx context.Context) {
		if missing := servers.Missing(); missing != "" {
			Skip(missing)
		}
		if !promtool.Installed() {
			Skip(promtool.Missing)
		}
		skipUnlessSet("PORTCULLIS")

		By("installing the latest chart 9 on PostgreSQL 16, with a window that opens in twelve hours")
		postgresql16 := servers.StartPostgreSQL(GinkgoTB(), 16, servers.FreePort(GinkgoTB()))
		windowOpens := time.Now().UTC().Add(12 * time.Hour).Truncate(time.Hour)
		gitlab := installUnattended(ctx, postgresql16.Port, windowOpens)
		report := gitlab.awaitStatus(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect(report.Version).To(Equal("9.11.4"))
		templates := podTemplates(ctx, gitlab.ns)

		By("asking for major 10, which waits for the window")
		Expect(patchSpec(ctx, gitlab.ns, `{"version":{"major":10}}`)).To(Succeed())
		gitlab.awaitStatus(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForWindow)
		report = gitlab.awaitStatus(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect(report.Version).To(Equal("9.11.4"))
		Expect(report.TargetVersion).To(Equal("10.3.0"))
		Expect(report.Upgrade.State).To(Equal(status.Waiting))
		Expect(report.Upgrade.NextWindow.Time).To(BeTemporally("==", windowOpens))
		Expect(report.Upgrade.Hops).To(HaveLen(4))
		gitlab.expectNoAlerts(ctx)

		By("opening the window, and stopping on PostgreSQL 16 with nothing changed")
		Expect(patchSpec(ctx, gitlab.ns, `{"upgrade":{"window":{"schedule":"0 * * * *"}}}`)).To(Succeed())
		gitlab.awaitStatus(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed)
		report = gitlab.awaitStatus(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		const wantCause = "PostgreSQL has version 16, and the new GitLab needs 17"
		Expect(report.Problems).To(containProblemWithLogs(v2alpha1.ReasonPreflightFailed, wantCause))
		Expect(report.Upgrade.State).To(Equal(status.Failed))
		Expect(report.Upgrade.Step).To(Equal("Preflight"))
		Expect(podTemplates(ctx, gitlab.ns)).To(BeComparableTo(templates))
		core := awaitCondition(ctx, gitlab.ns, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed)
		Expect(core.Status.RanVersion()).To(Equal("9.11.4"))
		gitlab.expectAlerts(ctx, "GitLabUpgradeBlocked")

		By("going on with PostgreSQL 17, until a migration fails")
		postgresql16.Stop()
		servers.StartPostgreSQL(GinkgoTB(), 17, gitlab.postgresqlPort)
		gitlab.failNextPodNamed = "-all-" // The pod of the step Migrations.
		Expect(cluster.Patch(ctx, core, annotationPatch(v2alpha1.AnnotationReconcileRequest, `"now"`))).To(Succeed())
		report = gitlab.awaitStatus(ctx, v2alpha1.ConditionStalled, v2alpha1.ReasonMigrationsFailed)
		Expect(report.Problems).To(containProblemWithLogs(v2alpha1.ReasonMigrationsFailed, "exit code 3"))
		noWarning := BeEmpty()
		Expect(report.Upgrade.Hops[0].Steps).To(HaveExactElements(
			beStep("Window", status.Complete, noWarning),
			beStep("Preflight", status.Complete, noWarning),
			beStep("Backup", status.Complete, ContainSubstring("not verified")), // A simulated pod reports no archive.
			beStep("PreMigrations", status.Complete, noWarning),
			beStep("Rollout", status.Complete, noWarning),
			beStep("Migrations", status.Failed, noWarning),
		))
		gitlab.expectAlerts(ctx, "PortcullisResourceStalled")

		By("completing all hops after the commands that the status gives")
		imitateKubectl(ctx, report.Problems[0].Commands)
		gitlab.awaitStatus(ctx, v2alpha1.ConditionProgressing, v2alpha1.ReasonUpgradeComplete)
		report = gitlab.awaitStatus(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		Expect(report.Version).To(Equal("10.3.0"))
		Expect(report.Upgrade.State).To(Equal(status.Complete))
		Expect(report.Upgrade.Hops).To(HaveLen(4))
		for _, hop := range report.Upgrade.Hops[1:] {
			Expect(hop.Steps).To(HaveLen(6))
			Expect(hop.Steps).To(HaveEach(HaveField("State", status.Complete)))
		}
		gitlab.expectNoAlerts(ctx)
	}, NodeTimeout(25*time.Minute))
})

// containProblemWithLogs matches problems of which one has the reason, the cause and a kubectl logs command.
func containProblemWithLogs(reason, cause string) OmegaMatcher {
	return ContainElement(And(
		HaveField("Reason", reason),
		HaveField("Cause", ContainSubstring(cause)),
		HaveField("Commands", ContainElement(HavePrefix("kubectl logs"))),
	))
}

// beStep matches a step of a hop in the output of portcullis status.
func beStep(name string, state status.State, warning OmegaMatcher) OmegaMatcher {
	return And(HaveField("Name", name), HaveField("State", state), HaveField("Warning", warning))
}

// imitateKubectl expects the pod of each logs command to exist, and deletes the Job of each delete command.
func imitateKubectl(ctx context.Context, commands []string) {
	GinkgoHelper()
	for _, command := range commands {
		words := strings.Fields(command)
		switch words[1] {
		case "logs": // kubectl logs -n NAMESPACE POD
			pod := client.ObjectKey{Namespace: words[3], Name: words[4]}
			Expect(cluster.Get(ctx, pod, &corev1.Pod{})).To(Succeed(), "the pod must stay for its log")
		case "delete": // kubectl delete job -n NAMESPACE JOB
			job := &batchv1.Job{Namespace: words[4], Name: words[5]}
			Expect(cluster.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
		}
	}
}
