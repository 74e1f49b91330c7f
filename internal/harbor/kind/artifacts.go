package kind

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/url"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// scanTimeout limits the time for reading the artifacts of one project and matching rules against them.
const scanTimeout = 10 * time.Minute

// maxRepositories bounds the memory for the names of a project's repositories. So many cannot be read in scanTimeout.
const maxRepositories = 200_000

// artifactVisitor receives the artifacts of a project, one repository after the other.
type artifactVisitor interface {
	// enter starts a repository, and reports whether to read its artifacts.
	// The name has no project prefix: "shop/web" is passed as "web".
	enter(repository string) bool
	// visit receives one artifact of the current repository. Returning false ends the whole scan.
	visit(item artifact) bool
}

// scanProject streams the artifacts of a project to a visitor. It reads page by page, so its memory use does not
// grow with the number of artifacts. The query is added to each request for artifacts.
// The caller must limit ctx to scanTimeout.
func scanProject(
	ctx context.Context, harbor *harborclient.Client, project string, query url.Values, visitor artifactVisitor,
) error {
	err := visitArtifacts(ctx, harbor, project, query, visitor)
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return fmt.Errorf("reading the project takes more than %.0f minutes", scanTimeout.Minutes())
	}
	return err
}

// visitArtifacts walks the repositories of a project until the visitor ends the scan or a request fails.
// It skips a repository that is deleted in the meantime.
func visitArtifacts(
	ctx context.Context, harbor *harborclient.Client, project string, query url.Values, visitor artifactVisitor,
) error {
	names, err := listRepositories(ctx, harbor, project)
	if err != nil {
		return err
	}

	byDigest := func(item artifact) string { return item.Digest }
	for _, name := range names {
		if !visitor.enter(name) {
			continue
		}

		for item, err := range listEntries(ctx, harbor, artifactsPath(project, name), query, byDigest) {
			if harborclient.Is(err, harborclient.NotFound) {
				// Harbor 2.16 answers 404 for a deleted repository, but also for a deleted project.
				if err := harbor.GetProject(ctx, project, &projectBody{}); err != nil {
					return err
				}
				break
			}
			if err != nil {
				return err
			}
			if !visitor.visit(item) {
				return nil
			}
		}
	}

	return nil
}

// listRepositories returns the names of a project's repositories, without the project. The list is read before any
// artifact, because a deletion between two of its pages would hide another repository.
func listRepositories(ctx context.Context, harbor *harborclient.Client, project string) ([]string, error) {
	type repositoryBody struct {
		Name string `json:"name"`
	}
	byName := func(repo repositoryBody) string { return repo.Name }

	var names []string
	for repo, err := range listEntries(ctx, harbor, "/projects/"+project+"/repositories", nil, byName) {
		if err != nil {
			return nil, err
		}
		if len(names) == maxRepositories {
			return nil, fmt.Errorf("the project has more than %d repositories", maxRepositories)
		}
		names = append(names, strings.TrimPrefix(repo.Name, project+"/"))
	}

	return names, nil
}

// artifactsPath returns the API path of a repository's artifacts.
// Harbor decodes the name twice, so "team/web" is sent as "team%252Fweb".
func artifactsPath(project, repository string) string {
	return "/projects/" + project + "/repositories/" + url.PathEscape(url.PathEscape(repository)) + "/artifacts"
}

// listEntries iterates over a paginated list, and ends after the first error. A push during the read shifts entries
// to the next page, so an entry is skipped if its key was already on the previous page.
func listEntries[T any](
	ctx context.Context, harbor *harborclient.Client, path string, query url.Values, keyOf func(T) string,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var previousKeys map[string]bool
		for page, err := range harborclient.Pages[T](ctx, harbor, path, query) {
			if err != nil {
				var noEntry T
				yield(noEntry, err)
				return
			}

			keys := make(map[string]bool, len(page.Entries))
			for _, entry := range page.Entries {
				key := keyOf(entry)
				keys[key] = true
				if !previousKeys[key] && !yield(entry, nil) {
					return
				}
			}
			previousKeys = keys
		}
	}
}

// scanPause returns how long to wait before a project is scanned again. The pause grows with the project, to limit
// the load on Harbor: 100,000 artifacts give about 8 hours.
func scanPause(artifactCount int64, minimum time.Duration) time.Duration {
	const pausePerArtifact = 300 * time.Millisecond
	return max(minimum, time.Duration(artifactCount)*pausePerArtifact)
}

// scanBackoff returns the pause before a failed scan is retried, between a minute and an hour.
// The pause equals the time since the first failure, so it doubles with each attempt.
func scanBackoff(firstFailure, now time.Time) time.Duration {
	return min(max(now.Sub(firstFailure), time.Minute), time.Hour)
}
