package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// correctedDatabase gives the main database another name.
const correctedDatabase = "global: {psql: {database: corrected}}"

var _ = Describe("Another name for the database of a first installation", func() {
	DescribeTable("gets a warning and is applied", func(ctx context.Context, prepare func(context.Context, *instance)) {
		gitlab := newInstance(ctx, "10.3.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcileTwice(ctx)
		prepare(ctx, gitlab)

		Expect(gitlab.editAndListDataDetached(ctx, correctedDatabase)).To(ConsistOf("warning"))

		gitlab.reconcile(ctx)
		Expect(gitlab.configMapData(ctx, webserviceConfig)["database.yml.erb"]).To(ContainSubstring("corrected"))
	},
		Entry("if it has never served", func(_ context.Context, gitlab *instance) { gitlab.restartOperator() }),
		Entry("after an earlier correction", func(ctx context.Context, gitlab *instance) {
			gitlab.setValues(ctx, "global: {psql: {database: second_typo}}")
			gitlab.reconcileTwice(ctx)
		}),
	)

	DescribeTable("is refused", Label("guard"), func(ctx context.Context, prepare func(context.Context, *instance)) {
		gitlab := newInstance(ctx, "10.3.0")
		gitlab.createServerSecrets(ctx)
		prepare(ctx, gitlab)
		gitlab.reconcileTwice(ctx)

		Expect(gitlab.editAndListDataDetached(ctx, correctedDatabase)).To(ConsistOf("error"))

		expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
	},
		Entry("once webservice has served, even if Sidekiq never has", func(ctx context.Context, gitlab *instance) {
			gitlab.reconcile(ctx)
			gitlab.finishJobsAndRollouts(ctx)
			gitlab.makePodsUnavailable(ctx, "sidekiq")
			gitlab.reconcile(ctx)
			gitlab.makePodsUnavailable(ctx, "webservice")
		}),
		Entry("if it has served, and was restored without its status", func(ctx context.Context, gitlab *instance) {
			gitlab.install(ctx)
			gitlab.restoreAllFromBackup(ctx)
		}),
		Entry("if it has accepted a database with data", func(ctx context.Context, gitlab *instance) {
			gitlab.acceptDataChange(ctx, "shared-database."+gitlab.namespace)
		}),
		Entry("if it may adopt a Helm release", func(ctx context.Context, gitlab *instance) {
			mustPatch(ctx, gitlab.read(ctx), "spec: {adoptHelmRelease: true}")
		}),
		Entry("if the record of an earlier operator cannot tell", func(ctx context.Context, gitlab *instance) {
			gitlab.reconcile(ctx)
			record := &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, versionRecord)}
			mustPatch(ctx, record, "data: {targetVersion: null}")
		}),
	)

	It("waits if another namespace has used that database", Label("guard"), func(ctx context.Context) {
		original := createOnDatabase(ctx, "postgresql.OWN.example.com")
		copied := createOnDatabase(ctx, original.reconcile(ctx).Spec.PostgreSQL.Host)
		copied.setValues(ctx, "global: {psql: {database: typo}}")
		Expect(copied.reconcile(ctx).Status.Version).NotTo(BeEmpty())

		copied.setValues(ctx, "global: {psql: null}")

		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeTrue())
		Expect(copied.configMapData(ctx, webserviceConfig)["database.yml.erb"]).To(ContainSubstring("typo"))
	})
})

// editAndListDataDetached merges YAML into the values, and returns the severity of each DataDetached finding that the
// webhook has for that edit.
func (i *instance) editAndListDataDetached(ctx context.Context, values string) []string {
	GinkgoHelper()
	stored := i.read(ctx)
	i.setValues(ctx, values)

	var severities []string
	for _, found := range i.webhookFindings(ctx, i.read(ctx), stored) {
		if found.Code == string(finding.DataDetached) {
			severities = append(severities, found.Severity)
		}
	}
	return severities
}
