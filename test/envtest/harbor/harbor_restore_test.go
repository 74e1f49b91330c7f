package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A resource remembers the objects that it managed earlier, so it recognizes one that a backup brings back.
var _ = Describe("Every kind", func() {
	for _, name := range names() {
		if !isDeletableKind(name) {
			continue // Harbor itself creates and keeps the objects of this kind.
		}

		It(name+" finds its object when Harbor starts empty and is restored later", func(ctx context.Context) {
			env := open(ctx)
			fixture := env.samples()[name]
			restoreEmpty := env.backUpHarbor(ctx)
			env.createReady(ctx, fixture.withParents()...)
			id := fixture.object.GetRemoteID()
			restoreFull := env.backUpHarbor(ctx)

			By("recreating the object in an empty Harbor")
			restoreEmpty()
			env.reconcileToReady(ctx, fixture.withParents()...)

			By("returning to the original object after the restore")
			restoreFull()
			env.reconcileToReady(ctx, fixture.withParents()...)
			Expect(fixture.object.GetRemoteID()).To(Equal(id))
			if name == "Robot" {
				env.expectValidToken(ctx)
			}

			By("not taking the page of a proxy for a deletion")
			requestDeletion(ctx, fixture.object)
			for _, page := range []string{"<html>Sign in</html>", ""} {
				env.harbor.Fail(fakeharbor.Fault{
					Method: http.MethodDelete,
					Status: http.StatusOK,
					Proxy:  true,
					Body:   page,
					Times:  1,
				})
				env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonDeletionBlocked)
			}
			deleteAndExpectCleanup(ctx, env, fixture)
		})
	}
})

// A restored Harbor gives out ids again, so a recorded id may belong to another team's object.
var _ = Describe("On any Harbor, after a restore that keeps the project,", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("objects with reused ids are left alone", Label("guard"), func(ctx context.Context) {
		otherTeam := env.otherTeam(ctx)
		env.createReady(ctx, env.alphaProject())
		otherTeam.createReady(ctx, otherTeam.alphaProjectWith(adopting))
		restore := env.backUpHarbor(ctx)

		By("creating objects, and losing them in the restore")
		ours := env.createProjectContents(ctx, "")
		restore()

		By("letting another team create objects that get the same ids")
		theirs := otherTeam.createProjectContents(ctx, `"groupName":"others","tagSelectors":[{"pattern":"prod"}]`)

		By("reconciling and deleting our resources")
		env.expectNoWrites(func() {
			for _, resource := range ours {
				// The group and the tag rule differ from theirs, and a reconcile would rightly create them anew.
				switch kindNameOf(resource) {
				case "Member": // The id of its group is stale.
					env.reconcileExpecting(ctx, resource, v1alpha1.ReasonDependencyNotReady)
				case "RetentionPolicy", "WebhookPolicy", "Label", "Robot": // The other team has taken their place.
					env.reconcileExpecting(ctx, resource, v1alpha1.ReasonConflict)
				}
			}
			env.deleteAndExpectGone(ctx, ours...)
		})
		otherTeam.reconcileWithoutWrites(ctx, theirs...)
	})
})

// createProjectContents creates a group and what belongs to a project. Each kind takes the fields that it has.
func (s *stage) createProjectContents(ctx context.Context, fields string) []lifecycle.Managed {
	GinkgoHelper()

	var resources []lifecycle.Managed
	for _, kind := range []string{
		"UserGroupClaim",
		"Member",
		"ImmutableTagRule",
		"RetentionPolicy",
		"WebhookPolicy",
		"Label",
		"Robot",
	} {
		resource := s.sampleWith(kind, `"memberUser":null,"memberGroup":{"groupClaimRef":{"name":"devs"}}`)
		resources = append(resources, withSpec(resource, fields))
	}
	s.createReady(ctx, resources...)
	return resources
}
