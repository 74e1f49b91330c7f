package harborclient

import (
	"context"
	"regexp"
)

// Version returns the version that Harbor reports, such as v2.12.4-0a1b2c3d.
// It is empty if Harbor does not answer, or answers with a text that is unfit for a message.
func (c *Client) Version(ctx context.Context) string {
	var info struct {
		Version string `json:"harbor_version"`
	}
	if err := c.Get(ctx, "/systeminfo", &info); err != nil {
		return ""
	}

	return regexp.MustCompile(`^[\w.+-]{1,64}$`).FindString(info.Version)
}
