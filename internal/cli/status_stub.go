//go:build !bridge

package cli

import (
	"context"
	"errors"
	"strings"
	"time"
)

// gitlabStatus is empty in a build without the GitLab kinds.
type gitlabStatus struct {
	Instances       []struct{} `json:"instances"`
	Unread          []string   `json:"unread,omitempty"`
	ResourceVersion string     `json:"-"`
}

// Text names what could not be read.
func (s gitlabStatus) Text(time.Time) string {
	if len(s.Unread) == 0 {
		return ""
	}
	return "Not read:\n  " + strings.Join(s.Unread, "\n  ") + "\n"
}

func readGitLab(context.Context, Cluster, statusQuery, time.Time) (read gitlabStatus, absent bool, err error) {
	return gitlabStatus{
			Instances: []struct{}{},
		}, true, errors.New(
			"GitLabCore is not supported by this build of portcullis; rebuild it with -tags bridge",
		)
}

func waitForGitLab(ctx context.Context, _ Cluster, _ statusQuery, _ gitlabStatus) { <-ctx.Done() }
