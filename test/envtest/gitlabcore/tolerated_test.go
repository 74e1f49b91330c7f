package gitlabcore_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"os"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// toleratedErrors is a patch with two errors that the published chart renders without complaint: an unknown time
// zone, and a registry that shares the storage key of Rails.
const toleratedErrors = `spec:
  chart:
    values:
      global:
        time_zone: Mars
      registry: {enabled: true, storage: {secret: gitlab-object-storage, key: connection}}`

// toleratedRecord has the digests that the operator of commit 1600aa5e stored for those errors.
const toleratedRecord = "testdata/1600aa5e-tolerated.txt"

// The operator records the errors that an instance already runs with, and blocks only new ones. A later operator must
// recognize the errors in that record.
var _ = Describe("An instance with errors that the release 1600aa5e tolerated", Label("manual"), func() {
	const edit = "spec: {chart: {values: {gitlab: {webservice: {extraEnv: {EDITED: once}}}}}}"
	const patchUpgrade = "spec: {version: {version: 10.2.4}}"

	It("is taken over, edited and upgraded, and only another error is blocked", func(ctx context.Context) {
		admin := runningWithErrors(ctx)
		before := admin.workloadStates(ctx)
		skipped := admin.core(ctx).Status.SkippedObjectsDigest

		By("taking it over")
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)
		Expect(admin.workloadStates(ctx)).To(Equal(before))
		Expect(admin.core(ctx).Status.SkippedObjectsDigest).To(Equal(skipped))

		By("editing it")
		admin.patchAndSettle(ctx, edit)
		admin.expectReady(ctx)
		Expect(admin.workloadStates(ctx)).NotTo(Equal(before))
		Expect(admin.webhookWarnings).To(ContainElement(HavePrefix("SettingInvalid")))
		Expect(admin.webhookWarnings).NotTo(ContainElement(HavePrefix("ObjectSkipped")))

		By("upgrading it")
		admin.patchAndSettle(ctx, patchUpgrade)
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("10.2.4"))
		admin.expectToleratedRecord(ctx)

		By("writing another wrong value while the webhook is down")
		admin.skipWebhookForNextEdit()
		admin.patchAndSettle(ctx, "spec: {chart: {values: {global: {time_zone: Venus}}}}")
		refusal := admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonAdmissionRefused)
		Expect(refusal).To(ContainSubstring("global.time_zone"))
		Expect(refusal).NotTo(ContainSubstring("registry.storage"))
	})

	// No reconcile of an unchanged spec comes first, which would write the record again.
	It("is edited and upgraded before the first reconcile, and can go back", Label("slow"), func(ctx context.Context) {
		admin := runningWithErrors(ctx)
		admin.patchAndSettle(ctx, edit)
		admin.patchAndSettle(ctx, patchUpgrade)

		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("10.2.4"))

		By("going back to the earlier operator with another edit")
		admin.stopOperator()
		admin.patchAndSettle(ctx, "spec: {chart: {values: {gitlab: {webservice: {extraEnv: {EDITED: twice}}}}}}")
		admin.runEarlierOperator(ctx)
		admin.expectToleratedRecord(ctx)
	})
})

// runningWithErrors returns an instance that has toleratedErrors on record, and no operator. PREVIOUS_MANAGER installs
// it. Without that program this operator does, and has to leave the same record.
func runningWithErrors(ctx context.Context) *administrator {
	GinkgoHelper()
	admin := newAdmin(ctx)
	admin.stopOperator()

	// New errors would be refused. But an instance that has a warning, here for the runner, and loses its last-applied
	// Secret takes its next errors for old ones.
	const withRunner = "spec: {chart: {values: {gitlab-runner: {install: true}}}}"
	admin.createAndSettle(ctx, "10.2.1", restartOnSecretChange, withRunner)
	admin.runEarlierOperator(ctx)
	mustDelete(ctx, admin.lastAppliedSecret(ctx))
	admin.patchAndSettle(ctx, toleratedErrors)
	admin.runEarlierOperator(ctx)

	admin.expectToleratedRecord(ctx)
	return admin
}

// runEarlierOperator applies the spec without asking the webhook, and stops the operator again.
func (a *administrator) runEarlierOperator(ctx context.Context) {
	GinkgoHelper()
	a.skipWebhookForNextEdit()

	if os.Getenv("PREVIOUS_MANAGER") == "" {
		a.startOperator()
		a.reconcileUntilIdle(ctx)
	} else {
		a.stopOperator()
		a.runPreviousManagerUntil(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool {
			ready := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)
			return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == core.Generation
		})
	}

	a.expectReady(ctx)
	a.stopOperator()
	a.admitted = a.core(ctx)
}

// lastAppliedSecret returns the Secret in which the operator stores what it applied last.
func (a *administrator) lastAppliedSecret(ctx context.Context) *corev1.Secret {
	GinkgoHelper()
	secret := &corev1.Secret{}
	a.mustGet(ctx, a.name+"-last-applied", secret)
	return secret
}

// expectToleratedRecord expects that Secret to list exactly the errors that the release 1600aa5e stored.
func (a *administrator) expectToleratedRecord(ctx context.Context) {
	GinkgoHelper()
	Expect(a.recordedCheck(ctx).Errors).To(ConsistOf(strings.Fields(testfile.Text(GinkgoTB(), toleratedRecord))))
}

// recordedCheck returns the record of the check in that Secret.
func (a *administrator) recordedCheck(ctx context.Context) plan.Checked {
	GinkgoHelper()
	unpacked, err := gzip.NewReader(bytes.NewReader(a.lastAppliedSecret(ctx).Data["objects.json.gz"]))
	Expect(err).NotTo(HaveOccurred())

	var content struct {
		Checked plan.Checked `json:"checked"`
	}
	Expect(json.NewDecoder(unpacked).Decode(&content)).To(Succeed())
	return content.Checked
}
