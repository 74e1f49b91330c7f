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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// underPreviousManager lets the manager of an earlier release work on the namespace until a state is reached.
func (a *admin) underPreviousManager(ctx context.Context, archives fs.FS, reached func(*v2alpha1.GitLabCore) bool) {
	GinkgoHelper()
	folder := filepath.Join(GinkgoT().TempDir(), "charts")
	Expect(os.CopyFS(folder, archives)).To(Succeed())
	cmd := exec.CommandContext(ctx, os.Getenv("PREVIOUS_MANAGER"),
		"--metrics-bind-address", "0", "--health-probe-bind-address", "0", "--webhook-port", "0", "--watch-namespaces", a.namespace)
	cmd.Env = append(os.Environ(), "ENABLE_BRIDGE=true", "ENABLE_DYNAMIC_CHART_PULL=false", "HELM_CHARTS="+folder, "KUBECONFIG="+filepath.Join(a.dir, "kubeconfig"))
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = GinkgoWriter, GinkgoWriter, time.Second
	Expect(cmd.Start()).To(Succeed())
	defer func() {
		Expect(cmd.Process.Kill()).To(Succeed())
		_ = cmd.Wait() // It was killed.
	}()
	Eventually(func() bool { return !a.round(ctx) && reached(a.core(ctx)) }).WithTimeout(5 * time.Minute).WithPolling(time.Second).Should(BeTrue())
}

var _ = Describe("An instance of the previous release", Label("manual", "slow"), func() {
	It("is taken over as it is: at rest, while values wait, and in the middle of an upgrade", func(ctx context.Context) {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER names the manager of the previous release")
		}
		for _, state := range []struct{ patch, stalls, reason string }{
			{"{}", "", v2alpha1.ReasonUpgradeComplete},
			{string(merged(closedWindow(), "spec: {version: {version: 10.3.0}, chart: {values: {global: {time_zone: Europe/Berlin}}}}")), "", v2alpha1.ReasonWaitingForWindow},
			{"spec: {version: {version: 10.3.0}}", "-bbm", string(v2alpha1.UpgradeBatchedMigrations)},
		} {
			By(state.reason)
			a := newAdmin(ctx)
			a.reconciler, a.stalls = nil, state.stalls
			a.create(ctx, "10.2.1", restartsItself)
			patched := false
			a.underPreviousManager(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool {
				if !patched && apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady) {
					a.patch(ctx, state.patch)
					patched = true
					return false
				}
				progress := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionProgressing)
				return patched && progress.Reason == state.reason
			})
			workloads := (&instance{namespace: a.namespace}).workloadStates
			before, hooks, was := workloads(ctx), a.hooksRun, a.core(ctx).Status
			a.boundClaim(ctx)
			jobs := len(a.ages)

			a.startOperator()
			a.settle(ctx)
			Expect(workloads(ctx)).To(Equal(before))
			Expect(a.hooksRun).To(Equal(hooks))
			Expect(a.ages).To(HaveLen(jobs), "a Job has run")
			ready := apimeta.FindStatusCondition(was.Conditions, v2alpha1.ConditionReady)
			a.says(ctx, ready.Type, ready.Status, ready.Reason)
			Expect(a.core(ctx).Status.Upgrade).To(Equal(was.Upgrade))
			a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)

			a.stalls = ""
			a.patch(ctx, "metadata: {annotations: {operator.gitlab.com/upgrade-now: 10.3.0}}")
			a.isReady(ctx)

			By("going back to the previous manager")
			before = workloads(ctx)
			jobs = len(a.ages)
			a.reconciler = nil
			a.patch(ctx, "metadata: {annotations: {"+v2alpha1.AnnotationReconcileRequest+": back}}")
			a.underPreviousManager(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool { return core.Status.LastHandledReconcileAt == "back" })
			a.isReady(ctx)
			Expect(workloads(ctx)).To(Equal(before))
			Expect(a.ages).To(HaveLen(jobs), "a Job has run")
		}
	})

	It("goes through the shapes of the later charts with no finding and no changed key", func(ctx context.Context) {
		archives := build.Archives(GinkgoTB(), charts.GitLab(), "10.3.0", "10.4.1", "10.5.0", "10.6.0")
		const components = `spec:
  upgrade: {backup: {enabled: true}}
  openbao:
    postgresql: {host: openbao.example.com, database: openbao, username: openbao, passwordSecretRef: {name: gitlab-postgresql, key: password}}
    serviceAccount: {name: openbao}
  chart:
    values:
      registry: {enabled: true, storage: {secret: gitlab-object-storage, key: registry}}
      openbao: {ingress: {tls: {secretName: gitlab-tls}}}
      gitlab: {toolbox: {backups: {cron: {enabled: false}, openbao: {database: {backupUser: openbao}}}}}`
		a := newAdmin(ctx)
		a.releases, a.reconciler = engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives)), nil
		a.writeSecret(ctx, "gitlab-object-storage", "registry", "s3: {bucket: registry}")
		Expect(w.Live.Create(ctx, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: "openbao"}})).To(Succeed())
		// The played hook writes no real key, from which a GitLabSecrets could derive the public one.
		a.writeSecret(ctx, "gitlab-gitlab-shell-host-keys", "ssh_host_rsa_key", "private")
		a.writeSecret(ctx, "gitlab-gitlab-shell-host-keys", "ssh_host_rsa_key.pub", "public")
		a.create(ctx, "10.3.0", components)
		if os.Getenv("PREVIOUS_MANAGER") != "" { // Otherwise this operator installs it.
			a.underPreviousManager(ctx, archives, func(core *v2alpha1.GitLabCore) bool {
				return apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady)
			})
			record := &corev1.ConfigMap{}
			a.object(ctx, version.RecordName(a.name), record)
			Expect(record.Data["bindings"]).To(ContainSubstring("unseal-key"))
		}
		a.startOperator()
		a.settle(ctx)
		a.isReady(ctx)
		keys := func() []string {
			_, railsKey, _ := strings.Cut(a.podKeys(), "db_key_base:")
			return []string{
				strings.Fields(railsKey)[0], string(a.secret(ctx, "gitlab-gitlab-shell-host-keys")["ssh_host_rsa_key"]), string(a.secret(ctx, "gitlab-openbao-unseal")["key"]),
			}
		}
		before := keys()
		Expect(before).NotTo(ContainElement(BeEmpty()))

		for _, version := range []string{"10.4.1", "10.5.0", "10.6.0"} {
			By(version)
			a.patch(ctx, "spec: {version: {version: "+version+"}}")
			Eventually(func() string { // The keys of a GitLabSecrets are generated in the background.
				a.settle(ctx)
				return a.core(ctx).Status.Version
			}).WithTimeout(3*time.Minute).WithPolling(time.Second).Should(Equal(version), func() string { return fmt.Sprint(a.core(ctx).Status.Conditions) })
			Expect(a.warnings).NotTo(ContainElement(Not(Or(HavePrefix("ObjectSkipped"), HavePrefix("MinorUnmaintained")))))
			Expect(a.core(ctx).Status.Conditions).NotTo(ContainElement(HaveField("Type", BeElementOf(v2alpha1.ConditionConfigWarning, v2alpha1.ConditionChangeWarning))))
			a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
			a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
			Expect(keys()).To(Equal(before))
		}
	})
})
