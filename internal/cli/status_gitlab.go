//go:build bridge

package cli

import (
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
)

// gitlabStatus is the part of a status about GitLab.
type gitlabStatus = status.Report

func (q statusQuery) gitlab() status.Query {
	return status.Query{
		Namespace:    q.Namespace,
		Name:         strings.TrimPrefix(q.Name, "gitlabcore/"),
		KubectlFlags: q.KubectlFlags,
	}
}

// readGitLab also reports whether its error only means that the cluster or the user has no GitLab.
func readGitLab(
	ctx context.Context,
	cluster Cluster,
	q statusQuery,
	now time.Time,
) (read gitlabStatus, absent bool, err error) {
	if strings.Contains(q.gitlab().Name, "/") {
		return gitlabStatus{Instances: []status.Instance{}}, true, nil
	}
	query := q.gitlab()
	query.Now = now
	if read, err = status.Read(ctx, cluster, query); err == nil {
		return read, false, nil
	}
	resource, options := q.gitlab().GitLabCores()
	_, cause := cluster.List(ctx, resource, q.Namespace, options)
	return gitlabStatus{
			Instances: []status.Instance{},
		}, apierrors.IsNotFound(cause) ||
			apierrors.IsForbidden(cause), err
}

// waitForGitLab returns when a GitLabCore changes or ctx ends.
func waitForGitLab(ctx context.Context, cluster Cluster, q statusQuery, last gitlabStatus) {
	if last.ResourceVersion == "" {
		<-ctx.Done()
		return
	}
	resource, options := q.gitlab().GitLabCores()
	options.ResourceVersion = last.ResourceVersion
	cluster.WaitForChange(ctx, resource, q.Namespace, options)
}
