package gitlabcore_test

import (
	"context"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Two migrations must never run at once. The ordinary Job is the one that the chart renders outside an upgrade, here
// for the installation. An upgrade from 10.3.0 to 10.5.0 goes through 10.4.1. In the status, LastAttemptedVersion is
// the chart that was begun last, and Version the one that was completed last.
var _ = Describe("Migrations", func() {
	DescribeTable("wait for the ordinary Job", func(ctx context.Context, chartVersion string) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)
		first := gitlab.allJobs(ctx)[0]
		gitlab.createJobPod(ctx, first, containerRunning)

		By("creating no Job while the first one runs")
		gitlab.setVersion(ctx, chartVersion)
		gitlab.setValues(ctx, "global: {extraEnv: {NEW: x}}")
		core := gitlab.reconcileTwice(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.4.0"))
		Expect(gitlab.allJobs(ctx)).To(ConsistOf(HaveField("UID", first.UID)))

		By("creating the next Job after it")
		gitlab.completeJobs(ctx)
		gitlab.reconcileUpToMigration(ctx)
		Expect(gitlab.allJobs(ctx)).To(ContainElement(Not(HaveField("UID", first.UID))))
	},
		Entry("in an upgrade", "10.4.1"),
		Entry("after a change of values", "10.4.0"),
	)

	It("get no Job beside an ordinary one that is about to start", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)
		first := gitlab.allJobs(ctx)[0]
		gitlab.createJobPod(ctx, first, containerCreating)

		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		Expect(gitlab.allJobs(ctx)).To(ConsistOf(HaveField("UID", first.UID)))
	})

	It("do not wait for an ordinary Job that cannot start", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)
		gitlab.createJobPod(ctx, gitlab.allJobs(ctx)[0], imagePullBackOff)

		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		upgradeJob := gitlab.preMigrationJob(ctx)
		Expect(gitlab.allJobs(ctx)).To(ConsistOf(HaveField("UID", upgradeJob.UID)))
	})

	// Otherwise the old Sidekiq would run against the new schema.
	It("start after a disabled workload is removed", Label("guard"), func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.setValues(ctx, "gitlab: {sidekiq: {enabled: false}}")
		gitlab.reconcileUpToMigration(ctx)

		calls := gitlab.counts.Log()
		applyJob := "apply " + gitlab.preMigrationJob(ctx).Name
		Expect(calls).To(ContainElement(applyJob))

		callsBeforeJob := calls[:slices.Index(calls, applyJob)]
		Expect(callsBeforeJob).To(ContainElement(HavePrefix("delete instance-sidekiq")))
	})

	type jobCase struct {
		podState     corev1.ContainerState
		wantReplaced bool
	}

	DescribeTable("get a new Job for new values", func(ctx context.Context, tt jobCase) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.4.1")
		gitlab.reconcileUpToMigration(ctx)
		first := gitlab.preMigrationJob(ctx)
		gitlab.createJobPod(ctx, first, tt.podState)

		By("keeping the Job after a restart of the operator")
		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		Expect(gitlab.preMigrationJob(ctx).UID).To(Equal(first.UID))

		By("changing the values")
		gitlab.setValues(ctx, "global: {extraEnv: {FIXED: x}}")
		gitlab.reconcile(ctx)
		replaced := gitlab.preMigrationJob(ctx).UID != first.UID
		Expect(replaced).To(Equal(tt.wantReplaced), "whether the Job was replaced")
	},
		Entry("if the old Job never started", jobCase{podState: imagePullBackOff, wantReplaced: true}),
		Entry("but not while the old Job runs", jobCase{podState: containerRunning, wantReplaced: false}),
	)

	It("in the background are no longer waited for once the spec says so", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.reconcileUntilStep(ctx, v2alpha1.UpgradeBatchedMigrations)
		core := gitlab.reconcile(ctx)
		Expect(core.Status.Version).To(Equal("10.3.0"))

		By("skipping the check, which completes 10.4.1 and begins 10.5.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Upgrade.SkipBatchedMigrationCheck = true
		})
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Version).To(Equal("10.4.1"))
		core = gitlab.reconcile(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.5.0"))
	})

	It("do not begin where a chart on the way fails in a template", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.setValues(ctx, `
global:
  extraEnvTpl: '{{ if eq .Chart.Version "10.4.1" }}{{ fail "not here" }}{{ end }}'
`)

		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(ContainSubstring("goes through chart 10.4.1"))
		Expect(core.Status.RanVersion()).To(Equal("10.3.0"), "the chart that was begun last")
	})

	It("that are switched off leave events with the version that ran", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.setVersion(ctx, "10.5.0")
		gitlab.setValues(ctx, "gitlab: {migrations: {enabled: false}}")

		gitlab.reconcile(ctx)
		gitlab.expectEvents(v2alpha1.EventUpgradeStarted, ConsistOf(ContainSubstring("from chart 10.3.0 to 10.4.1")))
	})
})
