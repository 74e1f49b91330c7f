package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

const (
	pageSize = 100
	// maxResponseBytes limits how much of a successful response is read.
	maxResponseBytes = 128 << 20
	// maxErrorBytes limits how much of an error response is read.
	maxErrorBytes = 4 << 10
)

var errForbidden = errors.New("the token needs pull-requests: write on GitHub, or the api scope on GitLab")

// thread is a client for the comments of one GitHub pull request or GitLab merge request.
// The two APIs are so similar that they differ only in these fields.
type thread struct {
	apiURL string
	token  string
	// listPath is the endpoint that lists and creates comments.
	listPath string
	// editPath, followed by a comment's ID, is the endpoint that updates the comment.
	editPath string
	// editMethod is PATCH on GitHub and PUT on GitLab.
	editMethod string
}

// comment is a GitHub issue comment or a GitLab note.
type comment struct {
	ID   int64  `json:"id,omitzero"`
	Body string `json:"body"`
	// User is the comment's author on GitHub.
	User account `json:"user,omitzero"`
	// Author is the comment's author on GitLab.
	Author account `json:"author,omitzero"`
}

// account is a user or a bot.
type account struct {
	ID   int64  `json:"id"`
	Type string `json:"type"`
}

// publish sets the text of the comment that starts with the marker.
// If there is no such comment, publish creates it unless updateOnly is set.
func (t thread) publish(ctx context.Context, marker, text string, updateOnly bool) error {
	existing, err := t.findOwnComment(ctx, marker)
	if err != nil {
		return err
	}

	desired := &comment{Body: strings.TrimSpace(marker + text)}
	exists := existing.ID != 0

	switch {
	case !exists && !updateOnly:
		return t.sendRequest(ctx, http.MethodPost, t.listPath, desired, &comment{})
	case exists && existing.Body != desired.Body:
		path := fmt.Sprintf("%s/%d", t.editPath, existing.ID)
		return t.sendRequest(ctx, t.editMethod, path, desired, &comment{})
	default:
		return nil
	}
}

// findOwnComment returns the comment that starts with the marker and was written by the token's account, or the zero
// value. Checking the author protects another person's comment that copies the marker.
func (t thread) findOwnComment(ctx context.Context, marker string) (comment, error) {
	// A GitHub app is forbidden to look up its own account, which leaves self empty.
	var self account
	err := t.sendRequest(ctx, http.MethodGet, "/user", nil, &self)
	if err != nil && !errors.Is(err, errForbidden) {
		return comment{}, err
	}

	for page := 1; ; page++ {
		var comments []comment
		path := fmt.Sprintf("%s?per_page=%d&page=%d", t.listPath, pageSize, page)
		if err := t.sendRequest(ctx, http.MethodGet, path, nil, &comments); err != nil {
			return comment{}, err
		}

		// GitLab filters notes after paging, so a short page need not be the last page.
		if len(comments) == 0 {
			return comment{}, nil
		}

		for _, candidate := range comments {
			if strings.HasPrefix(candidate.Body, marker) && candidate.isWrittenBy(self) {
				return candidate, nil
			}
		}
	}
}

// isWrittenBy reports whether the account wrote the comment. An empty account is a GitHub app, and matches any bot.
func (c comment) isWrittenBy(author account) bool {
	if author.ID == 0 {
		return c.User.Type == "Bot"
	}
	return c.User.ID == author.ID || c.Author.ID == author.ID
}

// sendRequest calls the API with an optional payload, and decodes the JSON response into result.
func (t thread) sendRequest(ctx context.Context, method, path string, payload *comment, result any) error {
	var body bytes.Buffer
	if payload != nil {
		if err := json.NewEncoder(&body).Encode(payload); err != nil {
			return fmt.Errorf("encode the comment: %w", err)
		}
	}

	request, err := http.NewRequestWithContext(ctx, method, t.apiURL+path, &body)
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	request.Header.Set("Authorization", "Bearer "+t.token)
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %w", method, path, responseError(response))
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(result); err != nil {
		return fmt.Errorf("%s %s: read the answer: %w", method, path, err)
	}
	return nil
}

// responseError returns the status of a failed request, with the server's message if the response has a message.
func responseError(response *http.Response) error {
	var body struct {
		Message string `json:"message"`
	}
	_ = json.NewDecoder(io.LimitReader(response.Body, maxErrorBytes)).Decode(&body) // A proxy may answer with HTML.

	reason := response.Status
	if body.Message != "" {
		reason += fmt.Sprintf(": %q", body.Message)
	}

	// GitHub also answers 403 at a rate limit, where advice about permissions would mislead.
	rateLimited := response.Header.Get("Retry-After") != "" || response.Header.Get("X-Ratelimit-Remaining") == "0"
	if response.StatusCode == http.StatusForbidden && !rateLimited {
		return fmt.Errorf("%s; %w", reason, errForbidden)
	}

	return errors.New(reason)
}
