package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// This file has the assertions that the specs share. A condition counts only if it is about the current generation.

// expectTrue expects a condition to be True with a reason, and returns its message.
func expectTrue(core *v2alpha1.GitLabCore, conditionType, reason string) string {
	GinkgoHelper()
	return says(core, conditionType, metav1.ConditionTrue, reason)
}

// expectFalse expects a condition to be False with a reason, and returns its message.
func expectFalse(core *v2alpha1.GitLabCore, conditionType, reason string) string {
	GinkgoHelper()
	return says(core, conditionType, metav1.ConditionFalse, reason)
}

// expectUnknown expects a condition to be Unknown with a reason, and returns its message.
func expectUnknown(core *v2alpha1.GitLabCore, conditionType, reason string) string {
	GinkgoHelper()
	return says(core, conditionType, metav1.ConditionUnknown, reason)
}

// expectReady expects Ready to be True after a successful reconcile.
func expectReady(core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	expectTrue(core, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
}

// expectNoCondition expects the status to have no condition of a type.
func expectNoCondition(core *v2alpha1.GitLabCore, conditionType string) {
	GinkgoHelper()
	Expect(apimeta.FindStatusCondition(core.Status.Conditions, conditionType)).To(BeNil())
}

// expectPresent expects an object of the namespace to exist.
func (i *instance) expectPresent(ctx context.Context, kind client.Object, name string) {
	GinkgoHelper()
	i.mustGet(ctx, kind, name)
}

// expectAbsent expects an object of the namespace to be missing or being deleted.
func (i *instance) expectAbsent(ctx context.Context, kind client.Object, name string) {
	GinkgoHelper()
	Expect(i.exists(ctx, kind, name)).To(BeFalse(), "%T %s should not exist", kind, name)
}

// expectEvents matches the new events that have a reason, and then discards all events.
func (i *instance) expectEvents(reason string, matcher OmegaMatcher) {
	GinkgoHelper()
	Expect(i.told(reason)).To(matcher, "events with the reason %s", reason)
}

// discardEvents forgets the events so far.
func (i *instance) discardEvents() {
	i.told("")
}

// expectReconcileToWriteNothing reconciles once, and expects no write to the API server.
func (i *instance) expectReconcileToWriteNothing(ctx context.Context) {
	GinkgoHelper()
	before := i.counts.Writes.Load()
	i.reconcile(ctx)
	Expect(i.counts.Writes.Load()).To(Equal(before), "the number of writes")
}

// reconcileAndExpectBlocked expects Upgradeable to be False with a reason, and returns the message.
func (i *instance) reconcileAndExpectBlocked(ctx context.Context, reason string) string {
	GinkgoHelper()
	core := i.reconcile(ctx)
	return expectFalse(core, v2alpha1.ConditionUpgradeable, reason)
}
