// Command portcullis-comment posts its standard input as a comment on a GitHub pull request or GitLab merge request.
// Later runs update the same comment.
//
// It is separate from portcullis so that the program that renders untrusted charts needs no token.
package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"
)

// publishTimeout limits all API requests of one run together.
const publishTimeout = 2 * time.Minute

func main() {
	id := flag.String("id", "", "name that keeps the comments of several jobs apart")
	updateOnly := flag.Bool("update-only", false, "do not create the comment if there is none")
	flag.Parse()

	if err := run(*id, *updateOnly); err != nil {
		fmt.Fprintln(os.Stderr, "portcullis-comment:", err)
		os.Exit(1)
	}
}

func run(id string, updateOnly bool) error {
	comments, err := threadFromEnvironment()
	if err != nil {
		return err
	}

	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return fmt.Errorf("read standard input: %w", err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), publishTimeout)
	defer cancel()
	return comments.publish(ctx, commentMarker(id), string(text), updateOnly)
}

// commentMarker returns the invisible first line by which a later run with the same ID finds its comment.
func commentMarker(id string) string {
	return fmt.Sprintf("<!-- portcullis %.6x -->\n", sha256.Sum256([]byte(id)))
}

// threadFromEnvironment finds the job's merge request or pull request in the variables that GitLab CI or the GitHub
// action sets.
func threadFromEnvironment() (thread, error) {
	token := os.Getenv("PORTCULLIS_TOKEN")
	if token == "" {
		return thread{}, errors.New("PORTCULLIS_TOKEN is not set")
	}

	if mergeRequest := os.Getenv("CI_MERGE_REQUEST_IID"); mergeRequest != "" {
		return gitLabThread(token, mergeRequest), nil
	}
	return gitHubThread(token)
}

func gitLabThread(token, mergeRequest string) thread {
	notesPath := "/projects/" + os.Getenv("CI_MERGE_REQUEST_PROJECT_ID") + "/merge_requests/" + mergeRequest + "/notes"
	return thread{
		apiURL:     os.Getenv("CI_API_V4_URL"),
		token:      token,
		listPath:   notesPath,
		editPath:   notesPath,
		editMethod: http.MethodPut,
	}
}

func gitHubThread(token string) (thread, error) {
	apiURL := os.Getenv("GITHUB_API_URL")
	pullRequest := os.Getenv("PORTCULLIS_PULL_REQUEST")
	if apiURL == "" || pullRequest == "" {
		return thread{}, errors.New("this job does not belong to a pull request or merge request")
	}

	// GitHub serves the comments of a pull request through its issues API.
	issuesPath := "/repos/" + os.Getenv("GITHUB_REPOSITORY") + "/issues/"
	return thread{
		apiURL:     apiURL,
		token:      token,
		listPath:   issuesPath + pullRequest + "/comments",
		editPath:   issuesPath + "comments",
		editMethod: http.MethodPatch,
	}, nil
}
