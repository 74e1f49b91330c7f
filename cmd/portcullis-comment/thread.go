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
	// maxErrorBytes is how much is read of the answer to a failed request.
	maxErrorBytes = 4 << 10
)

var errForbidden = errors.New("the token needs pull-requests: write on GitHub, or the api scope on GitLab")

// thread is the comments of one pull request or merge request. The two APIs differ only in these fields.
type thread struct {
	api, token string
	// list is the path that lists and creates comments, and edit the one below which each has its ID.
	list, edit, editMethod string
}

type account struct {
	ID   int64  `json:"id"`
	Type string `json:"type"`
}

type comment struct {
	ID   int64  `json:"id,omitzero"`
	Body string `json:"body"`
	// GitHub sets User, and GitLab sets Author.
	User   account `json:"user,omitzero"`
	Author account `json:"author,omitzero"`
}

// writtenBy takes the zero account for a GitHub app, which cannot ask who it is.
func (c comment) writtenBy(self account) bool {
	if self.ID == 0 {
		return c.User.Type == "Bot"
	}
	return c.User.ID == self.ID || c.Author.ID == self.ID
}

func (t thread) publish(ctx context.Context, marker, text string, create bool) error {
	existing, err := t.find(ctx, marker)
	next := &comment{Body: strings.TrimSpace(marker + text)}
	switch {
	case err != nil:
		return err
	case existing.ID == 0 && create:
		return t.call(ctx, http.MethodPost, t.list, next, &existing)
	case existing.ID != 0 && existing.Body != next.Body:
		return t.call(ctx, t.editMethod, fmt.Sprintf("%s/%d", t.edit, existing.ID), next, &existing)
	}
	return nil
}

// find returns the token's own comment with the marker. A person's comment is never overwritten,
// even if it copies the marker.
func (t thread) find(ctx context.Context, marker string) (comment, error) {
	var self account
	if err := t.call(ctx, http.MethodGet, "/user", nil, &self); err != nil && !errors.Is(err, errForbidden) {
		return comment{}, err
	}

	for page := 1; ; page++ {
		var comments []comment
		if err := t.call(
			ctx,
			http.MethodGet,
			fmt.Sprintf("%s?per_page=%d&page=%d", t.list, pageSize, page),
			nil,
			&comments,
		); err != nil {
			return comment{}, err
		}
		// GitLab filters notes after paging, so a short page need not be the last.
		if len(comments) == 0 {
			return comment{}, nil
		}
		for _, c := range comments {
			if strings.HasPrefix(c.Body, marker) && c.writtenBy(self) {
				return c, nil
			}
		}
	}
}

func (t thread) call(ctx context.Context, method, path string, send *comment, answer any) error {
	var body bytes.Buffer
	if send != nil {
		if err := json.NewEncoder(&body).Encode(send); err != nil {
			return fmt.Errorf("encode the comment: %w", err)
		}
	}

	request, err := http.NewRequestWithContext(ctx, method, t.api+path, &body)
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
	if err := json.NewDecoder(io.LimitReader(response.Body, 128<<20)).Decode(answer); err != nil {
		return fmt.Errorf("%s %s: read the answer: %w", method, path, err)
	}

	return nil
}

// responseError returns the status of a failed request, with the server's own message if it sent one.
func responseError(response *http.Response) error {
	var body struct {
		Message string `json:"message"`
	}
	_ = json.NewDecoder(io.LimitReader(response.Body, maxErrorBytes)).Decode(&body) // A proxy may answer with HTML.

	reason := response.Status
	if body.Message != "" {
		reason += fmt.Sprintf(": %q", body.Message)
	}

	// GitHub also answers 403 at a rate limit, which no permission cures.
	rateLimited := response.Header.Get("Retry-After") != "" || response.Header.Get("X-Ratelimit-Remaining") == "0"
	if response.StatusCode == http.StatusForbidden && !rateLimited {
		return fmt.Errorf("%s; %w", reason, errForbidden)
	}

	return errors.New(reason)
}
