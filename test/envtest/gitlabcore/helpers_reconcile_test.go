package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// No manager runs behind an instance. It is reconciled, and its clock moves, only when a spec asks for that.

// reconcile runs one reconcile that must succeed, and returns the GitLabCore with its new status.
func (i *instance) reconcile(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	return i.pass(ctx)
}

// reconcileTwice lets the operator also act on the status that its first reconcile has written.
func (i *instance) reconcileTwice(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	i.reconcile(ctx)
	return i.reconcile(ctx)
}

// reconcileUpToMigration reconciles before and after a rollout, since the first migration of an upgrade waits for
// Gitaly. It ends no Job, so an upgrade that waits for something else stays in its step.
func (i *instance) reconcileUpToMigration(ctx context.Context) {
	GinkgoHelper()
	i.begin(ctx)
}

// reconcileUntilStep reconciles, and lets Jobs and rollouts succeed, until the upgrade is in a step.
func (i *instance) reconcileUntilStep(ctx context.Context, step v2alpha1.UpgradeStep) {
	GinkgoHelper()
	const maxRetries = 20
	for retries := 0; ; retries++ {
		status := i.reconcile(ctx).Status
		if status.Upgrade.Step == step {
			return
		}
		Expect(retries).To(BeNumerically("<", maxRetries), "the step %s is not reached: %+v", step, status)
		i.finishJobsAndRollouts(ctx)
	}
}

// reconcileUntilUpgraded reconciles, and lets Jobs and rollouts succeed, until the target version runs.
func (i *instance) reconcileUntilUpgraded(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	return i.upgraded(ctx)
}

// reconcileAndExpectFinalizerRemoved reconciles a deleted GitLabCore once.
func (i *instance) reconcileAndExpectFinalizerRemoved(ctx context.Context) {
	GinkgoHelper()
	isReleased := i.gone(ctx)
	Expect(isReleased).To(BeTrue(), "the finalizer should be removed")
}

// restartOperator replaces the reconciler by one with an empty memory. It does not reconcile.
func (i *instance) restartOperator() {
	i.restart()
}

// advanceClock moves the operator's clock. It does not reconcile.
func (i *instance) advanceClock(by time.Duration) {
	i.now = i.now.Add(by)
}
