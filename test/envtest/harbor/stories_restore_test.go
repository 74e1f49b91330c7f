package harbor_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// stories_test.go runs these stories with the sample of every kind. A restored Harbor gives out ids again, so the
// operator records a fingerprint with each id, in status.ownership and in a Secret that outlives the resource.

// idsReused expects a resource to create a new object if a restored Harbor has given its id to another name.
func idsReused(ctx context.Context, env *stage, fixture sample) {
	// Each kind takes those of these fields that it has.
	otherNames := `"name":"team_b","groupName":"team_b","email":"b@example.com","url":` + asJSON(outside+"/b")
	otherTeam, theirs := restoreAndReuse(ctx, env, fixture, otherNames)

	By("waiting for the parents, whose ids are stale too")
	if len(fixture.needs) > 0 && theirs != nil {
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonDependencyNotReady) })
	}

	By("creating and deleting an object of our own")
	env.reconcileToReady(ctx, fixture.withParents()...)
	env.deleteAndExpectGone(ctx, fixture.object)
	otherTeam.reconcileWithoutWrites(ctx, theirs...)
}

// idsAndNamesReused expects no write to another team's objects that have both our ids and our names.
func idsAndNamesReused(ctx context.Context, env *stage, fixture sample) {
	otherTeam, theirs := restoreAndReuse(ctx, env, fixture, "")

	env.expectNoWrites(func() {
		if len(fixture.needs) > 0 && theirs != nil {
			env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonDependencyNotReady)
			env.reconcileExpecting(ctx, fixture.needs[0].object, v1alpha1.ReasonConflict)
		}
		env.deleteAndExpectGone(ctx, fixture.withParents()...)
	})
	otherTeam.reconcileWithoutWrites(ctx, theirs...)
}

// clusterRestored expects a resource that comes back without its status to own its object again.
func clusterRestored(ctx context.Context, env *stage, fixture sample) {
	setOptionalFields(fixture.object)
	env.createReady(ctx, fixture.withParents()...)

	By("restoring the resources from Git")
	deleteWithoutFinalizer(ctx, fixture.withParents()...)
	restored := env.samples()[kindNameOf(fixture.object)]
	setOptionalFields(restored.object)
	env.expectNoWrites(func() { env.createReady(ctx, restored.withParents()...) })
	Expect(restored.object.GetRemoteID()).To(Equal(fixture.object.GetRemoteID()))
	Expect(env.drainEvents()).To(ContainSubstring(v1alpha1.EventRecovered))

	By("managing the object as before")
	env.reconcileWithoutWrites(ctx, restored.object)
	deleteAndExpectCleanup(ctx, env, restored)
}

// statusMigrated expects a resource to keep its object if an earlier operator recorded only the id.
func statusMigrated(ctx context.Context, env *stage, fixture sample) {
	setOptionalFields(fixture.object)
	env.createReady(ctx, fixture.withParents()...)
	id := fixture.object.GetRemoteID()

	By("removing the ownership records, which an earlier operator did not write")
	records := client.MatchingFields{"type": v1alpha1.SecretTypeOwnership}
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(env.namespace), records)).To(Succeed())
	downgradeStatus := func() {
		for _, resource := range fixture.withParents() {
			patchStatus(ctx, resource, `"ownership":null`)
		}
		if includesProjectID := strings.Contains(id, "/"); includesProjectID {
			patchStatus(ctx, fixture.object, `"harborProjectID":null`)
		}
	}

	By("reconciling with the earlier status")
	downgradeStatus()
	env.reconcileWithoutWrites(ctx, fixture.object)
	Expect(fixture.object.GetRemoteID()).To(Equal(id))

	By("deleting with the earlier status")
	downgradeStatus()
	deleteAndExpectCleanup(ctx, env, fixture)
	var left corev1.SecretList
	Expect(w.Live.List(ctx, &left, client.InNamespace(env.namespace), records)).To(Succeed())
	Expect(left.Items).To(BeEmpty(), "ownership records")
}

// restoreAndReuse establishes a sample, restores Harbor to before that, and lets another team create objects that get
// the same ids.
func restoreAndReuse(ctx context.Context, env *stage, fixture sample, fields string) (*stage, []lifecycle.Managed) {
	restore := env.backUpHarbor(ctx)
	env.createReady(ctx, fixture.withParents()...)
	restore()

	otherTeam := env.otherTeam(ctx)
	const singletonID = "0"
	if fixture.object.GetRemoteID() == singletonID {
		return otherTeam, nil // Harbor has one such object, so there is no id to reuse.
	}
	theirs := otherTeam.samples()[kindNameOf(fixture.object)]
	theirs.change(theirs.object)
	for i, resource := range theirs.withParents() {
		otherTeam.createReady(ctx, withSpec(resource, fields))
		if kindNameOf(resource) != "ScannerRegistration" { // A scanner's id is a UUID.
			Expect(resource.GetRemoteID()).To(Equal(fixture.withParents()[i].GetRemoteID()), "the reused id")
		}
	}
	return otherTeam, theirs.withParents()
}
