package harborclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"reflect"
)

// GetObject reads one object into the struct that result points to.
//
// Unlike Get, it fails if the response sets none of the struct's fields. Otherwise a caller that compares names
// would mistake a proxy's empty page for a different object.
func (c *Client) GetObject(ctx context.Context, path string, result any) error {
	return c.getObject(ctx, call{method: http.MethodGet, path: path}, result)
}

func (c *Client) getObject(ctx context.Context, request call, result any) error {
	if err := c.get(ctx, request, result); err != nil {
		return err
	}
	if reflect.ValueOf(result).Elem().IsZero() {
		return c.notHarbor(ctx, request.path)
	}
	return nil
}

// GetProject reads a project by its name. It returns a NotFound error for a missing project, even though Harbor
// answers 403 in that case to everyone but its administrators.
func (c *Client) GetProject(ctx context.Context, name string, result any) error {
	request := call{
		method: http.MethodGet,
		path:   "/projects/" + name,
		// Without this header, Harbor treats a numeric name as an ID.
		header: http.Header{"X-Is-Resource-Name": {"true"}},
	}
	getErr := c.getObject(ctx, request, result)
	if !isFromHarbor(getErr, Forbidden) {
		return getErr
	}

	// The project is either missing or inaccessible. A HEAD request tells the two cases apart.
	existenceCheck := call{method: http.MethodHead, path: "/projects", query: url.Values{"project_name": {name}}}
	if _, err := c.read(ctx, existenceCheck); !Is(err, NotFound) {
		return getErr
	}

	// A response to HEAD has no body, so the 404 could come from a proxy. Trust it only if Harbor still answers.
	if err := c.CheckLogin(ctx); err != nil {
		return err
	}

	return Missing(request.path)
}

// GetText reads a plain-text response, such as the log of a job.
func (c *Client) GetText(ctx context.Context, path string) (string, error) {
	response, err := c.read(ctx, call{
		method: http.MethodGet,
		path:   path,
		header: http.Header{"Accept": {"text/plain, application/json"}},
	})
	return string(response.body), err
}

// Search sends a query to an endpoint without pagination, and decodes the response into result.
func (c *Client) Search(ctx context.Context, path string, query url.Values, result any) error {
	return c.get(ctx, call{method: http.MethodGet, path: path, query: query}, result)
}

// notHarbor returns the error for a successful response whose body Harbor would not have sent.
func (c *Client) notHarbor(ctx context.Context, path string) error {
	return c.concealed(
		ctx,
		&Error{Method: http.MethodGet, Path: path, Class: Unavailable, Message: notFromHarbor, Advice: checkAddress},
	)
}

// isFromHarbor is like Is, but also requires a response in Harbor's error format, which a proxy's response lacks.
func isFromHarbor(err error, class Class) bool {
	apiErr, ok := errors.AsType[*Error](err)
	return ok && apiErr.Class == class && apiErr.spoken
}
