package harbor_test

import (
	"context"
	"net/http"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// stories_test.go runs these stories with the sample of every kind. Some kinds, such as Quota, are not deletable:
// Harbor keeps the object in any case, so their resources go at once and leave nothing to report.

// ingressAnswers expects an answer that is not Harbor's own to count as an outage, and not as a missing object.
func ingressAnswers(ctx context.Context, env *stage, fixture sample) {
	// Use a shared connection through which this namespace may manage every kind.
	shared := env.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) {
		spec.AdministrativeNamespaces = []string{env.namespace}
	})
	for _, resource := range fixture.withParents() {
		*resource.GetPolicy().Harbor.HarborConnectionRef = *shared
	}
	env.createReady(ctx, fixture.withParents()...)
	id := fixture.object.GetRemoteID()

	By("keeping the id while the ingress answers every request")
	for _, fault := range []fakeharbor.Fault{
		{Proxy: true, Status: http.StatusOK},
		{Proxy: true, Status: http.StatusNotFound, Body: "404 page not found"},
	} {
		env.harbor.Fail(fault)
		env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonHarborUnavailable)
		Expect(fixture.object.GetRemoteID()).To(Equal(id))
		env.harbor.Heal()
	}
	env.reconcileWithoutWrites(ctx, fixture.object)

	By("keeping the finalizer while the ingress answers the deletion")
	requestDeletion(ctx, fixture.object)
	env.harbor.Fail(fakeharbor.Fault{
		Proxy:  true,
		Method: http.MethodDelete,
		Status: http.StatusNotFound,
		Body:   "404 page not found",
	})
	env.reconcile(ctx, fixture.object)
	Expect(reload(ctx, fixture.object)).To(Equal(fixture.isDeletable()), "whether the resource still exists")

	By("deleting the object once Harbor answers")
	env.harbor.Heal()
	deleteAndExpectCleanup(ctx, env, fixture)
}

// namespaceDeleted expects the operator to clean up with the password that it remembers.
func namespaceDeleted(ctx context.Context, env *stage, fixture sample) {
	setOptionalFields(fixture.object)
	env.createReady(ctx, fixture.withParents()...)

	By("deleting the namespace, with the Secrets and the parents first")
	env.deleteNamespace(ctx)
	parents := fixture.withParents()[:len(fixture.needs)]
	deleteWithoutFinalizer(ctx, parents...)

	deleteAndExpectCleanup(ctx, env, fixture)
	Expect(env.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventLeftInHarbor))
}

// namespaceDeletedAfterRestart expects an operator without the password to report the object that it leaves.
func namespaceDeletedAfterRestart(ctx context.Context, env *stage, fixture sample) {
	env.createReady(ctx, fixture.withParents()...)
	env.deleteNamespace(ctx)

	By("restarting the operator, which forgets the password")
	counted := false
	env.settings.CountLeft = func(string) { counted = true }
	env.restartForgettingPasswords()

	env.deleteAndExpectGone(ctx, fixture.object)

	Expect(counted).To(Equal(fixture.isDeletable()), "whether the metric counts an object left in Harbor")
	warned := strings.Contains(env.drainEvents(), "Warning LeftInHarbor "+kindNameOf(fixture.object)+" "+env.namespace)
	Expect(warned).To(Equal(fixture.isDeletable()), "whether an event reports an object left in Harbor")
}
