package kind

import (
	"cmp"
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

// publishStorageLimit applies an edited storage limit. Harbor reads the limit of a project only when it creates it.
func publishStorageLimit(
	ctx context.Context,
	s *projectScope,
	id string,
	want projectBody,
) (lifecycle.Again, outcome.Outcome) {
	status := &s.Object.Status
	limit := *cmp.Or(want.StorageLimit, new(int64))
	ignored := apimeta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStorageLimitIgnored)
	if status.StorageLimit != nil && *status.StorageLimit == limit && !ignored {
		return 0, outcome.Continue{}
	}

	quota, message, err := quotaToChange(ctx, s.Harbor.Client, id, status.StorageLimit, limit)
	if quota != "" {
		err = s.Harbor.Client.Put(ctx, "/quotas/"+quota, quotaBody{Hard: quotaHardBody{limit}})
	}
	if err != nil {
		return 0, connection.Outcome(err)
	}

	s.Flag(v1alpha1.ConditionStorageLimitIgnored, v1alpha1.ConditionStorageLimitIgnored, message)
	status.StorageLimit = &limit
	return 0, outcome.Continue{}
}

// quotaToChange returns the id of the quota if the limit was edited and nothing else has set the
// quota, or else why the limit is not in effect.
func quotaToChange(
	ctx context.Context,
	harbor *harborclient.Client,
	id string,
	before *int64,
	limit int64,
) (quota, why string, err error) {
	if limit == 0 {
		return "", "", nil
	}

	found, err := harborclient.List[quotaBody](ctx, harbor, "/quotas", url.Values{
		"reference":    {"project"},
		"reference_id": {id},
	})
	switch {
	case harborclient.Is(err, harborclient.Forbidden):
		return "", "the account may not read quotas, so spec.storage_limit is neither checked nor changed", nil
	case err != nil:
		return "", "", err
	case len(found) == 0:
		return "", "the project has no quota, because it was created while quotas were turned off in Harbor", nil
	case found[0].Hard.Storage == limit:
		return "", "", nil
	}

	ignored := fmt.Sprintf(
		"the quota in Harbor is %d bytes, not spec.storage_limit; set it with a Quota and remove this field",
		found[0].Hard.Storage,
	)
	if before == nil || *before == limit {
		return "", ignored, nil
	}

	foreign := found[0].Hard.Storage != *before
	if *before == 0 {
		what, err := quotas{collection: collection[quotaBody]{harbor: harbor}}.Foreign(ctx, found[0], quotaBody{}, nil)
		if err != nil {
			return "", "", err
		}
		foreign = what != ""
	}
	if foreign {
		return "", ignored, nil
	}

	return strconv.FormatInt(found[0].ID, 10), "", nil
}
