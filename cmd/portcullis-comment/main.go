// Command portcullis-comment keeps one comment of a GitHub pull request or GitLab merge request up to date with its standard input.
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

func main() {
	id := flag.String("id", "", "name that keeps the comments of several jobs apart")
	updateOnly := flag.Bool("update-only", false, "do not create the comment if there is none")
	flag.Parse()
	if err := run(*id, !*updateOnly); err != nil {
		fmt.Fprintln(os.Stderr, "portcullis-comment:", err)
		os.Exit(1)
	}
}

func run(id string, create bool) error {
	t, err := currentThread()
	if err != nil {
		return err
	}
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return fmt.Errorf("read standard input: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	return t.publish(ctx, fmt.Sprintf("<!-- portcullis %.6x -->\n", sha256.Sum256([]byte(id))), string(text), create)
}

// currentThread reads the variables that GitLab CI and the GitHub action set.
func currentThread() (thread, error) {
	token := os.Getenv("PORTCULLIS_TOKEN")
	if token == "" {
		return thread{}, errors.New("PORTCULLIS_TOKEN is not set")
	}
	if iid := os.Getenv("CI_MERGE_REQUEST_IID"); iid != "" {
		notes := "/projects/" + os.Getenv("CI_MERGE_REQUEST_PROJECT_ID") + "/merge_requests/" + iid + "/notes"
		return thread{
			api:        os.Getenv("CI_API_V4_URL"),
			token:      token,
			list:       notes,
			edit:       notes,
			editMethod: http.MethodPut,
		}, nil
	}

	api := os.Getenv("GITHUB_API_URL")
	number := os.Getenv("PORTCULLIS_PULL_REQUEST")
	if api == "" || number == "" {
		return thread{}, errors.New("this job does not belong to a pull request or merge request")
	}

	issues := "/repos/" + os.Getenv("GITHUB_REPOSITORY") + "/issues/"
	return thread{
		api:        api,
		token:      token,
		list:       issues + number + "/comments",
		edit:       issues + "comments",
		editMethod: http.MethodPatch,
	}, nil
}
