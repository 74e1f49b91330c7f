package gitlabcore_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

var _ = Describe("The warnings of a GitLabCore", func() {
	const (
		httpIngress = "global: {ingress: {enabled: true, class: nginx, tls: {secretName: tls}}}"
		// twoCodes gets UnknownValue and SettingInvalid.
		twoCodes = "{registry: {enbled: false}, gitlab: {sidekiq: {resources: {requests: {memory: 2000m}}}}}"
	)

	It("all stay in the condition, and an event names only the new one", func(ctx context.Context) {
		misspelled := []string{"registry: {enabled: false}"}
		for i := range 20 {
			misspelled = append(misspelled, fmt.Sprintf("registry: {a_key_that_the_chart_lacks_%02d: 1}", i))
		}
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.annotate(ctx, gitlabchart.AnnotationExternalRoutes, "http,ssh")

		core := gitlab.reconcileWithOnlyValues(ctx, misspelled...)
		lines := strings.Split(expectTrue(core, v2alpha1.ConditionConfigWarning, "UnknownValue"), "\n")
		Expect(lines).To(And(HaveLen(20), HaveEach(HaveSuffix("[UnknownValue]"))))
		Expect(core).To(expect.ObeyStatusLaws())
		Expect(gitlab.told(v2alpha1.EventConfigWarning)).To(HaveLen(1))

		By("replacing the last key")
		misspelled[20] = "registry: {the_last_key: 1}"
		gitlab.reconcileWithOnlyValues(ctx, misspelled...)
		Expect(gitlab.told(v2alpha1.EventConfigWarning)).To(ConsistOf(
			And(ContainSubstring("the_last_key"), Not(ContainSubstring("chart_lacks")))))

		By("writing no status and no event while nothing changes")
		idle := gitlab.reconcileTwice(ctx)
		gitlab.restartOperator()
		Expect(gitlab.reconcile(ctx).ResourceVersion).To(Equal(idle.ResourceVersion))
		Expect(gitlab.told(v2alpha1.EventConfigWarning)).To(BeEmpty())
	})

	It("do not revive NoRoute for an instance that has always run without SSH", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.annotate(ctx, gitlabchart.AnnotationExternalRoutes, "ssh")
		gitlab.reconcileWithOnlyValues(ctx, httpIngress)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Annotations = nil })

		gitlab.reconcileWithOnlyValues(ctx, httpIngress, twoCodes)
		gitlab.restartOperator()
		core := gitlab.reconcile(ctx)

		message := expectTrue(core, v2alpha1.ConditionConfigWarning, v2alpha1.ConditionConfigWarning)
		Expect(message).NotTo(ContainSubstring("[NoRoute]"))
	})

	It("keep NoRoute among others, also if an earlier operator recorded no codes", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.reconcileWithOnlyValues(ctx, httpIngress, twoCodes)
		gitlab.restartOperator()
		core := gitlab.reconcile(ctx)
		message := expectTrue(core, v2alpha1.ConditionConfigWarning, v2alpha1.ConditionConfigWarning)
		Expect(message).To(ContainSubstring("[NoRoute]"))

		gitlab.removeRecordedWarnings(ctx)
		gitlab.restartOperator()
		core = gitlab.reconcile(ctx)
		Expect(expectTrue(core, v2alpha1.ConditionConfigWarning, v2alpha1.ConditionConfigWarning)).To(Equal(message))
	})
})

// removeRecordedWarnings gives the record of the last apply the form that earlier operators wrote.
func (i *instance) removeRecordedWarnings(ctx context.Context) {
	GinkgoHelper()
	secret := &corev1.Secret{}
	i.mustGet(ctx, secret, lastAppliedSecret)
	removeFromCheck(ctx, secret, "warnings", "warned")
}

// removeFromCheck deletes some fields from the record of the check in a last-applied Secret. The first must exist.
func removeFromCheck(ctx context.Context, secret *corev1.Secret, fields ...string) {
	GinkgoHelper()
	const key = "objects.json.gz"

	reader, err := gzip.NewReader(bytes.NewReader(secret.Data[key]))
	Expect(err).NotTo(HaveOccurred())
	var record map[string]any
	Expect(json.NewDecoder(reader).Decode(&record)).To(Succeed())

	checked, _ := record["checked"].(map[string]any)
	Expect(checked).To(HaveKey(fields[0]))
	for _, field := range fields {
		delete(checked, field)
	}

	var compressed bytes.Buffer
	writer := gzip.NewWriter(&compressed)
	Expect(json.NewEncoder(writer).Encode(record)).To(Succeed())
	Expect(writer.Close()).To(Succeed())
	secret.Data[key] = compressed.Bytes()
	mustUpdate(ctx, secret)
}
