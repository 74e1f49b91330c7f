package lifecycle_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// These helpers compare the plan for a commit with what the operator then does.

// plan returns and logs the plan for a commit.
func (team *gitOpsTeam) plan(next commit) *plan.Plan {
	team.t.Helper()

	admin, err := harborclient.New(harborclient.Options{
		BaseURL:  team.harbor.URL,
		Username: fakeharbor.Admin,
		Password: fakeharbor.Password,
		Timeout:  time.Minute,
	})
	team.must(err)

	options := plan.Options{
		Harbor:        admin,
		URL:           team.harbor.URL,
		Existing:      team.export(),
		Prune:         true,
		AllNamespaces: true,
		Now:           time.Now,
	}
	for _, kindName := range teamKinds() {
		if !next.removed {
			options.Resources = append(
				options.Resources,
				team.manifest(kindName, next.namespace, next.fields(kindName)),
			)
		}
	}
	// The connections come from another repository.
	for _, object := range team.export() {
		if object.GetKind() == "HarborConnection" {
			options.Resources = append(options.Resources, object)
		}
	}

	planned, err := plan.Make(team.t.Context(), options)
	team.must(err)
	team.t.Logf("%+v\n%s", next, planned.Text())
	return planned
}

// syncAsPlanned syncs a commit, and expects Harbor and the cluster to end as the plan says.
func (team *gitOpsTeam) syncAsPlanned(next commit, planned *plan.Plan) {
	team.t.Helper()

	before := team.harborIDs()
	team.drainWrites() // Forget the writes of earlier commits.
	team.sync(next)
	after := team.harborIDs()
	writes := team.drainWrites()

	plansWrite := false
	for _, entry := range planned.Entries {
		team.expectAsPlanned(entry, before[entry.Kind], after[entry.Kind])

		createsOrDeletes := entry.Action == lifecycle.Create || entry.Action == lifecycle.Delete ||
			entry.Reason == deletionBlocked
		plansWrite = plansWrite || createsOrDeletes || len(entry.Fields) > 0
	}
	if !plansWrite && len(writes) > 0 {
		team.t.Fatalf("the plan has no write, and Harbor got %v", writes)
	}
}

// expectAsPlanned checks one entry against its resource, and against its object's id, which is empty for no object.
func (team *gitOpsTeam) expectAsPlanned(entry plan.Entry, idBefore, idAfter string) {
	team.t.Helper()

	reason := team.readyCondition(resource{entry.Kind, entry.Namespace, entry.Name}).Reason
	var asPlanned bool
	switch entry.Action {
	case lifecycle.Create:
		asPlanned = reason == v1alpha1.ReasonReconciled && idBefore == "" && idAfter != ""
	case lifecycle.Adopt, lifecycle.Update, lifecycle.Unchanged:
		asPlanned = reason == v1alpha1.ReasonReconciled && idAfter == idBefore
	case lifecycle.Orphan, lifecycle.HandOver:
		asPlanned = reason == gone && idAfter == idBefore
	case lifecycle.Delete:
		if len(entry.Warnings) > 0 { // The plan warns that Harbor will refuse.
			asPlanned = reason == deletionBlocked && idAfter == idBefore
		} else {
			asPlanned = reason == gone && idAfter == ""
		}
	default: // The resource is blocked or held.
		asPlanned = reason != v1alpha1.ReasonReconciled && idAfter == idBefore
	}
	if !asPlanned {
		team.t.Fatalf("%s %s/%s: planned %s, but the resource is %s, and the id %q became %q",
			entry.Kind, entry.Namespace, entry.Name, entry.Action, reason, idBefore, idAfter)
	}

	// Harbor does not reveal the token of an existing account.
	warned := strings.Contains(fmt.Sprint(entry.Warnings), "writes no Secret")
	if entry.Kind == "Robot" && entry.Action == lifecycle.Adopt && !warned {
		team.t.Errorf("warnings = %v, want one that the adopted Robot writes no Secret", entry.Warnings)
	}
}

// planAndSync expects a commit's plan to block nothing, and to come true.
func (team *gitOpsTeam) planAndSync(next commit) {
	team.t.Helper()

	planned := team.plan(next)
	if planned.Summary[plan.Blocked] > 0 {
		team.t.Fatalf("summary = %v, want nothing blocked", planned.Summary)
	}
	team.syncAsPlanned(next, planned)
}

// syncFollowingAdvice plans a commit. Where the plan is blocked, it follows the advice, which must keep every object.
// It returns what Git has then.
func (team *gitOpsTeam) syncFollowingAdvice(last, next commit) commit {
	team.t.Helper()

	planned := team.plan(next)
	before := team.harborIDs()
	isBlockedMove := slices.ContainsFunc(planned.Entries, func(entry plan.Entry) bool {
		return entry.Action == plan.Blocked && entry.Reason == "DeletedByMove"
	})
	if isBlockedMove {
		// The advice is to set Orphan in a commit of its own.
		last.orphans = true
		team.planAndSync(last)
	} else {
		team.syncAsPlanned(next, planned)
		if planned.Summary[plan.Blocked] == 0 {
			return next
		}
	}

	// Orphan the resources whose deletion is stuck, and let the commit adopt their objects.
	for _, entry := range planned.Entries {
		if entry.Reason == deletionBlocked {
			team.patchSpec(resource{entry.Kind, entry.Namespace, entry.Name}, setOrphan)
		}
	}
	team.reconcileRounds(1)
	next.adopts = true
	team.planAndSync(next)

	// Every object that existed must still have its id. New objects do not matter.
	after := team.harborIDs()
	maps.DeleteFunc(after, func(kindName, _ string) bool { return before[kindName] == "" })
	if !maps.Equal(before, after) {
		team.t.Fatalf("the advice turned the objects %v into %v", before, after)
	}
	return next
}
