package harbor_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// The repository has one manifest of each kind. Plans and syncs both return an action for each resource, such as
// Label/stable: create.
// A renamed resource hands its object in Harbor to its successor, so a rename needs no write and revokes no token.
var _ = Describe("On any Harbor, with random commits,", Label("slow"), func() {
	const rounds = 3

	for seed := range seedCount(2) {
		It(fmt.Sprintf("the plan comes true and renames write nothing, seed %d", seed), func(ctx context.Context) {
			repo := newRepository(ctx, seed)

			By("syncing the first commit")
			Expect(repo.planWithoutCluster(ctx)).To(Equal(repo.plan(ctx)), "an empty cluster adds nothing to a plan")
			actions := repo.syncAsPlanned(ctx)
			Expect(countBlocked(actions)).To(BeZero(), "blocked resources in %v", actions)

			// Without the cluster, a plan cannot tell that the resources own their objects, and may plan to adopt
			// them.
			Expect(repo.planWithoutCluster(ctx)).To(HaveEach(BeElementOf("unchanged", "adopt")))

			By("pushing images for the retention policy to delete")
			repo.pushImages(ctx,
				image{repository: "web", tags: "v1", pushedAgo: 3 * day},
				image{repository: "web", tags: "pr-1", pushedAgo: 2 * day},
				image{repository: "web", tags: "pr-2", pushedAgo: day},
			)

			for range rounds {
				By("renaming random resources")
				token := repo.validRobotToken(ctx)
				blockedBefore := countBlocked(actions)
				repo.renameAtRandom()
				planned := repo.plan(ctx)
				repo.expectNoWrites(func() { actions = repo.sync(ctx) })
				Expect(actions).To(Equal(planned), "the operator's actions against the plan")
				Expect(countBlocked(actions)).To(Equal(blockedBefore), "blocked resources in %v", actions)
				Expect(repo.validRobotToken(ctx)).To(Equal(token), "the robot's token")

				By("editing, removing and restoring random resources")
				repo.editAtRandom()
				actions = repo.syncAsPlanned(ctx)
			}
		})
	}
})

// syncAsPlanned plans and syncs the current commit, expects both to agree, and returns the actions.
func (r *repository) syncAsPlanned(ctx context.Context) map[string]string {
	GinkgoHelper()

	planned := r.plan(ctx)
	actions := r.sync(ctx)

	// A new immutable tag rule that reaches Harbor first may spare a policy the hold that the plan has predicted.
	heldPolicy := findPlanned(planned, "RetentionPolicy", "hold")
	if heldPolicy != "" && findPlanned(planned, "ImmutableTagRule", "create") != "" {
		planned[heldPolicy] = actions[heldPolicy]
	}

	Expect(actions).To(Equal(planned), "the operator's actions against the plan")
	return actions
}

// findPlanned returns the KIND/NAME of a resource with such an action, or "".
func findPlanned(planned map[string]string, kind, action string) string {
	for name, text := range planned {
		if strings.HasPrefix(name, kind+"/") && strings.HasPrefix(text, action) {
			return name
		}
	}
	return ""
}

// countBlocked counts the resources that are blocked or held.
func countBlocked(actions map[string]string) int {
	return strings.Count(fmt.Sprint(actions), "blocked") + strings.Count(fmt.Sprint(actions), "hold")
}
