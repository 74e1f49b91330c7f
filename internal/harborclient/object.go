package harborclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"reflect"
)

// GetObject reads an object into the struct that out points to. An answer with none of its fields
// is an error: a caller that compares names would take the empty page of a proxy for another
// object.
func (c *Client) GetObject(ctx context.Context, at string, out any) error {
	return c.getObject(ctx, call{method: http.MethodGet, path: at}, out)
}

func (c *Client) getObject(ctx context.Context, r call, out any) error {
	err := c.get(ctx, r, out)
	if err == nil && reflect.ValueOf(out).Elem().IsZero() {
		return c.notHarbor(ctx, r.path)
	}
	return err
}

func (c *Client) notHarbor(ctx context.Context, at string) error {
	return c.concealed(ctx, &Error{Method: http.MethodGet, Path: at, Class: Unavailable, Message: notFromHarbor})
}

// GetProject reads a project by its name. Harbor answers 403 for a missing one to all but its
// administrators; that is NotFound here.
func (c *Client) GetProject(ctx context.Context, name string, out any) error {
	at := "/projects/" + name
	// Without the header Harbor takes a name of digits for an id.
	err := c.getObject(ctx, call{
		method: http.MethodGet,
		path:   at,
		header: http.Header{"X-Is-Resource-Name": {"true"}},
	}, out)
	if e, ok := errors.AsType[*Error](err); !ok || e.Class != Forbidden || !e.spoken {
		return err
	}

	_, head := c.read(ctx, call{method: http.MethodHead, path: "/projects", query: url.Values{"project_name": {name}}})
	if !Is(head, NotFound) {
		return err
	}
	// An answer to HEAD has no body that shows who sent it, so it counts only between two answers of Harbor.
	if err := c.CheckLogin(ctx); err != nil {
		return err
	}

	return Missing(at)
}

// GetText reads a plain-text answer, such as the log of a job.
func (c *Client) GetText(ctx context.Context, at string) (string, error) {
	a, err := c.read(ctx, call{
		method: http.MethodGet,
		path:   at,
		header: http.Header{"Accept": {"text/plain, application/json"}},
	})
	return string(a.body), err
}

// Search reads the answer to a query that has no pages.
func (c *Client) Search(ctx context.Context, at string, query url.Values, out any) error {
	return c.get(ctx, call{method: http.MethodGet, path: at, query: query}, out)
}
