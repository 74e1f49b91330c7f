package lifecycle_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
)

// A team has a Project and five resources within it. In each test, syncFollowingAdvice also checks that the operator
// does what the plan said, and that the advice of a blocked plan keeps every object.

// fixedSeed decides the order of reconciles in the tests without random commits.
const fixedSeed = 0

// Kubernetes cannot take back a deletion, so a revert does not revive a resource that still waits for its finalizer.
func TestPlanBlocksARevertWhileTheProjectIsStillBeingDeleted(t *testing.T) {
	inBothSyncOrders(t, fixedSeed, func(team *gitOpsTeam, initial commit) {
		// The image blocks the deletion of the Project and of its ImmutableTagRule.
		team.pushImage()
		team.planAndSync(commit{removed: true})
		reverted := initial
		reverted.changesProject = true

		got := team.plan(reverted)

		if count := got.Summary[plan.Blocked]; count != 2 {
			team.t.Errorf("blocked = %d, want 2: the Project and its rule", count)
		}
		if count := got.Summary[lifecycle.Create]; count != 4 {
			team.t.Errorf("created = %d, want the 4 other resources", count)
		}
		if want := "kubectl -n old patch project."; !strings.Contains(got.Text(), want) {
			team.t.Errorf("plan = %s\nwant the advice %q", got.Text(), want)
		}
		team.syncFollowingAdvice(commit{removed: true}, reverted)
	})
}

// An object is handed over only within a namespace, so pruning the old resources could delete what the new ones adopt.
func TestPlanBlocksAMoveToAnotherNamespaceInOneCommit(t *testing.T) {
	inBothSyncOrders(t, fixedSeed, func(team *gitOpsTeam, initial commit) {
		team.pushImage()
		moved := commit{namespace: newNamespace, adopts: true}

		got := team.plan(moved)

		if want := map[lifecycle.Action]int{plan.Blocked: 2 * len(teamKinds())}; !maps.Equal(got.Summary, want) {
			team.t.Errorf("summary = %v, want %v: the old and the new side of each resource", got.Summary, want)
		}
		team.syncFollowingAdvice(initial, moved)
	})
}

// Between the commits, an image may arrive, with which Harbor refuses to delete the project.
func TestOperatorDoesWhatThePlanSaidThroughRandomCommits(t *testing.T) {
	const commitsPerSeed = 6

	for seed := range *seeds / 3 {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			inBothSyncOrders(t, seed, func(team *gitOpsTeam, last commit) {
				random := rand.New(rand.NewPCG(seed, 7))
				for range commitsPerSeed {
					hasEmptyProject := len(team.objectsInHarbor("Project")) > 0 &&
						len(team.harbor.Objects("artifacts")) == 0
					if random.IntN(3) == 0 && hasEmptyProject {
						team.pushImage()
					}
					last = team.syncFollowingAdvice(last, randomCommit(random, last))
				}
			})
		})
	}
}

// randomCommit returns a commit that changes, removes, restores or moves the team's resources.
func randomCommit(random *rand.Rand, last commit) commit {
	next := last
	next.removed = !last.removed && random.IntN(3) == 0
	next.adopts = random.IntN(2) == 0
	next.orphans = random.IntN(4) == 0
	next.changesProject = random.IntN(2) == 0
	if random.IntN(3) == 0 {
		next.namespace = map[string]string{oldNamespace: newNamespace, newNamespace: oldNamespace}[last.namespace]
	}
	return next
}

// inBothSyncOrders runs a story after a first commit, once applying before pruning and once the other way round.
func inBothSyncOrders(t *testing.T, seed uint64, story func(team *gitOpsTeam, initial commit)) {
	t.Helper()

	for name, prunesFirst := range map[string]bool{"apply first": false, "prune first": true} {
		t.Run(name, func(t *testing.T) {
			team := newTeam(t, seed, prunesFirst)
			initial := commit{namespace: oldNamespace}
			team.planAndSync(initial)
			story(team, initial)
		})
	}
}
