package harborclient

import (
	"context"
	"regexp"
)

// printableVersion matches a version that is short and plain enough to quote in a message.
var printableVersion = regexp.MustCompile(`^[\w.+-]{1,64}$`)

// Version returns the version that Harbor reports, such as v2.12.4-0a1b2c3d, for use in messages.
// It returns "" if the request fails, or if the response is not safe to quote.
func (c *Client) Version(ctx context.Context) string {
	var systemInfo struct {
		Version string `json:"harbor_version"`
	}
	if err := c.Get(ctx, "/systeminfo", &systemInfo); err != nil {
		return ""
	}

	if !printableVersion.MatchString(systemInfo.Version) {
		return ""
	}
	return systemInfo.Version
}
