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
func (m *gitOpsTeam) plan(next commit) *plan.Plan {
	m.t.Helper()

	admin, err := harborclient.New(harborclient.Options{
		BaseURL:  m.harbor.URL,
		Username: fakeharbor.Admin,
		Password: fakeharbor.Password,
		Timeout:  time.Minute,
	})
	m.must(err)

	options := plan.Options{
		Harbor:        admin,
		URL:           m.harbor.URL,
		Existing:      m.export(),
		Prune:         true,
		AllNamespaces: true,
		Now:           time.Now,
	}
	for _, kindName := range teamKinds() {
		if !next.removed {
			options.Resources = append(options.Resources, m.manifest(kindName, next.namespace, next.fields(kindName)))
		}
	}
	// The connections come from another repository.
	for _, object := range m.export() {
		if object.GetKind() == "HarborConnection" {
			options.Resources = append(options.Resources, object)
		}
	}

	planned, err := plan.Make(m.t.Context(), options)
	m.must(err)
	m.t.Logf("%+v\n%s", next, planned.Text())
	return planned
}

// syncAsPlanned syncs a commit, and expects Harbor and the cluster to end as the plan says.
func (m *gitOpsTeam) syncAsPlanned(next commit, planned *plan.Plan) {
	m.t.Helper()

	before := m.ids()
	m.drainWrites()
	m.sync(next)
	after := m.ids()
	writes := m.drainWrites()

	plansWrite := false
	for _, entry := range planned.Entries {
		m.expectAsPlanned(entry, before[entry.Kind], after[entry.Kind])

		createsOrDeletes := entry.Action == lifecycle.Create || entry.Action == lifecycle.Delete ||
			entry.Reason == deletionBlocked
		plansWrite = plansWrite || createsOrDeletes || len(entry.Fields) > 0
	}
	if !plansWrite && len(writes) > 0 {
		m.t.Fatalf("the plan has no write, and Harbor got %v", writes)
	}
}

// expectAsPlanned checks one entry against its resource, and against its object's id, which is empty for no object.
func (m *gitOpsTeam) expectAsPlanned(entry plan.Entry, idBefore, idAfter string) {
	m.t.Helper()

	reason := m.ready(resource{entry.Kind, entry.Namespace, entry.Name}).Reason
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
	default:
		asPlanned = reason != v1alpha1.ReasonReconciled && idAfter == idBefore
	}
	if !asPlanned {
		m.t.Fatalf("%s %s/%s: planned %s, but the resource is %s, and the id %q became %q",
			entry.Kind, entry.Namespace, entry.Name, entry.Action, reason, idBefore, idAfter)
	}

	warned := strings.Contains(fmt.Sprint(entry.Warnings), "writes no Secret")
	if entry.Kind == "Robot" && entry.Action == lifecycle.Adopt && !warned {
		m.t.Errorf("warnings = %v, want one that the adopted Robot writes no Secret", entry.Warnings)
	}
}

// planAndSync expects a commit's plan to block nothing, and to come true.
func (m *gitOpsTeam) planAndSync(next commit) {
	m.t.Helper()

	planned := m.plan(next)
	if planned.Summary[plan.Blocked] > 0 {
		m.t.Fatalf("summary = %v, want nothing blocked", planned.Summary)
	}
	m.syncAsPlanned(next, planned)
}

// syncFollowingAdvice plans a commit. Where the plan is blocked, it follows the advice, which must keep every object.
// It returns what Git has then.
func (m *gitOpsTeam) syncFollowingAdvice(last, next commit) commit {
	m.t.Helper()

	planned := m.plan(next)
	before := m.ids()
	isBlockedMove := slices.ContainsFunc(planned.Entries, func(entry plan.Entry) bool {
		return entry.Action == plan.Blocked && entry.Reason == "DeletedByMove"
	})
	if isBlockedMove {
		// The advice is to set Orphan in a commit of its own.
		last.orphans = true
		m.planAndSync(last)
	} else {
		m.syncAsPlanned(next, planned)
		if planned.Summary[plan.Blocked] == 0 {
			return next
		}
	}

	// Orphan the resources whose deletion is stuck, and let the commit adopt their objects.
	for _, entry := range planned.Entries {
		if entry.Reason == deletionBlocked {
			m.patchSpec(resource{entry.Kind, entry.Namespace, entry.Name}, setOrphan)
		}
	}
	m.settle(1)
	next.adopts = true
	m.planAndSync(next)

	after := m.ids()
	maps.DeleteFunc(after, func(kindName, _ string) bool { return before[kindName] == "" })
	if !maps.Equal(before, after) {
		m.t.Fatalf("the advice turned the objects %v into %v", before, after)
	}
	return next
}
