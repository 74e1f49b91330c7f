package kind

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// scanTimeout bounds reading and matching the artifacts of a project.
const scanTimeout = 10 * time.Minute

// artifactVisitor is given the artifacts of a project, one repository after the other.
type artifactVisitor interface {
	// enter begins a repository, which is named without its project, and reports whether to read it.
	enter(repository string) bool
	// visit reports whether to go on.
	visit(a artifact) bool
}

// scanProject reads the artifacts of a project page by page, and keeps none of them. The context has the scanTimeout.
// The query is that of the lists of artifacts.
func scanProject(
	ctx context.Context,
	harbor *harborclient.Client,
	project string,
	query url.Values,
	v artifactVisitor,
) error {
	type repositoryBody struct {
		Name string `json:"name"`
	}
	at := "/projects/" + project + "/repositories"
	repositoryName := func(r repositoryBody) string { return r.Name }
	digest := func(a artifact) string { return a.Digest }
	var failed error
	err := eachOnce(ctx, harbor, at, nil, repositoryName, func(r repositoryBody) bool {
		name := strings.TrimPrefix(r.Name, project+"/")
		more := true
		if v.enter(name) {
			failed = eachOnce(ctx, harbor, artifactsPath(project, name), query, digest, func(a artifact) bool {
				more = v.visit(a)
				return more
			})
		}
		return more && failed == nil
	})
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return fmt.Errorf("reading the project takes more than %.0f minutes", scanTimeout.Minutes())
	}

	return errors.Join(err, failed)
}

// artifactsPath is the list of a repository, whose name Harbor decodes twice.
func artifactsPath(project, repository string) string {
	return "/projects/" + project + "/repositories/" + url.PathEscape(url.PathEscape(repository)) + "/artifacts"
}

// eachOnce calls visit for the entries of a list until it returns false. A push moves entries to
// the next page, where they are skipped.
func eachOnce[T any](
	ctx context.Context,
	harbor *harborclient.Client,
	at string,
	query url.Values,
	key func(T) string,
	visit func(T) bool,
) error {
	var previous map[string]bool
	for page, err := range harborclient.Pages[T](ctx, harbor, at, query) {
		if err != nil {
			return err
		}
		seen := make(map[string]bool, len(page.Entries))
		for _, entry := range page.Entries {
			seen[key(entry)] = true
			if !previous[key(entry)] && !visit(entry) {
				return nil
			}
		}
		previous = seen
	}

	return nil
}

// scanPause is how long to leave a project alone after reading its artifacts: the larger it is, the longer.
func scanPause(artifacts int64, atLeast time.Duration) time.Duration {
	const perArtifact = 300 * time.Millisecond
	return max(atLeast, time.Duration(artifacts)*perArtifact)
}

// backOff is the pause after a failure that began at a time. It doubles with each attempt, up to an hour.
func backOff(since, now time.Time) time.Duration {
	return min(max(now.Sub(since), time.Minute), time.Hour)
}
