package kind

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// adminUserID is the id of Harbor's built-in administrator, who owns the projects that robot accounts create.
const adminUserID = 1

// OnlyAsRequested implements lifecycle.Witness. If a create request fails and the project exists at the retry,
// either the response was lost or a person created the project. The project counts as the resource's own only if
// it has no extra settings, and has the creator and the quota that the request would have given it.
func (p projects) OnlyAsRequested(ctx context.Context, live, want projectBody) (bool, error) {
	// Harbor ignores the allowlist of a create request, so any entry was added later.
	hasAllowlist := live.CVEAllowlist != nil && len(live.CVEAllowlist.Items) > 0
	if live.RegistryID != want.RegistryID || hasAllowlist || hasUnrequestedMetadata(live, want) {
		return false, nil
	}

	isCreator, err := p.isCreatedByCurrentAccount(ctx, live)
	if err != nil || !isCreator {
		return false, err
	}

	return p.hasInitialQuota(ctx, live, want)
}

// hasUnrequestedMetadata reports whether the project has metadata that neither the request nor Harbor has set.
func hasUnrequestedMetadata(live, want projectBody) bool {
	isProxyCache := live.RegistryID != 0

	for key, value := range live.Metadata {
		_, requested := want.Metadata[key]
		setByHarbor := isProxyCache && isProxyCacheMetadata(key)
		if value != "" && !requested && !setByHarbor {
			return true
		}
	}

	return false
}

// isProxyCacheMetadata reports whether Harbor may add a metadata key to a new proxy cache, such as proxy_speed_kb.
func isProxyCacheMetadata(key string) bool {
	return key == "retention_id" || key == "max_upstream_conn" || strings.HasPrefix(key, "proxy_")
}

// isCreatedByCurrentAccount reports whether the project's owner is the account of the connection.
// It returns true if Harbor shows no owner.
func (p projects) isCreatedByCurrentAccount(ctx context.Context, live projectBody) (bool, error) {
	if live.OwnerID == 0 {
		return true, nil
	}

	var account struct {
		ID int64 `json:"user_id"`
	}
	err := p.harbor.GetObject(ctx, "/users/current", &account)

	// Harbor answers with status 412 if the account is a robot.
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	if ok && harborErr.Status == http.StatusPreconditionFailed {
		return live.OwnerID == adminUserID, nil
	}
	if err != nil {
		return false, err
	}

	return live.OwnerID == account.ID, nil
}

// hasInitialQuota reports whether the project has the requested storage limit, or Harbor's default if no limit was
// requested. It returns true if the project has no quota, or the account may not read quotas.
func (p projects) hasInitialQuota(ctx context.Context, live, want projectBody) (bool, error) {
	found, err := listProjectQuotas(ctx, p.harbor, strconv.FormatInt(live.ID, 10))
	switch {
	case harborclient.Is(err, harborclient.Forbidden):
		return true, nil
	case err != nil:
		return false, err
	case len(found) == 0:
		return true, nil
	}

	return matchesStorageLimit(ctx, p.harbor, found[0], valueOrZero(want.StorageLimit))
}
