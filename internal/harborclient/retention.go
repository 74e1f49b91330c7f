package harborclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
)

// RetentionPolicyDeleted reports whether Harbor says that a retention policy does not exist.
//
// Reading a missing policy gives a bare 500, as an outage does. Listing its runs gives a 400 with the cause.
// A database failure is a 400 there too, so only Harbor's message proves that the policy is gone.
func (c *Client) RetentionPolicyDeleted(ctx context.Context, id string) (bool, error) {
	var runs []struct{}
	err := c.Get(ctx, "/retentions/"+url.PathEscape(id)+"/executions", &runs)

	answer, ok := errors.AsType[*Error](err)
	if !ok || answer.Status != http.StatusBadRequest {
		return false, err
	}

	if strings.Contains(answer.Message, "no such Retention policy") {
		return true, nil
	}

	answer.Class = Unavailable // The request is valid, so it is worth repeating.
	return false, answer
}
