package kind

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// adminID is the user that owns the projects which robot accounts create.
const adminID = 1

// OnlyAsRequested reports whether a project has the creator, the quota and no other settings than
// the request would have given it.
func (p projects) OnlyAsRequested(ctx context.Context, live, want projectBody) (bool, error) {
	if live.RegistryID != want.RegistryID || (live.CVEAllowlist != nil && len(live.CVEAllowlist.Items) > 0) {
		return false, nil
	}

	for key, value := range live.Metadata {
		_, sent := want.Metadata[key]
		ofProxy := live.RegistryID != 0 &&
			(key == "retention_id" || key == "max_upstream_conn" || strings.HasPrefix(key, "proxy_"))
		if !sent && !ofProxy && value != "" {
			return false, nil
		}
	}

	if ours, err := p.createdByAccount(ctx, live); !ours || err != nil {
		return false, err
	}

	return p.hasInitialQuota(ctx, live, want)
}

func (p projects) createdByAccount(ctx context.Context, live projectBody) (bool, error) {
	if live.OwnerID == 0 {
		return true, nil
	}
	var account struct {
		ID int64 `json:"user_id"`
	}
	err := p.harbor.GetObject(ctx, "/users/current", &account)
	if e, ok := errors.AsType[*harborclient.Error](err); ok && e.Status == http.StatusPreconditionFailed {
		return live.OwnerID == adminID, nil // This is Harbor's answer to a robot account.
	}
	return live.OwnerID == account.ID, err
}

func (p projects) hasInitialQuota(ctx context.Context, live, want projectBody) (bool, error) {
	found, err := harborclient.List[quotaBody](ctx, p.harbor, "/quotas", url.Values{
		"reference":    {"project"},
		"reference_id": {strconv.FormatInt(live.ID, 10)},
	})
	switch {
	case harborclient.Is(err, harborclient.Forbidden), err == nil && len(found) == 0:
		return true, nil
	case err != nil:
		return false, err
	case want.StorageLimit != nil && *want.StorageLimit != 0:
		return found[0].Hard.Storage == *want.StorageLimit, nil
	}

	foreign, err := quotas{collection: collection[quotaBody]{harbor: p.harbor}}.Foreign(ctx, found[0], quotaBody{}, nil)
	return foreign == "", err
}
