package gitlabcore_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// An update of the operator, or its rollback, must restart no pod and run no Job.
var _ = Describe("An instance of the previous release", Label("manual", "slow"), func() {
	It("is taken over unchanged at rest, while values wait, and during an upgrade", func(ctx context.Context) {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER names the manager of the previous release")
		}

		const newVersion = "spec: {version: {version: 10.3.0}}"
		const newValues = "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}"
		states := []struct{ name, patch, stallJobsMatching, progressReason string }{
			{
				name:           "at rest",
				patch:          "{}",
				progressReason: v2alpha1.ReasonUpgradeComplete,
			},
			{
				name:           "with postponed values",
				patch:          string(mergeYAML(closedWindow(), newVersion, newValues)),
				progressReason: v2alpha1.ReasonWaitingForWindow,
			},
			{
				name:              "in the batched migrations",
				patch:             newVersion,
				stallJobsMatching: batchedMigrationsJob,
				progressReason:    string(v2alpha1.UpgradeBatchedMigrations),
			},
		}
		for _, state := range states {
			By("letting the previous manager leave an instance " + state.name)
			admin := newAdmin(ctx)
			admin.stopOperator()
			admin.stallJobsMatching = state.stallJobsMatching
			admin.createAndSettle(ctx, "10.2.1", restartOnSecretChange)
			// Wait for Ready, apply the patch once, and then wait for the state that it leads to.
			patched := false
			admin.runPreviousManagerUntil(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool {
				if !patched && apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady) {
					admin.patchAndSettle(ctx, state.patch)
					patched = true
					return false
				}
				progress := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionProgressing)
				return patched && progress.Reason == state.progressReason
			})

			before := admin.workloadStates(ctx)
			hooksBefore := admin.hooksRun
			statusBefore := admin.core(ctx).Status
			admin.createGitalyClaim(ctx)
			jobsSeen := len(admin.jobRounds)

			By("taking it over")
			admin.startOperator()
			admin.reconcileUntilIdle(ctx)
			Expect(admin.workloadStates(ctx)).To(Equal(before))
			Expect(admin.hooksRun).To(Equal(hooksBefore))
			Expect(admin.jobRounds).To(HaveLen(jobsSeen), "no further Job should run")
			ready := apimeta.FindStatusCondition(statusBefore.Conditions, v2alpha1.ConditionReady)
			// Ready keeps its status and reason.
			says(admin.core(ctx), ready.Type, ready.Status, ready.Reason)
			Expect(admin.core(ctx).Status.Upgrade).To(Equal(statusBefore.Upgrade))
			admin.expectTrue(ctx, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)

			By("finishing any upgrade")
			admin.stallJobsMatching = ""
			admin.patchAndSettle(ctx, "metadata: {annotations: {operator.gitlab.com/upgrade-now: 10.3.0}}")
			admin.expectReady(ctx)

			By("going back to the previous manager")
			before = admin.workloadStates(ctx)
			jobsSeen = len(admin.jobRounds)
			admin.stopOperator()
			admin.patchAndSettle(ctx, "metadata: {annotations: {"+v2alpha1.AnnotationReconcileRequest+": back}}")
			admin.runPreviousManagerUntil(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool {
				return core.Status.LastHandledReconcileAt == "back"
			})
			admin.expectReady(ctx)
			Expect(admin.workloadStates(ctx)).To(Equal(before))
			Expect(admin.jobRounds).To(HaveLen(jobsSeen), "no further Job should run")
		}
	})

	It("upgrades through the later charts with no finding and no changed key", func(ctx context.Context) {
		archives := build.Archives(GinkgoTB(), charts.GitLab(), "10.3.0", "10.4.1", "10.5.0", "10.6.0")
		const components = `spec:
  upgrade: {backup: {enabled: true}}
  openbao:
    postgresql:
      host: openbao.example.com
      database: openbao
      username: openbao
      passwordSecretRef: {name: gitlab-postgresql, key: password}
    serviceAccount: {name: openbao}
  chart:
    values:
      registry: {enabled: true, storage: {secret: gitlab-object-storage, key: registry}}
      openbao: {ingress: {tls: {secretName: gitlab-tls}}}
      gitlab: {toolbox: {backups: {cron: {enabled: false}, openbao: {database: {backupUser: openbao}}}}}`

		By("installing chart 10.3.0 with the registry and OpenBao")
		admin := newAdmin(ctx)
		admin.releases = engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives))
		admin.stopOperator()
		admin.writeSecret(ctx, "gitlab-object-storage", "registry", "s3: {bucket: registry}")
		mustCreate(ctx, &corev1.ServiceAccount{ObjectMeta: objectMeta(admin.namespace, "openbao")})
		// The played hook writes no real key, from which a GitLabSecrets could derive the public one.
		admin.writeSecret(ctx, "gitlab-gitlab-shell-host-keys", "ssh_host_rsa_key", "private")
		admin.writeSecret(ctx, "gitlab-gitlab-shell-host-keys", "ssh_host_rsa_key.pub", "public")
		admin.createAndSettle(ctx, "10.3.0", components)
		if os.Getenv("PREVIOUS_MANAGER") != "" { // Otherwise this operator installs it.
			admin.runPreviousManagerUntil(ctx, archives, func(core *v2alpha1.GitLabCore) bool {
				return apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady)
			})
			record := &corev1.ConfigMap{}
			admin.mustGet(ctx, version.RecordName(admin.name), record)
			Expect(record.Data["bindings"]).To(ContainSubstring("unseal-key"))
		}
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)

		railsSSHAndUnsealKeys := func() []string {
			_, railsKey, _ := strings.Cut(admin.railsKeysInPod(), "db_key_base:")
			return []string{
				strings.Fields(railsKey)[0],
				string(admin.secret(ctx, "gitlab-gitlab-shell-host-keys")["ssh_host_rsa_key"]),
				string(admin.secret(ctx, "gitlab-openbao-unseal")["key"]),
			}
		}
		before := railsSSHAndUnsealKeys()
		Expect(before).NotTo(ContainElement(BeEmpty()))

		for _, version := range []string{"10.4.1", "10.5.0", "10.6.0"} {
			By("upgrading to " + version)
			admin.patchAndSettle(ctx, "spec: {version: {version: "+version+"}}")
			settledVersion := func() string { // The keys of a GitLabSecrets are generated in the background.
				admin.reconcileUntilIdle(ctx)
				return admin.core(ctx).Status.Version
			}
			conditions := func() string { return fmt.Sprint(admin.core(ctx).Status.Conditions) }
			Eventually(settledVersion, 3*time.Minute, time.Second).Should(Equal(version), conditions)

			for _, warning := range admin.webhookWarnings {
				Expect(warning).To(Or(HavePrefix("ObjectSkipped"), HavePrefix("MinorUnmaintained")))
			}
			expectNoCondition(admin.core(ctx), v2alpha1.ConditionConfigWarning)
			expectNoCondition(admin.core(ctx), v2alpha1.ConditionChangeWarning)
			admin.expectTrue(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
			admin.expectTrue(ctx, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
			Expect(railsSSHAndUnsealKeys()).To(Equal(before))
		}
	})
})

// runPreviousManagerUntil lets the manager of an earlier release work on the namespace until a state is reached.
func (a *administrator) runPreviousManagerUntil(
	ctx context.Context,
	archives fs.FS,
	reached func(*v2alpha1.GitLabCore) bool,
) {
	GinkgoHelper()
	folder := filepath.Join(GinkgoT().TempDir(), "charts")
	Expect(os.CopyFS(folder, archives)).To(Succeed())

	cmd := exec.CommandContext(ctx, os.Getenv("PREVIOUS_MANAGER"),
		"--metrics-bind-address", "0",
		"--health-probe-bind-address", "0",
		"--webhook-port", "0",
		"--watch-namespaces", a.namespace,
	)
	cmd.Env = append(os.Environ(),
		"ENABLE_BRIDGE=true",
		"ENABLE_DYNAMIC_CHART_PULL=false",
		"HELM_CHARTS="+folder,
		"KUBECONFIG="+filepath.Join(a.dir, "kubeconfig"),
	)
	cmd.Stdout = GinkgoWriter
	cmd.Stderr = GinkgoWriter
	cmd.WaitDelay = time.Second
	Expect(cmd.Start()).To(Succeed())
	defer func() {
		Expect(cmd.Process.Kill()).To(Succeed())
		_ = cmd.Wait() // It was killed.
	}()

	restsInState := func() bool { return !a.reconcileOnce(ctx) && reached(a.core(ctx)) }
	Eventually(restsInState, 5*time.Minute, time.Second).Should(BeTrue(), "the previous manager should reach the state")
}
