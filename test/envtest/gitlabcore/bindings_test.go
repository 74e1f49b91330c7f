package gitlabcore_test

import (
	"context"
	"encoding/json"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Some values tie an instance to its data, such as the name of the Rails Secret with the encryption keys. The version
// record, a ConfigMap, lists them under "bindings". A change that is held is reported and not applied.
var _ = Describe("Values that are bound to stored data", func() {
	type recordCase struct{ hasBindings bool }

	DescribeTable("are held in valuesFrom until their change is accepted", func(ctx context.Context, tt recordCase) {
		gitlab := runningInstance(ctx, "10.3.0")
		source := gitlab.newConfigMap("more", map[string]string{"values.yaml": "{}"})
		mustCreate(ctx, source)
		gitlab.takeValuesFromConfigMap(ctx, "more")
		gitlab.reconcile(ctx)
		if !tt.hasBindings {
			record := &corev1.ConfigMap{}
			gitlab.mustGet(ctx, record, versionRecord)
			Expect(record.Data).To(HaveKey("bindings"))
			delete(record.Data, "bindings")
			mustUpdate(ctx, record)
		}

		By("holding a change of the Rails Secret")
		core := gitlab.setValuesInAndReconcile(ctx, source, "global: {railsSecrets: {secret: other}}")
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
		Expect(message).To(ContainSubstring("spec.chart.valuesFrom[0]"))
		Expect(message).To(ContainSubstring("two-factor secrets"))
		Expect(gitlab.webservice(ctx).Spec.Template.Spec.Volumes).To(mountSecret("instance-rails-secret"))

		By("repairing what runs meanwhile")
		gitlab.deleteService(ctx, webservice)
		core = gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonDataDetached)
		gitlab.expectPresent(ctx, &corev1.Service{}, webservice)
		Expect(gitlab.webservice(ctx).Spec.Template.Spec.Volumes).To(mountSecret("instance-rails-secret"))

		By("applying the change once the annotation from the message accepts it")
		accepted := railsKeysAcceptToken.FindString(message)
		Expect(accepted).NotTo(BeEmpty(), message)
		gitlab.annotate(ctx, binding.AnnotationAccept, accepted)
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).Spec.Template.Spec.Volumes).To(mountSecret("other"))

		By("holding the next change, which the annotation does not cover")
		core = gitlab.setValuesInAndReconcile(ctx, source, "global: {railsSecrets: {secret: third}}")
		expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonDataDetached)
		Expect(gitlab.webservice(ctx).Spec.Template.Spec.Volumes).To(mountSecret("other"))

		By("applying a move of the database, with an event")
		gitlab.setValuesInAndReconcile(ctx, source, "global: {railsSecrets: {secret: other}, psql: {port: 5433}}")
		Expect(gitlab.configMapData(ctx, webserviceConfig)["database.yml.erb"]).To(ContainSubstring("port: 5433"))
		gitlab.expectEvents(
			v2alpha1.ReasonDataDetached,
			ContainElement(ContainSubstring(":5433/gitlabhq_production; unless")),
		)
	},
		Entry("by the version record", recordCase{hasBindings: true}),
		Entry("by the live objects, if an earlier operator wrote the record", recordCase{hasBindings: false}),
	)

	// Each entry names the commit of an earlier operator, whose record is in testdata.
	DescribeTable("cause no hold or warning with an older record", func(ctx context.Context, release string) {
		gitlab := runningInstance(ctx, "10.3.0")
		before := gitlab.workloadStates(ctx)
		record := &corev1.ConfigMap{}
		gitlab.mustGet(ctx, record, versionRecord)
		currentBindings := record.Data["bindings"]
		warningsBefore := warningConditions(gitlab.read(ctx))
		earlierRecord := testfile.Text(GinkgoTB(), "testdata/"+release+"-record.json")

		By("holding the values if the record names another Rails Secret, which proves that the record is read")
		gitlab.restartWithRecord(ctx, strings.ReplaceAll(earlierRecord, railsSecretName, "other"))
		core := gitlab.reconcile(ctx)
		expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonDataDetached)
		gitlab.discardEvents()

		By("leaving the instance alone if the record agrees with the values")
		gitlab.restartWithRecord(ctx, earlierRecord)
		core = gitlab.reconcile(ctx)
		expectReady(core)
		Expect(warningConditions(core)).To(ConsistOf(warningsBefore))
		for len(gitlab.events.Events) > 0 {
			event := <-gitlab.events.Events
			Expect(event).NotTo(HavePrefix(corev1.EventTypeWarning))
			Expect(event).NotTo(ContainSubstring(v2alpha1.ReasonDataDetached))
		}
		Expect(gitlab.workloadStates(ctx)).To(Equal(before))

		By("rewriting the record in the current format")
		gitlab.mustGet(ctx, record, versionRecord)
		Expect(record.Data).To(HaveKeyWithValue("bindings", currentBindings))
	},
		Entry("of the release bbbcee83", "bbbcee83"),
		Entry("of the release 14ee4862", "14ee4862"),
	)
})

// mountSecret matches volumes of which one projects a Secret.
func mountSecret(name string) OmegaMatcher {
	hasSecret := HaveField("Sources", ContainElement(HaveField("Secret.Name", name)))
	return ContainElement(HaveField("Projected", And(Not(BeNil()), hasSecret)))
}

// restartWithRecord writes JSON into the data of the version record, and restarts the operator.
func (i *instance) restartWithRecord(ctx context.Context, data string) {
	GinkgoHelper()
	record := &corev1.ConfigMap{}
	i.mustGet(ctx, record, versionRecord)
	Expect(json.Unmarshal([]byte(data), &record.Data)).To(Succeed())
	mustUpdate(ctx, record)
	i.restartOperator()
}

// warningConditions returns the type and the message of each condition that is a warning.
func warningConditions(core *v2alpha1.GitLabCore) []string {
	var warnings []string
	for _, condition := range core.Status.Conditions {
		if strings.HasSuffix(condition.Type, "Warning") {
			warnings = append(warnings, condition.Type+": "+condition.Message)
		}
	}
	return warnings
}
