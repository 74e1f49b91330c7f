package tables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/portcullis-operator/portcullis/internal/gitlab/tableset"
	"github.com/portcullis-operator/portcullis/internal/runtime/egress"
)

// What can be wrong with an image. Every error of this package is a *FetchError with one of them as its cause.
var (
	// ErrReference says that the text is not an image reference.
	ErrReference = errors.New("invalid image reference, expected registry/repository:tag")
	// ErrPullSecret says that the pull Secret cannot be read.
	ErrPullSecret = errors.New("the pull Secret is not a valid .dockerconfigjson")
	// ErrNotFound says that the registry or the folder does not have the image, or a part of it.
	ErrNotFound = errors.New("image not found")
	// ErrDenied says that the registry does not let the caller read the image, or hides that there is none.
	ErrDenied = errors.New("access denied")
	// ErrUnreachable says that no usable answer came in time. Asking again may help.
	ErrUnreachable = errors.New("no usable answer")
	// ErrDamaged says that what was read is not what it had to be: a manifest that is not one, a layer with another digest.
	ErrDamaged = errors.New("the image is damaged")
	// ErrImage says that the image was read, and exceeds a limit or is not an image of tables.
	ErrImage = errors.New("not a usable tables image")
	// ErrTooLarge says that the tables are more than a ConfigMap takes.
	ErrTooLarge = fmt.Errorf("the tables exceed the %d KiB of a ConfigMap: mount the image with spec.tables.source ImageVolume",
		tableset.Limit>>10)
)

// FetchError says why an image could not be read. Neither its text nor that of its cause holds a credential, a URL or
// anything a registry wrote. Its text is for whoever named the image, its cause for the log of the Operator.
type FetchError struct {
	// Image is the reference as it was asked for, without what stands before an @ of its host.
	Image string
	// Summary stands for the cause in the text, where the cause would tell what answers in the network of the cluster. It
	// depends on the reference and the pull Secret alone.
	Summary string
	// Cause is one of the errors of this package with details, and a context error beside it where one ended the work.
	Cause error
}

// Error names the image and what may be told of the cause.
func (e *FetchError) Error() string {
	return fmt.Sprintf("tables image %q: %s", e.Image, cmp.Or(e.Summary, e.Cause.Error()))
}

// Unwrap returns the cause.
func (e *FetchError) Unwrap() error { return e.Cause }

// failed makes a FetchError of what ended the work before a registry was asked, or on a folder.
func failed(image string, err error) error {
	return &FetchError{Image: withoutUser(image), Cause: described(credentials{}, err)}
}

// unfetched makes a FetchError of what ended the work with a registry. Only what is wrong with an image that was really
// read is told: any other cause says whether and how a host answers, which the person may have no way to ask.
func unfetched(image string, auth credentials, err error) error {
	out := &FetchError{Image: withoutUser(image), Cause: described(auth, err)}
	if !errors.Is(out.Cause, ErrImage) && !errors.Is(out.Cause, ErrTooLarge) {
		out.Summary = "could not be fetched; " + auth.advice()
	}
	return out
}

// fault is one of the errors above with a detail in words of ours.
type fault struct {
	kind   error
	detail string
	// ended is the context error that ended the work, if one did.
	ended error
}

func (f *fault) Error() string {
	if f.detail == "" {
		return f.kind.Error()
	}
	return f.kind.Error() + ": " + f.detail
}

func (f *fault) Unwrap() []error {
	if f.ended == nil {
		return []error{f.kind}
	}
	return []error{f.kind, f.ended}
}

func faultf(kind error, format string, args ...any) error {
	return &fault{kind: kind, detail: fmt.Sprintf(format, args...)}
}

// described says an error in words of ours. What registries and libraries say may quote bodies and signed URLs, so of
// what they wrapped around a fault nothing is left either.
func described(auth credentials, err error) error {
	var ours *fault
	var answer *transport.Error
	var refused *egress.RefusedError
	switch {
	case errors.As(err, &ours):
		return ours
	case errors.As(err, &refused):
		return faultf(ErrUnreachable, "%s", refused)
	case errors.Is(err, context.DeadlineExceeded):
		return &fault{kind: ErrUnreachable, detail: "timed out", ended: context.DeadlineExceeded}
	case errors.Is(err, context.Canceled):
		return &fault{kind: ErrUnreachable, detail: "canceled", ended: context.Canceled}
	case errors.As(err, &answer):
		return answered(auth, answer.StatusCode)
	}
	return faultf(ErrUnreachable, "%s", transportWords(err))
}

// answered describes a status code.
func answered(auth credentials, status int) error {
	switch status {
	case http.StatusNotFound:
		return &fault{kind: ErrNotFound}
	case http.StatusUnauthorized, http.StatusForbidden:
		return faultf(ErrDenied, "%s", auth.advice())
	}
	return faultf(ErrUnreachable, "the registry answered %d %s", status, http.StatusText(status))
}

// transportWords says what is wrong with a connection in the words of the network, which an administrator can act on:
// a name that does not resolve, a refused connection, an untrusted certificate. Anything else is kept back.
func transportWords(err error) string {
	var request *url.Error
	if !errors.As(err, &request) {
		return "the answer is not that of a registry"
	}
	if operation, ok := errors.AsType[*net.OpError](request.Err); ok {
		return operation.Error()
	}
	text := request.Err.Error()
	for _, start := range []string{"tls: ", "x509: ", "http: server gave HTTP response",
		"net/http: TLS handshake timeout", "net/http: timeout awaiting response headers", "http2: timeout awaiting response headers"} {
		if strings.HasPrefix(text, start) {
			return text
		}
	}
	return "the connection to the registry broke"
}

// withoutUser cuts a user and a password off a reference that was written like a URL.
func withoutUser(image string) string {
	host, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(image, "https://"), "http://"), "/")
	if at := strings.LastIndex(host, "@"); at >= 0 && !strings.HasPrefix(host[at:], "@sha256:") {
		return strings.Replace(image, host[:at+1], "", 1)
	}
	return image
}
