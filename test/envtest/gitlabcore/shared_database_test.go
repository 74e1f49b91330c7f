package gitlabcore_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// stoppedCopyRecord is the ConfigMap that remembers the database at which a first installation was stopped.
const stoppedCopyRecord = "instance-database-in-use"

// All specs share one API server, so each host contains the namespace of its original.
var _ = Describe("A first installation beside an instance of another namespace", func() {
	It("waits for a database of its own, or until its author accepts the shared one", func(ctx context.Context) {
		original := createOnDatabase(ctx, "postgresql.OWN.example.com")
		host := original.reconcile(ctx).Spec.PostgreSQL.Host
		copied := createOnDatabase(ctx, host)

		By("applying nothing, and naming nothing of the original")
		message := expectFalse(copied.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)
		Expect(message).NotTo(ContainSubstring(original.namespace))
		Expect(inventory(ctx, copied.namespace, []string{"batch/v1/Job", "apps/v1/Deployment"})).To(BeEmpty())
		findings := copied.webhookFindings(ctx, copied.reconcile(ctx), nil)
		Expect(findings).NotTo(ContainElement(HaveField("Severity", "error")))

		By("waiting on while the original runs without its GitLabCore")
		original.deleteAndOrphan(ctx)
		Expect(original.reconciler.Reconcile(ctx, request(original.namespace))).To(BeZero())
		Expect(original.exists(ctx, &v2alpha1.GitLabCore{}, "instance")).To(BeFalse())
		expectFalse(copied.reconcile(ctx), v2alpha1.ConditionReady, v2alpha1.ReasonDatabaseInUse)

		By("waiting on with an annotation that was copied from a third namespace")
		copied.acceptDataChange(ctx, "shared-database.third")
		expectFalse(copied.reconcile(ctx), v2alpha1.ConditionReady, v2alpha1.ReasonDatabaseInUse)

		By("installing with the annotation from the message")
		_, entry, _ := strings.Cut(message, "operator.gitlab.com/accept-data-change=")
		copied.acceptDataChange(ctx, entry)
		Expect(copied.reconcile(ctx).Status.Version).NotTo(BeEmpty())

		By("not stopping it once it has run, even without the annotation")
		copied.acceptDataChange(ctx, "")
		copied.restart()
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeFalse())
	})

	It("stays stopped while the original restores an older database", Label("guard"), func(ctx context.Context) {
		original := createOnDatabase(ctx, "postgresql.OWN.example.com")
		host := original.reconcile(ctx).Spec.PostgreSQL.Host
		copied := createOnDatabase(ctx, host)
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeTrue())

		By("deleting the original with its version record, and restarting the operator")
		mustDelete(ctx, original.read(ctx))
		original.reconcileAndExpectFinalizerRemoved(ctx)
		original.deleteConfigMap(ctx, versionRecord)
		copied.restartOperator()
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeTrue())

		By("getting another reason for a while, and an edit that keeps the database")
		copied.setValues(ctx, invalidEdition)
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeFalse())
		copied.setValues(ctx, defaultEdition)
		copied.setVersion(ctx, "10.4.1")
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeTrue())

		By("losing the status")
		copied.restoreAllFromBackup(ctx)
		Expect(waitsForDatabase(copied.reconcile(ctx))).To(BeTrue())
		Expect(inventory(ctx, copied.namespace, []string{"batch/v1/Job", "apps/v1/Deployment"})).To(BeEmpty())

		By("letting the original start again")
		recreated := small(original.namespace)
		recreated.Spec.PostgreSQL.Host = host
		mustCreate(ctx, recreated)
		Expect(original.reconcile(ctx).Status.Version).NotTo(BeEmpty())
	})

	It("adds its entry to the accepted changes, and prints no text that is no entry", func(ctx context.Context) {
		copied := createCopyWithHooks(ctx)
		copied.acceptDataChange(ctx, "bucket.12345678, rails-keys\nserver.instance-postgresql,$(date)")

		message := expectFalse(copied.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)

		want := "=bucket.12345678,rails-keys,server.instance-postgresql,shared-database." + copied.namespace
		Expect(message).To(HaveSuffix(want))
	})

	// A move in one commit can delete the old namespace, with its version record, before the new instance is created.
	DescribeTable("generates no Rails keys for an accepted database, even if the original has left no trace",
		Label("guard"),
		func(ctx context.Context, chartVersion string) {
			moved := createWithHooksOnDatabase(ctx, "postgresql.OWN.example.com")
			moved.setVersion(ctx, chartVersion)
			moved.acceptDataChange(ctx, "shared-database."+moved.namespace)

			core := moved.reconcileTwice(ctx)

			expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonWaitingForSecrets)
			expectNoCondition(core, v2alpha1.ConditionKeysPresent)
			generators := []string{"batch/v1/Job", "apps.gitlab.com/v2alpha1/GitLabSecrets"}
			Expect(inventory(ctx, moved.namespace, generators)).To(BeEmpty())
		},
		Entry("with the chart's hook", "10.4.0"),
		Entry("with a GitLabSecrets", "10.5.0"),
	)

	It("compares only hosts that mean the same server in both namespaces", func(ctx context.Context) {
		original := createOnDatabase(ctx, "postgresql")
		original.reconcile(ctx)
		createOnDatabase(ctx, "127.0.0.1").reconcile(ctx)

		for host, wantWait := range map[string]bool{
			"postgresql":                       false,
			"127.0.0.1":                        false,
			"postgresql.OWN.svc":               false,
			"postgresql." + original.namespace: true,
			"PostgreSQL." + original.namespace + ".svc.cluster.local": true,
		} {
			Expect(waitsForDatabase(createOnDatabase(ctx, host).reconcile(ctx))).To(Equal(wantWait), host)
		}
	})
})

// createOnDatabase creates a GitLabCore in a new namespace. OWN in the host stands for that namespace.
func createOnDatabase(ctx context.Context, host string) *instance {
	GinkgoHelper()
	return create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.PostgreSQL.Host = strings.ReplaceAll(host, "OWN", namespace)
		return core
	})
}

// createWithHooksOnDatabase is createOnDatabase for a release that generates its Secrets.
func createWithHooksOnDatabase(ctx context.Context, host string) *instance {
	GinkgoHelper()
	gitlab := createOnDatabase(ctx, host)
	gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart = withHooks(gitlab.namespace).Spec.Chart })
	return gitlab
}

// createCopyWithHooks creates a GitLabCore on a database that an instance of another namespace has used.
func createCopyWithHooks(ctx context.Context) *instance {
	GinkgoHelper()
	original := createOnDatabase(ctx, "postgresql.OWN.example.com")
	return createWithHooksOnDatabase(ctx, original.reconcile(ctx).Spec.PostgreSQL.Host)
}

// createAcceptedCopyWithHooks is createCopyWithHooks, followed by the command that accepts the database.
func createAcceptedCopyWithHooks(ctx context.Context) *instance {
	GinkgoHelper()
	copied := createCopyWithHooks(ctx)
	message := expectFalse(copied.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)
	copied.annotateAsAdvised(ctx, message)
	return copied
}

func (i *instance) acceptDataChange(ctx context.Context, entry string) {
	GinkgoHelper()
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Annotations = map[string]string{"operator.gitlab.com/accept-data-change": entry}
	})
}

func waitsForDatabase(core *v2alpha1.GitLabCore) bool {
	ready := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)
	return ready.Reason == v2alpha1.ReasonDatabaseInUse
}
