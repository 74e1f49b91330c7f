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

// toleratedErrors is a patch with two errors that the published chart renders without complaint.
// The manager of 1600aa5e stored toleratedRecord for them.
const toleratedErrors = `spec:
  chart:
    values:
      global:
        time_zone: Mars
      registry: {enabled: true, storage: {secret: gitlab-object-storage, key: connection}}`

const toleratedRecord = "testdata/1600aa5e-tolerated.txt"

// runningWithErrors returns an instance that has toleratedErrors on record, and no operator. PREVIOUS_MANAGER installs
// it. Without that program this operator does, and has to leave the same record.
func runningWithErrors(ctx context.Context) *admin {
	GinkgoHelper()
	a := newAdmin(ctx)
	a.reconciler = nil

	// An instance with a warning that loses its record takes its next errors for old ones.
	a.create(ctx, "10.2.1", restartsItself, "spec: {chart: {values: {gitlab-runner: {install: true}}}}")
	a.runEarlierOperator(ctx)
	Expect(w.Live.Delete(ctx, a.lastApplied(ctx))).To(Succeed())
	a.patch(ctx, toleratedErrors)
	a.runEarlierOperator(ctx)

	a.hasToleratedRecord(ctx)
	return a
}

// runEarlierOperator applies the spec without asking the webhook, and stops the operator again.
func (a *admin) runEarlierOperator(ctx context.Context) {
	GinkgoHelper()
	a.admitted = nil

	if os.Getenv("PREVIOUS_MANAGER") == "" {
		a.startOperator()
		a.settle(ctx)
	} else {
		a.reconciler = nil
		a.underPreviousManager(ctx, manualCharts(), func(core *v2alpha1.GitLabCore) bool {
			ready := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)
			return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == core.Generation
		})
	}

	a.isReady(ctx)
	a.reconciler = nil
	a.admitted = a.core(ctx)
}

func (a *admin) lastApplied(ctx context.Context) *corev1.Secret {
	GinkgoHelper()
	secret := &corev1.Secret{}
	a.object(ctx, a.name+"-last-applied", secret)
	return secret
}

func (a *admin) hasToleratedRecord(ctx context.Context) {
	GinkgoHelper()
	unpacked, err := gzip.NewReader(bytes.NewReader(a.lastApplied(ctx).Data["objects.json.gz"]))
	Expect(err).NotTo(HaveOccurred())

	var content struct {
		Checked plan.Checked `json:"checked"`
	}
	Expect(json.NewDecoder(unpacked).Decode(&content)).To(Succeed())
	Expect(content.Checked.Errors).To(ConsistOf(strings.Fields(testfile.Text(GinkgoTB(), toleratedRecord))))
}

var _ = Describe("An instance with errors that the release 1600aa5e tolerated", Label("manual"), func() {
	const edit = "spec: {chart: {values: {gitlab: {webservice: {extraEnv: {EDITED: once}}}}}}"
	const patchUpgrade = "spec: {version: {version: 10.2.4}}"

	It("is taken over, edited and upgraded, and only another error is blocked", func(ctx context.Context) {
		a := runningWithErrors(ctx)
		workloads := (&instance{namespace: a.namespace}).workloadStates
		before := workloads(ctx)
		skipped := a.core(ctx).Status.SkippedObjectsDigest

		By("taking it over")
		a.startOperator()
		a.settle(ctx)
		a.isReady(ctx)
		Expect(workloads(ctx)).To(Equal(before))
		Expect(a.core(ctx).Status.SkippedObjectsDigest).To(Equal(skipped))

		By("editing it")
		a.patch(ctx, edit)
		a.isReady(ctx)
		Expect(workloads(ctx)).NotTo(Equal(before))
		Expect(a.warnings).To(ContainElement(HavePrefix("SettingInvalid")))
		Expect(a.warnings).NotTo(ContainElement(HavePrefix("ObjectSkipped")))

		By("upgrading it")
		a.patch(ctx, patchUpgrade)
		a.isReady(ctx)
		Expect(a.core(ctx).Status.Version).To(Equal("10.2.4"))
		a.hasToleratedRecord(ctx)

		By("writing another wrong value while the webhook is down")
		a.admitted = nil
		a.patch(ctx, "spec: {chart: {values: {global: {time_zone: Venus}}}}")
		refusal := a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)
		Expect(refusal).To(ContainSubstring("global.time_zone"))
		Expect(refusal).NotTo(ContainSubstring("registry.storage"))
	})

	// No reconcile of an unchanged spec comes first, which would write the record again.
	It("is edited and upgraded before the first reconcile, and can go back", Label("slow"), func(ctx context.Context) {
		a := runningWithErrors(ctx)
		a.patch(ctx, edit)
		a.patch(ctx, patchUpgrade)

		a.startOperator()
		a.settle(ctx)
		a.isReady(ctx)
		Expect(a.core(ctx).Status.Version).To(Equal("10.2.4"))

		By("going back to the earlier operator with another edit")
		a.reconciler = nil
		a.patch(ctx, "spec: {chart: {values: {gitlab: {webservice: {extraEnv: {EDITED: twice}}}}}}")
		a.runEarlierOperator(ctx)
		a.hasToleratedRecord(ctx)
	})
})
