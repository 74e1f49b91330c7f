package gitlabcore_test

import (
	"context"
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Patches for the example GitLabCore.
const (
	restartOnSecretChange = "spec: {onSecretChange: Restart}"
	valuesFromConfigMap   = "spec: {chart: {valuesFrom: [{kind: ConfigMap, name: gitlab-values}]}}"
)

// These specs run the shell blocks of docs/gitlab as written, on the GitLabCore of examples/gitlab.yaml. The arguments
// after a heading are pairs of a placeholder and its value.
var _ = Describe("By the manual, a person", Label("manual"), func() {
	// A claim template is immutable. So the manual suspends the instance, enlarges the claim to 100Gi, deletes the
	// StatefulSet, sets the size in the values, and resumes.
	It("enlarges Gitaly's volume", func(ctx context.Context) {
		admin := newAdmin(ctx)
		admin.setReferencedValues(ctx, "{}")
		admin.createAndSettle(ctx, "10.2.1", valuesFromConfigMap)
		hooksBefore := admin.hooksRun
		scripts := shellBlocksOf("operate.md", "Enlarge Gitaly's volumes")

		By("following the section as it is written")
		admin.runManualSection(ctx, "operate.md", "Enlarge Gitaly's volumes", "CLAIM", admin.createGitalyClaim(ctx))
		admin.expectReady(ctx)
		Expect(admin.gitalySize(ctx)).To(Equal("100Gi"))
		Expect(admin.hooksRun).To(BeNumerically(">", hooksBefore))

		By("doing the same with a size from valuesFrom")
		suspend := scripts[0]
		deleteStatefulSet := scripts[2]
		admin.runShell(ctx, suspend+deleteStatefulSet)
		admin.setReferencedValues(ctx, "gitlab: {gitaly: {persistence: {size: 200Gi}}}")
		admin.patchAndSettle(ctx, "spec: {suspend: null, chart: {values: {gitlab: {gitaly: null}}}}")
		admin.expectReady(ctx)
		Expect(admin.gitalySize(ctx)).To(Equal("200Gi"))
	})

	// The chart's shared-secrets hook generates the Secret of Pages, which webservice then mounts.
	It("turns Pages on through valuesFrom, and its Secret exists before a pod changes", func(ctx context.Context) {
		admin := newAdmin(ctx)
		admin.setReferencedValues(ctx, "global: {time_zone: UTC}")
		admin.createAndSettle(ctx, "10.2.1", valuesFromConfigMap)
		hooksBefore := admin.hooksRun
		before := admin.webservice(ctx).Generation

		By("leaving webservice unchanged until the hook has run")
		admin.setReferencedValues(ctx, `
global:
  pages: {enabled: true, objectStore: {enabled: true, bucket: gitlab-pages}}
`)
		for admin.hooksRun == hooksBefore {
			progressed := admin.reconcileOnce(ctx)
			Expect(progressed).To(BeTrue(), "no hook runs")
			Expect(admin.webservice(ctx).Generation).To(Equal(before))
		}

		By("rolling out after the hook")
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)
		if os.Getenv("PUBLISHED_CHARTS") != "" { // The stand-in runs no Pages.
			Expect(mountedSecrets(admin.webservice(ctx))).To(ContainElement("gitlab-gitlab-pages-secret"))
			for _, name := range mountedSecrets(admin.webservice(ctx)) {
				Expect(admin.secret(ctx, name)).NotTo(BeEmpty(), name)
			}
		}

		By("not running the hook again after a restart of the operator")
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		Expect(admin.hooksRun).To(Equal(hooksBefore + 1))
	})

	It("rotates a password, also while an edit is refused", Label("slow"), func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.3.0")

		By("storing a password that needs quoting, beside another key")
		const password = `a "b" \n $c`
		admin.writeSecret(ctx, "gitlab-postgresql", "username", "gitlab")
		admin.runShell(ctx, changePasswordScript(), "NEW_PASSWORD", password)
		stored := admin.secret(ctx, "gitlab-postgresql")
		Expect(stored).To(Equal(map[string][]byte{"password": []byte(password), "username": []byte("gitlab")}))

		By("restarting the pods by hand")
		printAdvice := shellBlocksOf("secrets.md", "Rotate a password")[2]
		admin.runAdvisedCommand(ctx, admin.runShell(ctx, printAdvice))
		admin.expectReady(ctx)
		expectNoCondition(admin.core(ctx), v2alpha1.ConditionRestartRequired)

		By("letting the operator restart them, while it refuses another Rails Secret")
		admin.setReferencedValues(ctx, "{}")
		admin.patchAndSettle(ctx, valuesFromConfigMap)
		admin.patchAndSettle(ctx, restartOnSecretChange)
		admin.setReferencedValues(ctx, "global: {railsSecrets: {secret: other}}")
		admin.rotatePasswordAndExpectRestart(ctx, "third")
		admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonDataDetached)
	})
})

// setReferencedValues writes the values in the ConfigMap of valuesFromConfigMap.
func (a *administrator) setReferencedValues(ctx context.Context, text string) {
	GinkgoHelper()
	source := &corev1.ConfigMap{
		Namespace: a.namespace,
		Name:      "gitlab-values",
		Labels:    map[string]string{"operator.gitlab.com/config-source": "true"},
		Data:      map[string]string{"values.yaml": text},
	}

	err := w.Live.Create(ctx, source)
	if apierrors.IsAlreadyExists(err) {
		err = w.Live.Update(ctx, source)
	}
	Expect(err).To(Succeed())
}

// rotatePasswordAndExpectRestart changes the password of PostgreSQL, and expects the operator to restart webservice.
func (a *administrator) rotatePasswordAndExpectRestart(ctx context.Context, password string) {
	GinkgoHelper()
	podsBefore := a.podsStarted
	a.runShell(ctx, changePasswordScript(), "NEW_PASSWORD", password)
	Expect(a.podsStarted).To(Equal(podsBefore + 1))
	expectNoCondition(a.core(ctx), v2alpha1.ConditionRestartRequired)
}

// createGitalyClaim creates the claim of Gitaly's first pod, of a class that allows expansion.
func (a *administrator) createGitalyClaim(ctx context.Context) string {
	GinkgoHelper()
	class := &storagev1.StorageClass{
		Name:                 a.namespace,
		Provisioner:          "example.com/disk",
		AllowVolumeExpansion: new(true),
	}
	mustCreate(ctx, class)

	gitaly := &appsv1.StatefulSet{}
	a.mustGet(ctx, "gitlab-gitaly", gitaly)
	template := gitaly.Spec.VolumeClaimTemplates[0]
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: objectMeta(a.namespace, template.Name+"-gitlab-gitaly-0"),
		Spec:       template.Spec,
	}

	claim.Spec.StorageClassName = &class.Name
	claim.Spec.VolumeName = a.namespace
	mustCreate(ctx, claim)

	claim.Status.Phase = corev1.ClaimBound
	mustUpdateStatus(ctx, claim)
	return claim.Name
}
