package harbor_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// No controller runs in this suite. A spec reconciles each resource itself, with the steps in this file.

// reconcile reconciles a resource and returns the reason of Ready.
func (s *stage) reconcile(ctx context.Context, resource lifecycle.Managed) string {
	GinkgoHelper()

	_, err := s.pass(ctx, kindNameOf(resource), resource)
	Expect(err).NotTo(HaveOccurred())
	return conditionOf(resource, "Ready").Reason
}

// reconcileToReady reconciles each resource once, and expects it to be Ready.
func (s *stage) reconcileToReady(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()

	for _, resource := range resources {
		s.ready(ctx, kindNameOf(resource), resource)
	}
}

// reconcileExpecting reconciles a resource once, and expects the reason of its Ready condition.
func (s *stage) reconcileExpecting(ctx context.Context, resource lifecycle.Managed, want string) {
	GinkgoHelper()

	got := s.reconcile(ctx, resource)
	Expect(got).To(Equal(want), "%s %s: %s", kindNameOf(resource), resource.GetName(), readyMessage(resource))
}

// createReady creates resources, and expects each to be Ready after one reconcile.
func (s *stage) createReady(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()

	for _, resource := range resources {
		create(ctx, resource)
		s.reconcileToReady(ctx, resource)
	}
}

// createAndReconcile creates a resource, reconciles it once, and returns the reason of Ready.
func (s *stage) createAndReconcile(ctx context.Context, resource lifecycle.Managed) string {
	GinkgoHelper()

	create(ctx, resource)
	return s.reconcile(ctx, resource)
}

// createExpectingReason creates a resource, and expects the reason of Ready after one reconcile.
func (s *stage) createExpectingReason(ctx context.Context, resource lifecycle.Managed, want string) {
	GinkgoHelper()

	create(ctx, resource)
	s.reconcileExpecting(ctx, resource, want)
}

// deleteAndExpectGone deletes resources, and expects each to be gone after one reconcile.
func (s *stage) deleteAndExpectGone(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()

	for _, resource := range resources {
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, resource))).To(Succeed())
		s.reconcile(ctx, resource)
		Expect(reload(ctx, resource)).To(BeFalse(), "%s still exists: %s", resource.GetName(), readyMessage(resource))
	}
}

// deleteAndExpectCleanup deletes a sample's resource, and expects its object to go, unless Harbor keeps that kind.
func deleteAndExpectCleanup(ctx context.Context, env *stage, fixture sample) {
	GinkgoHelper()

	wantCount := len(env.objectsInHarbor(fixture))
	env.deleteAndExpectGone(ctx, fixture.object)
	if fixture.isDeletable() {
		wantCount--
	}
	Expect(env.objectsInHarbor(fixture)).To(HaveLen(wantCount), "objects left in Harbor")
}

// reconcileWithoutWrites reconciles each resource once, and expects it to be Ready without a write to Harbor.
func (s *stage) reconcileWithoutWrites(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()

	s.expectNoWrites(func() { s.reconcileToReady(ctx, resources...) })
}

// expectNoWrites expects Harbor to get only reading requests during an action.
func (s *stage) expectNoWrites(action func()) {
	GinkgoHelper()

	s.harbor.Requests() // Forget the requests so far.
	action()
	Expect(writes(s.harbor.Requests())).To(BeEmpty(), "writes to Harbor")
}

// drainEvents returns the events since the last call.
func (s *stage) drainEvents() string {
	var lines []string
	for len(s.events.Events) > 0 {
		lines = append(lines, <-s.events.Events)
	}
	return strings.Join(lines, "\n")
}

// expectValidToken expects Harbor to accept what is in the Secret of the sample robot, and returns the token.
func (s *stage) expectValidToken(ctx context.Context) string {
	GinkgoHelper()

	data := s.secret(ctx, "puller-secret").Data
	Expect(s.asAdmin().Accepts(ctx, string(data["username"]), string(data["secret"]))).
		To(BeTrue(), "Harbor accepts the token")
	return string(data["secret"])
}

// dockerConfig returns the content of a pull Secret.
func (s *stage) dockerConfig(ctx context.Context, name string) string {
	return string(s.secret(ctx, name).Data[corev1.DockerConfigJsonKey])
}
