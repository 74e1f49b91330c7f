package harborclient

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	loginPath = "/users/current/permissions"
	// loginValidity is how long accepted credentials are used without another check.
	loginValidity = 30 * time.Second
	// The pause after a refusal triples. It starts short because a typo of another client also causes one.
	firstLoginPause = 5 * time.Second
	maxLoginPause   = 5 * time.Minute
)

// Login keeps the clients that share a password from repeating it after Harbor refused it. Each
// wrong password locks the account for 1.5 seconds, for everyone, even where Harbor then answers
// the request as an anonymous one.
type Login struct {
	now    func() time.Time
	checks singleflight.Group

	mu      sync.Mutex
	refusal error
	until   time.Time
	pause   time.Duration
}

// NewLogin returns the state of credentials that have not been tried.
func NewLogin(now func() time.Time) *Login { return &Login{now: now} }

// admit returns Harbor's refusal of the credentials, or nil. Concurrent callers share one check.
func (l *Login) admit(check func() error) error {
	_, refusal, _ := l.checks.Do("", func() (any, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if !l.now().Before(l.until) {
			l.note(check())
		}
		return struct{}{}, l.refusal
	})
	return refusal //nolint:wrapcheck // it is the error of check
}

func (l *Login) note(err error) {
	switch {
	case err == nil:
		l.refusal, l.pause, l.until = nil, 0, l.now().Add(loginValidity)
	case Is(err, Unauthorized):
		l.pause = min(max(3*l.pause, firstLoginPause), maxLoginPause)
		l.refusal, l.until = err, l.now().Add(l.pause)
	}
}

// expire makes the next request check credentials that were accepted so far.
func (l *Login) expire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.refusal == nil {
		l.until = time.Time{}
	}
}

// guarded sends a request unless the credentials are known to be wrong.
func (c *Client) guarded(ctx context.Context, r call) (answer, error) {
	login := c.options.Login
	if login == nil {
		return c.exchange(ctx, r)
	}

	var failed error
	refusal := login.admit(func() error {
		_, failed = c.exchange(ctx, call{method: http.MethodGet, path: loginPath})
		return failed
	})
	if e, ok := errors.AsType[*Error](cmp.Or(refusal, failed)); ok {
		unsent := *e
		unsent.Arrived = false
		return answer{}, &unsent
	}

	a, err := c.exchange(ctx, r)
	if Is(err, Unauthorized) {
		login.expire()
	}

	return a, err
}

// CheckLogin asks whether Harbor accepts the credentials. It works for people and for robot accounts.
func (c *Client) CheckLogin(ctx context.Context) error {
	r := call{method: http.MethodGet, path: loginPath}
	a, err := c.read(ctx, r)
	if err != nil {
		return err
	}
	if len(bytes.TrimSpace(a.body)) == 0 {
		return c.notHarbor(ctx, loginPath)
	}
	return c.decode(ctx, r, a, new([]json.RawMessage))
}

// Accepts reports whether Harbor accepts other credentials. A refusal is confirmed once, since
// Harbor also answers 401 when its database fails during the login.
func (c *Client) Accepts(ctx context.Context, username, password string) (bool, error) {
	other := &Client{options: c.options, base: c.base, http: c.http}
	other.options.Username = username
	other.options.Password = password
	other.options.Login = nil
	for range 2 {
		err := other.CheckLogin(ctx)
		if e, ok := errors.AsType[*Error](err); !ok || e.Class != Unauthorized || !e.spoken {
			return err == nil, err
		}
	}
	return false, nil
}
