package kind

import (
	"context"
	"fmt"
	"net/url"
	"strconv"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

type projectScope = lifecycle.Scope[*v1alpha1.Project, projectBody]

// publishStorageLimit applies an edit of a Project's spec.storage_limit. Harbor reads that limit only when it creates
// the project, so a later edit has to be written to the project's quota. If the limit cannot take effect,
// the StorageLimitIgnored condition says why.
func publishStorageLimit(
	ctx context.Context, scope *projectScope, projectID string, want projectBody,
) (lifecycle.Again, outcome.Outcome) {
	status := &scope.Object.Status
	limit := valueOrZero(want.StorageLimit)

	// An ignored limit is checked in every reconcile, so that the condition ends when the quota is corrected.
	isUnchanged := status.StorageLimit != nil && *status.StorageLimit == limit
	isIgnored := apimeta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStorageLimitIgnored)
	if isUnchanged && !isIgnored {
		return 0, outcome.Continue{}
	}

	decision, err := decideQuota(ctx, scope.Harbor.Client, projectID, status.StorageLimit, limit)
	if err != nil {
		return 0, connection.Outcome(err)
	}

	if decision.quotaID != "" {
		body := quotaBody{Hard: quotaHardBody{Storage: limit}}
		if err := scope.Harbor.Client.Put(ctx, "/quotas/"+decision.quotaID, body); err != nil {
			return 0, connection.Outcome(err)
		}
	}

	scope.Flag(v1alpha1.ConditionStorageLimitIgnored, v1alpha1.ConditionStorageLimitIgnored, decision.warning)
	status.StorageLimit = &limit
	return 0, outcome.Continue{}
}

// quotaDecision says how to handle a storage limit. The zero value means that nothing has to be done.
type quotaDecision struct {
	// quotaID is the id of the quota to update, or "" to leave the quota alone.
	quotaID string
	// warning explains why the limit is not in effect.
	warning string
}

// decideQuota chooses to update the quota only if the limit was edited and the quota still has
// the previous limit, so that a value set by a Quota resource or in Harbor is never overwritten.
// A limit of 0 means that the spec sets none. previousLimit is nil if the status records none.
func decideQuota(
	ctx context.Context, harbor *harborclient.Client, projectID string, previousLimit *int64, limit int64,
) (quotaDecision, error) {
	const (
		forbiddenWarning = "the account may not read quotas, so spec.storage_limit is neither checked nor changed"
		noQuotaWarning   = "the project has no quota, because it was created while quotas were turned off in Harbor"
	)
	if limit == 0 {
		return quotaDecision{}, nil
	}

	found, err := listProjectQuotas(ctx, harbor, projectID)
	switch {
	case harborclient.Is(err, harborclient.Forbidden):
		return quotaDecision{warning: forbiddenWarning}, nil
	case err != nil:
		return quotaDecision{}, err
	case len(found) == 0:
		return quotaDecision{warning: noQuotaWarning}, nil
	}

	live := found[0]
	if live.Hard.Storage == limit {
		return quotaDecision{}, nil
	}

	wasEdited := previousLimit != nil && *previousLimit != limit
	if wasEdited {
		hasPreviousLimit, err := matchesStorageLimit(ctx, harbor, live, *previousLimit)
		if err != nil {
			return quotaDecision{}, err
		}
		if hasPreviousLimit {
			return quotaDecision{quotaID: strconv.FormatInt(live.ID, 10)}, nil
		}
	}

	warning := fmt.Sprintf("the quota in Harbor is %d bytes, not spec.storage_limit; "+
		"set it with a Quota and remove this field", live.Hard.Storage)
	return quotaDecision{warning: warning}, nil
}

// matchesStorageLimit reports whether a quota has the value that a spec.storage_limit results in.
// A limit of 0 matches an unlimited quota and Harbor's default.
func matchesStorageLimit(ctx context.Context, harbor *harborclient.Client, live quotaBody, limit int64) (bool, error) {
	if limit != 0 {
		return live.Hard.Storage == limit, nil
	}

	isCustom, err := isCustomStorageLimit(ctx, harbor, live.Hard.Storage)
	return !isCustom, err
}

// listProjectQuotas returns a list with the quota of a project, or an empty list if the project has no quota.
func listProjectQuotas(ctx context.Context, harbor *harborclient.Client, projectID string) ([]quotaBody, error) {
	query := url.Values{"reference": {"project"}, "reference_id": {projectID}}
	return harborclient.List[quotaBody](ctx, harbor, "/quotas", query)
}
