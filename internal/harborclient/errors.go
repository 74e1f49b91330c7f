package harborclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Class is what an error means to a caller. It goes by the status: Harbor's own codes are not reliable.
type Class int

// The classes.
const (
	// Invalid is a request that Harbor will refuse as long as it is the same.
	Invalid Class = iota + 1
	// Unauthorized are credentials that Harbor does not accept.
	Unauthorized
	// Forbidden is something that this account may not do. It says nothing of whether an object exists.
	Forbidden
	// NotFound is an object that Harbor itself says does not exist.
	NotFound
	// Conflict is a name that is taken.
	Conflict
	// Blocked is a change that other objects in Harbor stand against.
	Blocked
	// Throttled is a server that asks for patience.
	Throttled
	// Unavailable is a server that does not answer, or fails.
	Unavailable
)

// Error is an answer of Harbor that is no success, or none at all.
type Error struct {
	// Method and Path are the request, without its query.
	Method, Path string
	// Status is that of the answer, 0 for none.
	Status int
	Class  Class
	// Message is Harbor's own, in one line. It never holds credentials.
	Message string
	// Advice says what to do. It is set by the code that knows the cause, and is empty otherwise.
	Advice string
	// Arrived says that the request may have taken effect although no good answer came.
	Arrived bool
	// RetryAfter is the pause that the answer asks for in its header Retry-After, or zero.
	RetryAfter time.Duration

	cause error
	// spoken says that the answer has the form of Harbor's.
	spoken bool
}

// Error says what was asked and what came back.
func (e *Error) Error() string {
	message := e.Message
	if e.Advice != "" {
		message += "; " + e.Advice
	}

	if e.Status == 0 {
		return fmt.Sprintf("%s %s: %s", e.Method, e.Path, message)
	}
	return fmt.Sprintf("%s %s: Harbor answers %d: %s", e.Method, e.Path, e.Status, message)
}

// Unwrap returns what kept the answer from coming.
func (e *Error) Unwrap() error { return e.cause }

// Is reports whether an error is an answer of a class.
func Is(err error, class Class) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Class == class
}

const (
	notFromHarbor = "the answer is not from Harbor"
	checkAddress  = "check baseURL and any ingress or proxy in front of Harbor"
)

// maxMessage is how much of a message is repeated.
const maxMessage = 500

// refused reads an answer that is no success.
func refused(r call, resp *http.Response, body []byte) error {
	e := &Error{Method: r.method, Path: r.path, Status: resp.StatusCode, Class: classOf(resp.StatusCode)}
	e.Arrived = e.Class == Unavailable
	if e.Class == Throttled || e.Class == Unavailable {
		e.RetryAfter = parseRetryAfter(resp.Header)
	}
	if resp.StatusCode < http.StatusBadRequest {
		e.Message = "the address redirects to " + host(resp.Header.Get("Location")) + "; write that address into baseURL"
		return e
	}
	var said struct {
		Errors []struct {
			Code    string `json:"code"`
			Message string `json:"message"`
		} `json:"errors"`
	}
	e.spoken = r.method == http.MethodHead // It has no body, and is asked only where Harbor answered before.
	if json.Unmarshal(body, &said) == nil {
		e.spoken = e.spoken || len(said.Errors) > 0 && said.Errors[0].Code != ""
		for _, one := range said.Errors {
			e.Message = strings.TrimPrefix(e.Message+"; "+one.Message, "; ")
		}
	}
	switch {
	case e.Class != NotFound:
	case !e.spoken:
		e.Class, e.Status, e.Message = Unavailable, 0, "status 404, but "+notFromHarbor
		e.Advice = checkAddress
	case strings.HasPrefix(e.Message, "path ") && strings.HasSuffix(e.Message, " was not found"):
		e.Class = Unavailable // Harbor's router does not know the path, which says nothing of the object.
		e.Advice = checkAddress
	}
	if e.Message = strings.Join(strings.Fields(e.Message), " "); e.Message == "" {
		e.Message = strings.ToLower(http.StatusText(resp.StatusCode))
	}
	e.Message = finding.Shorten(e.Message, maxMessage, "")
	return e
}

func host(location string) string {
	scheme, rest, found := strings.Cut(location, "://")
	if !found {
		return "another path"
	}
	name, _, _ := strings.Cut(rest, "/")
	return scheme + "://" + name[strings.LastIndex(name, "@")+1:]
}

func classOf(status int) Class {
	switch status {
	case http.StatusUnauthorized:
		return Unauthorized
	case http.StatusForbidden:
		return Forbidden
	case http.StatusNotFound:
		return NotFound
	case http.StatusConflict:
		return Conflict
	case http.StatusPreconditionFailed:
		return Blocked
	case http.StatusTooManyRequests:
		return Throttled
	}
	if status >= http.StatusInternalServerError {
		return Unavailable
	}
	return Invalid
}

// unanswered is an error of the way there. Its text leaves out the address, which the connection names, and what a proxy may have in it.
func unanswered(r call, err error) error {
	e := &Error{Method: r.method, Path: r.path, Class: Unavailable, Message: "Harbor does not answer", Arrived: true, cause: err}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		e.Message, e.Arrived = "the host "+dns.Name+" is not known", false
	} else if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		e.Message, e.Arrived = "Harbor cannot be reached: "+op.Err.Error(), false
	} else if errors.Is(err, context.DeadlineExceeded) {
		e.Message = "no answer in time"
	} else if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		e.Message, e.Arrived = "the certificate is not trusted", false
		e.Advice = "add its CA in caBundle"
	} else if invalid, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		e.Message, e.Arrived = "the certificate is not accepted: "+invalid.Err.Error(), false
	}
	return e
}

// concealed leaves of an error only what Harbor itself says, where the rest is to be concealed.
func (c *Client) concealed(ctx context.Context, err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.spoken || c.options.Conceal == nil {
		return err
	}
	c.options.Conceal(ctx, err)
	plain := &Error{
		Method: e.Method, Path: e.Path, Class: Unavailable, Arrived: e.Arrived, RetryAfter: e.RetryAfter,
		Message: "Harbor cannot be reached, or something else answers; the log of the operator says why",
		Advice:  "check baseURL, the ingress, caBundle and --trusted-registries",
	}
	if c.base.Scheme == "http" {
		plain.Advice += "; if Harbor has TLS, baseURL must begin with https://"
	}
	if errors.Is(err, errTooLarge) {
		plain.cause = errTooLarge // Pages then asks for shorter ones.
	}
	return plain
}

// HadNoEffect reports whether a request has failed, and certainly changed nothing in Harbor.
func HadNoEffect(err error) bool {
	failure, ok := errors.AsType[*Error](err)
	return ok && !failure.Arrived
}
