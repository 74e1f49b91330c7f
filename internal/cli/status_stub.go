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

// Text lists the resources that could not be read.
func (s gitlabStatus) Text(time.Time) string {
	if len(s.Unread) == 0 {
		return ""
	}
	return "Not read:\n  " + strings.Join(s.Unread, "\n  ") + "\n"
}

// readGitLab reports GitLab as absent, so that the status of Harbor is still shown.
func readGitLab(context.Context, Cluster, statusQuery, time.Time) (result gitlabStatus, absent bool, err error) {
	empty := gitlabStatus{Instances: []struct{}{}}
	unsupported := errors.New("GitLabCore is not supported by this build of portcullis; rebuild it with -tags bridge")
	return empty, true, unsupported
}

func waitForGitLab(ctx context.Context, _ Cluster, _ statusQuery, _ gitlabStatus) { <-ctx.Done() }
