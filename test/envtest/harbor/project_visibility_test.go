package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Other removed fields go back to their defaults. Doing that with spec.public would lock out a project's users.
var _ = Describe("On any Harbor, a Project that adopts without spec.public", func() {
	type history struct{ onceManagedPublic bool }

	DescribeTable("leaves the visibility to the project's owner", func(ctx context.Context, given history) {
		env := open(ctx)

		By("creating a public project by hand")
		Expect(env.asAdmin().Post(ctx, "/projects", projectWithPublic("true"), nil)).Error().NotTo(HaveOccurred())

		By("applying a Project with spec.public, and removing the field")
		project := env.alphaProjectWith(adopting + `,"deletionPolicy":"Orphan"`)
		create(ctx, project)
		patchSpec(ctx, project, `"public":true,"metadata":null`)
		if given.onceManagedPublic {
			env.reconcileWithoutWrites(ctx, project)
		}
		patchSpec(ctx, project, `"public":null`)

		By("writing nothing while the owner switches the visibility")
		for _, public := range []string{"true", "false", "true"} {
			Expect(env.asAdmin().Put(ctx, "/projects/alpha", projectWithPublic(public))).To(Succeed())
			env.reconcileWithoutWrites(ctx, project)
		}
	},
		Entry("if the operator never saw the field", history{onceManagedPublic: false}),
		Entry("if the operator managed the field before", history{onceManagedPublic: true}),
	)
})

// projectWithPublic returns the body of a request that sets the visibility of the project alpha.
func projectWithPublic(public string) fakeharbor.Object {
	return fakeharbor.Object{"project_name": "alpha", "metadata": fakeharbor.Object{"public": public}}
}
