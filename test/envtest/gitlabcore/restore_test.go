package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// migrationJobsOfBothMinors are the Jobs of an upgrade from 10.3.0 to 10.5.0, in alphabetical order.
var migrationJobsOfBothMinors = []string{
	"10.4.1 BatchedMigrations", "10.4.1 Migrations", "10.4.1 PreMigrations",
	"10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations",
}

// A backup tool such as Velero re-creates objects without their status, UIDs and owners. The operator must learn its
// state from the version record, a ConfigMap, or else from the objects.
var _ = Describe("An instance that is restored from a backup of its objects", func() {
	type backup struct{ hasVersionRecord bool }

	DescribeTable("finishes the upgrade that was under way", Label("slow"), func(ctx context.Context, tt backup) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.reconcileUpToMigration(ctx)
		first := gitlab.preMigrationJob(ctx).Name

		By("restoring it during the first migration")
		gitlab.restoreFromBackup(ctx, func(obj *unstructured.Unstructured) bool {
			return tt.hasVersionRecord || obj.GetName() != versionRecord
		})
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeTrue(), "webservice should be paused")

		By("running every Job of the upgrade")
		jobs := gitlab.finishUpgrade(ctx)
		Expect(jobs).To(Equal(migrationJobsOfBothMinors))
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).Spec.Paused).To(BeFalse(), "webservice should be resumed")
		gitlab.expectAbsent(ctx, &batchv1.Job{}, first) // A restored object is pruned like any other.
	},
		Entry("by its version record", backup{hasVersionRecord: true}),
		Entry("by its objects alone", backup{hasVersionRecord: false}),
	)

	type restore struct{ hasManagedFields bool }

	DescribeTable("loses a removed variable, and keeps what kubectl added", func(ctx context.Context, tt restore) {
		const restarted = "kubectl.kubernetes.io/restartedAt"
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, "global: {extraEnv: {OLD: x}}")
		gitlab.reconcile(ctx)

		By("annotating webservice as kubectl would")
		deployment := gitlab.webservice(ctx)
		metav1.SetMetaDataAnnotation(&deployment.Spec.Template.ObjectMeta, restarted, "once")
		metav1.SetMetaDataAnnotation(&deployment.ObjectMeta, "note", "mine")
		mustUpdate(ctx, deployment)

		By("changing nothing after the restore")
		gitlab.restoreAllFromBackup(ctx)
		if !tt.hasManagedFields {
			mustPatch(ctx, deployment, "metadata: {managedFields: [{}]}")
		}
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).Spec).To(Equal(deployment.Spec))

		By("removing the variable from the values")
		gitlab.setValues(ctx, "global: {extraEnv: null}")
		gitlab.reconcile(ctx)
		deployment = gitlab.webservice(ctx)
		Expect(deployment.Spec.Template.Spec.Containers[0].Env).NotTo(ContainElement(HaveField("Name", "OLD")))
		Expect(deployment.Spec.Template.Annotations).To(HaveKey(restarted))
		Expect(deployment.Annotations).To(HaveKey("note"))
	},
		Entry("with the managed fields of the restore", restore{hasManagedFields: true}),
		Entry("without any managed fields", restore{hasManagedFields: false}),
	)
})

// The spec asks for a later version, but an upgrade needs a running instance to start from.
var _ = Describe("An instance that is restored without its workloads", func() {
	type pendingUpgrade struct {
		version         string
		requireApproval bool
		wantReason      string
	}

	DescribeTable("starts its recorded version, 10.4.0", func(ctx context.Context, tt pendingUpgrade) {
		gitlab := runningWithKeys(ctx)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = tt.version
			core.Spec.Upgrade.RequireApproval = tt.requireApproval
		})

		By("restoring only the Secrets, the resource and its version record")
		gitlab.restoreFromBackup(ctx, func(u *unstructured.Unstructured) bool {
			return u.GetKind() == "Secret" || u.GetKind() == v2alpha1.KindGitLabCore || u.GetName() == versionRecord
		})
		message := gitlab.reconcileAndExpectBlocked(ctx, tt.wantReason)
		Expect(message).NotTo(ContainSubstring(v2alpha1.AnnotationIgnoreHealth))
		gitlab.expectAbsent(ctx, &appsv1.Deployment{}, webservice) // Its hook comes first.

		By("completing the hook")
		gitlab.completeJobs(ctx)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.RanVersion()).To(Equal("10.4.0"), "the chart that was begun last")
		Expect(gitlab.webserviceImage(ctx)).To(HaveSuffix("v19.4.0"))
	},
		Entry("while an upgrade waits for approval", pendingUpgrade{
			version:         "10.5.0",
			requireApproval: true,
			wantReason:      v2alpha1.ReasonWaitingForApproval,
		}),
		Entry("while a later version has no chart", pendingUpgrade{
			version:    "10.4.9",
			wantReason: v2alpha1.ReasonChartUnavailable,
		}),
		Entry("before a patch that could begin", pendingUpgrade{
			version:    "10.4.1",
			wantReason: v2alpha1.ReasonInstanceUnhealthy,
		}),
	)
})
