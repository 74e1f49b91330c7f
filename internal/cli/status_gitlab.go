//go:build bridge

package cli

import (
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
)

// gitlabStatus is the GitLab part of the status command's output.
type gitlabStatus = status.Report

// gitlab converts the command's query. An instance may be named as "gitlab" or as "gitlabcore/gitlab".
func (q statusQuery) gitlab() status.Query {
	return status.Query{
		Namespace:    q.Namespace,
		Name:         strings.TrimPrefix(q.Name, "gitlabcore/"),
		KubectlFlags: q.KubectlFlags,
	}
}

// readGitLab reads the status of the GitLab instances. absent is true if there is no GitLab to show: the query names
// another kind, the CRD is not installed, or the user may not list GitLabCores.
func readGitLab(
	ctx context.Context,
	cluster Cluster,
	q statusQuery,
	now time.Time,
) (result gitlabStatus, absent bool, err error) {
	empty := gitlabStatus{Instances: []status.Instance{}}

	query := q.gitlab()
	query.Now = now
	namesOtherKind := strings.Contains(query.Name, "/")
	if namesOtherKind {
		return empty, true, nil
	}

	result, err = status.Read(ctx, cluster, query)
	if err != nil {
		return empty, isGitLabUnavailable(ctx, cluster, query), err
	}
	return result, false, nil
}

// isGitLabUnavailable lists the GitLabCores once more, to tell a missing CRD or permission from any other failure.
func isGitLabUnavailable(ctx context.Context, cluster Cluster, query status.Query) bool {
	resource, options := query.GitLabCores()
	_, err := cluster.List(ctx, resource, query.Namespace, options)
	return apierrors.IsNotFound(err) || apierrors.IsForbidden(err)
}

// waitForGitLab blocks until a GitLabCore changes or ctx ends. After a failed read, it waits only for ctx.
func waitForGitLab(ctx context.Context, cluster Cluster, q statusQuery, last gitlabStatus) {
	if last.ResourceVersion == "" {
		<-ctx.Done()
		return
	}
	resource, options := q.gitlab().GitLabCores()
	options.ResourceVersion = last.ResourceVersion
	cluster.WaitForChange(ctx, resource, q.Namespace, options)
}
