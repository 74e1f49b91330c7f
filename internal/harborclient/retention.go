package harborclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
)

// missingPolicyText is part of Harbor's error message for a retention policy that does not exist.
const missingPolicyText = "no such Retention policy"

// RetentionPolicyDeleted reports whether Harbor confirms that a retention policy does not exist.
//
// Reading a missing policy returns a bare 500, which looks like an outage. This method lists the policy's executions
// instead, which returns a 400 with the cause.
func (c *Client) RetentionPolicyDeleted(ctx context.Context, id string) (bool, error) {
	var executions []struct{}
	err := c.Get(ctx, "/retentions/"+url.PathEscape(id)+"/executions", &executions)
	if err == nil {
		return false, nil
	}

	apiErr, ok := errors.AsType[*Error](err)
	if !ok || apiErr.Status != http.StatusBadRequest {
		return false, err
	}

	if strings.Contains(apiErr.Message, missingPolicyText) {
		return true, nil
	}

	// Harbor also reports a database failure as a 400 here. The request is valid, so the caller should retry it.
	apiErr.Class = Unavailable
	return false, apiErr
}
