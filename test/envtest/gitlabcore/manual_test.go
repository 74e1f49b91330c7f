package gitlabcore_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	restartsItself = "spec: {onSecretChange: Restart}"
	fromConfigMap  = "spec: {chart: {valuesFrom: [{kind: ConfigMap, name: gitlab-values}]}}"
)

// refer writes the values in the ConfigMap of fromConfigMap.
func (a *admin) refer(ctx context.Context, text string) {
	GinkgoHelper()
	source := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: "gitlab-values", Labels: map[string]string{"operator.gitlab.com/config-source": "true"}},
		Data:       map[string]string{"values.yaml": text},
	}
	err := w.Live.Create(ctx, source)
	if apierrors.IsAlreadyExists(err) {
		err = w.Live.Update(ctx, source)
	}
	Expect(err).To(Succeed())
}

// restartsAfterPassword changes the password of PostgreSQL, and expects the operator to restart webservice.
func (a *admin) restartsAfterPassword(ctx context.Context, password string) {
	GinkgoHelper()
	pods := a.podsStarted
	a.run(ctx, scriptsOf("secrets.md", "Rotate a password")[0], "NEW_PASSWORD", password)
	Expect(a.podsStarted).To(Equal(pods + 1))
	Expect(a.core(ctx).Status.Conditions).NotTo(ContainElement(HaveField("Type", v2alpha1.ConditionRestartRequired)))
}

func (a *admin) gitalySize(ctx context.Context) string {
	GinkgoHelper()
	gitaly := &appsv1.StatefulSet{}
	a.object(ctx, "gitlab-gitaly", gitaly)
	return gitaly.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().String()
}

// boundClaim creates the claim of Gitaly's first pod, of a class that allows expansion.
func (a *admin) boundClaim(ctx context.Context) string {
	GinkgoHelper()
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: a.namespace}, Provisioner: "example.com/disk", AllowVolumeExpansion: new(true)}
	Expect(w.Live.Create(ctx, class)).To(Succeed())
	gitaly := &appsv1.StatefulSet{}
	a.object(ctx, "gitlab-gitaly", gitaly)
	template := gitaly.Spec.VolumeClaimTemplates[0]
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: template.Name + "-gitlab-gitaly-0"}, Spec: template.Spec}
	claim.Spec.StorageClassName = &class.Name
	claim.Spec.VolumeName = a.namespace
	Expect(w.Live.Create(ctx, claim)).To(Succeed())
	claim.Status.Phase = corev1.ClaimBound
	Expect(w.Live.Status().Update(ctx, claim)).To(Succeed())
	return claim.Name
}

// Law G9: every procedure in the manual works as written, with a hook that takes time.
var _ = Describe("By the manual, a person", Label("manual"), func() {
	It("finds no command that no test runs", func() {
		elsewhere := map[string]string{
			"run.md": "test/install", "networking.md": "test/pods", "operate.md": "test/e2e", "from-helm.md": "test/e2e", "addons.md": "test/e2e",
			"back-to-helm.md": "test/e2e", "configure.md": "test/manual", "openbao.md": "test/manual",
		}
		specs := testfile.Text(GinkgoTB(), "manual_test.go") + testfile.Text(GinkgoTB(), "manual_keys_test.go") +
			testfile.Text(GinkgoTB(), "manual_restore_test.go") + testfile.Text(GinkgoTB(), "../../e2e/procedures_test.go")
		pages, err := filepath.Glob("../../../docs/gitlab/*.md")
		Expect(err).NotTo(HaveOccurred())
		for _, page := range pages {
			for heading := range manual.Procedures(GinkgoTB(), page) {
				if elsewhere[filepath.Base(page)] == "" {
					Expect(strings.Contains(specs, strconv.Quote(heading))).To(BeTrue(), "no spec runs the commands of %q in %s", heading, page)
				}
			}
		}
	})

	It("enlarges Gitaly's volume", func(ctx context.Context) {
		a := newAdmin(ctx)
		a.refer(ctx, "{}")
		a.create(ctx, "10.2.1", fromConfigMap)
		hooks, scripts := a.hooksRun, scriptsOf("operate.md", "Enlarge Gitaly's volumes")
		a.follow(ctx, "operate.md", "Enlarge Gitaly's volumes", "CLAIM", a.boundClaim(ctx))
		a.isReady(ctx)
		Expect(a.gitalySize(ctx)).To(Equal("100Gi"))
		Expect(a.hooksRun).To(BeNumerically(">", hooks))

		By("doing the same with a size from valuesFrom")
		a.run(ctx, scripts[0]+scripts[2])
		a.refer(ctx, "gitlab: {gitaly: {persistence: {size: 200Gi}}}")
		a.patch(ctx, "spec: {suspend: null, chart: {values: {gitlab: {gitaly: null}}}}")
		a.isReady(ctx)
		Expect(a.gitalySize(ctx)).To(Equal("200Gi"))
	})

	It("turns Pages on through valuesFrom, and its Secret exists before a pod changes", func(ctx context.Context) {
		a := newAdmin(ctx)
		a.refer(ctx, "global: {time_zone: UTC}")
		a.create(ctx, "10.2.1", fromConfigMap)
		hooks, before := a.hooksRun, a.webservice(ctx).Generation
		a.refer(ctx, "global: {pages: {enabled: true, objectStore: {enabled: true, bucket: gitlab-pages}}}")
		for a.hooksRun == hooks {
			Expect(a.round(ctx)).To(BeTrue(), "no hook runs")
			Expect(a.webservice(ctx).Generation).To(Equal(before))
		}
		a.settle(ctx)
		a.isReady(ctx)
		if os.Getenv("PUBLISHED_CHARTS") != "" { // The stand-in runs no Pages.
			Expect(mountedSecrets(a.webservice(ctx))).To(ContainElement("gitlab-gitlab-pages-secret"))
			for _, name := range mountedSecrets(a.webservice(ctx)) {
				Expect(a.secret(ctx, name)).NotTo(BeEmpty(), name)
			}
		}
		a.startOperator()
		a.settle(ctx)
		Expect(a.hooksRun).To(Equal(hooks + 1))
	})

	It("rotates a password, also while an edit is refused", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		a.obey(ctx, a.follow(ctx, "secrets.md", "Rotate a password"))
		a.isReady(ctx)
		a.refer(ctx, "{}")
		a.patch(ctx, fromConfigMap)
		a.patch(ctx, restartsItself)
		a.refer(ctx, "global: {railsSecrets: {secret: other}}")
		a.restartsAfterPassword(ctx, "third")
		a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
	})

	It("rotates a password and fails over while values wait for a window", func(ctx context.Context) {
		a := installed(ctx, "10.2.1", restartsItself, closedWindow())
		a.patch(ctx, "spec: {version: {version: 10.3.0}, chart: {values: {global: {time_zone: Europe/Berlin}}}}")
		Expect(a.warnings).To(ContainElement(HavePrefix("ChangePostponed: this edit is not applied until the upgrade begins, in the maintenance window")))
		a.restartsAfterPassword(ctx, "second")

		a.patch(ctx, "spec: {postgresql: {host: standby.example.com}}")
		Expect(a.warnings).To(ContainElement(And(
			ContainSubstring(a.core(ctx).Status.Upgrade.NextWindow.UTC().Format(time.RFC3339)), ContainSubstring("set spec.version to 10.2.1"))))
		Expect(a.status(ctx).Text(time.Now())).To(ContainSubstring("ValuesHeld\n  Cause:"))
		a.follow(ctx, "upgrade.md", "While an upgrade waits")
		a.isReady(ctx)
		Expect(a.warnings).NotTo(ContainElement(HavePrefix("ChangePostponed")))
		Expect(a.run(ctx, "kubectl -n gitlab get configmap gitlab-webservice -o yaml")).To(ContainSubstring("standby.example.com"))
		Expect(a.status(ctx).Text(time.Now())).To(And(ContainSubstring("DataDetached"), Not(ContainSubstring("accept"))))
	})

	It("keeps editing an instance that a new operator finds waiting for a patch", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.2.1", closedWindow())
		a.reconciler.Reviewer.Settings.ManagerServiceAccount = "another-default"
		a.patch(ctx, `spec: {version: {type: Patch, minor: "10.2", version: null}}`)
		a.isReady(ctx)
		Expect(a.core(ctx).Status.Upgrade).To(And(HaveField("Version", "10.2.4"), HaveField("ValuesHeld", false)))
		pods := a.podsStarted
		a.patch(ctx, "spec: {chart: {values: {global: {extraEnv: {NEW: x}}}}}")
		Expect(a.podsStarted).To(BeNumerically(">", pods))
		Expect(a.warnings).NotTo(ContainElement(HavePrefix("ChangePostponed")))
	})

	It("upgrades with a backup, and rotates a password on the way", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.2.1", restartsItself, "spec: {upgrade: {backup: {enabled: true}}}")
		a.follow(ctx, "backup.md", "Back up an instance")
		scripts := scriptsOf("upgrade.md", "Upgrade to a version") // The first one downloads charts.
		a.stalls = "-preflight"
		a.run(ctx, scripts[1])
		preflight := a.jobNamed(ctx, a.stalls)
		Expect(world.EndJob(ctx, w.Live, client.ObjectKeyFromObject(preflight), batchv1.JobFailed)).To(Succeed())
		a.settle(ctx)
		Expect(a.follow(ctx, "upgrade.md", "Fix a failed preflight")).To(ContainSubstring("PreflightFailed\n  Cause:"))

		a.stalls = "-bbm"
		a.run(ctx, "kubectl -n gitlab delete job "+preflight.GetName())
		Expect(a.follow(ctx, "status.md", "Follow an upgrade")).To(MatchRegexp("BatchedMigrations +Running"))
		a.restartsAfterPassword(ctx, "second")
		a.stalls = ""
		a.settle(ctx)
		Expect(a.run(ctx, scripts[2])).To(And(ContainSubstring("Last upgrade: Complete"), ContainSubstring("(chart 10.3.0)")))
		Expect(a.follow(ctx, "backup.md", "Back up before an upgrade")).To(ContainSubstring(`"version":"10.2.1"`))

		By("going back to the older database")
		keys := a.podKeys()
		a.follow(ctx, "backup.md", "Restore an older database")
		a.create(ctx, "10.2.1")
		a.isReady(ctx)
		a.restore(ctx, restoreSteps()...)
		a.isReady(ctx)
		Expect(a.podKeys()).To(Equal(keys))
	})

	It("cancels an upgrade, and takes one through each of its gates", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.1.2", closedWindow(), "spec: {upgrade: {requireApproval: true}}")
		a.patch(ctx, "spec: {version: {version: 10.2.1}}")
		Expect(a.follow(ctx, "upgrade.md", "Cancel an upgrade", "10.2.1", "10.1.2")).To(And(HavePrefix("10.1.2 Window\n"), HaveSuffix("\n10.1.2\n")))
		a.isReady(ctx)

		a.down = "-webservice"
		a.patch(ctx, "spec: {chart: {values: {global: {extraEnv: {NEW: x}}}}}")
		a.patch(ctx, "spec: {version: {version: 10.2.1}}")
		a.follow(ctx, "upgrade.md", "Approve an upgrade, or upgrade now", "10.4.1", "10.2.1")
		a.says(ctx, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonInstanceUnhealthy)
		a.follow(ctx, "upgrade.md", "Health gates", "10.4.1", "10.2.1")
		a.patch(ctx, "spec: {version: {version: 10.2.4}}")
		Expect(a.core(ctx).Status.RanVersion()).To(Equal("10.2.1"))
		a.follow(ctx, "upgrade.md", "A patch during an upgrade", "10.4.2", "10.2.4")
		a.down = ""
		a.settle(ctx)
		Expect(a.core(ctx).Status.Version).To(Equal("10.2.4"))
		Expect(a.follow(ctx, "upgrade.md", "Turn on automatic patches", `"10.3"`, `"10.2"`)).To(ContainSubstring("patched"))
		a.isReady(ctx)
		Expect(a.status(ctx).Instances[0].Follows).To(Equal("Patch of 10.2"))
	})

	It("keeps the keys under another name", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys := a.podKeys()

		a.run(ctx, "kubectl -n gitlab delete gitlabcore gitlab --cascade=foreground")
		a.name = "renamed"
		a.create(ctx, "10.3.0", "metadata: {annotations: {operator.gitlab.com/use-database-of: gitlab}}")
		a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)
		a.follow(ctx, "backup.md", "Rename an instance", "OLD", "gitlab", "NEW", "renamed")
		a.isReady(ctx)
		Expect(a.podKeys()).To(Equal(keys))
	})
})

func (a *admin) jobNamed(ctx context.Context, part string) *unstructured.Unstructured {
	GinkgoHelper()
	jobs := slices.DeleteFunc(a.list(ctx, "batch/v1/Job"), func(job unstructured.Unstructured) bool { return !strings.Contains(job.GetName(), part) })
	Expect(jobs).To(HaveLen(1), part)
	return &jobs[0]
}
