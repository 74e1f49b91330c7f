package harborclient

import (
	"errors"
	"net/http"
	"strings"
)

// WithAdvice returns a copy of a Harbor error that says what to do. Any other error is returned unchanged.
func WithAdvice(err error, advice string) error {
	harborErr, ok := errors.AsType[*Error](err)
	if !ok {
		return err
	}

	advised := *harborErr
	advised.Advice = advice
	return &advised
}

// IsInternal reports whether Harbor itself, and not a proxy, answered 500. Harbor only logs the cause of that status.
func IsInternal(err error) bool {
	harborErr, ok := errors.AsType[*Error](err)
	return ok && harborErr.spoken && harborErr.Status == http.StatusInternalServerError
}

// FromHarbor reports whether the response has the form of Harbor's errors, which shows that the connection works.
func (e *Error) FromHarbor() bool { return e.spoken }

// explainForbidden adds advice to the 403 for a missing system-wide right, whose message is only the account's name.
// Harbor's other refusals, such as in read-only mode, apply to administrators too.
func (c *Client) explainForbidden(err error) error {
	harborErr, ok := errors.AsType[*Error](err)
	if !ok || harborErr.Class != Forbidden || harborErr.Message != c.options.Username {
		return err
	}

	// A robot cannot become an administrator. Its default prefix ends in "$", which no user's name may contain.
	if strings.Contains(c.options.Username, "$") {
		return WithAdvice(err, "this robot account has no system permission for the request: "+
			"add the permission if Harbor offers it, or log in as a Harbor administrator")
	}

	return WithAdvice(err, "this account has no system-wide right for the request: "+
		"make it a Harbor administrator, or log in as one")
}
