package harborclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	// loginPath is an endpoint that requires a login, and works for both users and robot accounts.
	loginPath = "/users/current/permissions"
	// loginValidity is how long accepted credentials are used without another check.
	loginValidity = 30 * time.Second

	// initialLoginBackoff is short, because another client's typo can also make Harbor reject a correct password.
	initialLoginBackoff = 5 * time.Second
	loginBackoffFactor  = 3
	maxLoginBackoff     = 5 * time.Minute
)

// Login caches whether Harbor accepts a password, so that the clients that share it do not keep sending a wrong one.
//
// Each wrong password locks the account for 1.5 seconds, for all of its users. That happens even on endpoints where
// Harbor goes on to serve the request anonymously.
type Login struct {
	now func() time.Time
	// checks lets concurrent requests share one check of the credentials.
	checks singleflight.Group

	// mu guards the fields below.
	mu sync.Mutex
	// rejection is the error with which Harbor rejected the credentials, or nil.
	rejection error
	// nextCheck is the time at which the cached result expires.
	nextCheck time.Time
	// backoff grows with each consecutive rejection.
	backoff time.Duration
}

// NewLogin returns the Login for credentials that have not been checked yet.
func NewLogin(now func() time.Time) *Login {
	return &Login{now: now}
}

// verify returns Harbor's rejection of the credentials, or nil. It calls check only if the cached result has expired.
func (l *Login) verify(check func() error) error {
	_, rejection, _ := l.checks.Do("", func() (any, error) {
		l.mu.Lock()
		defer l.mu.Unlock()

		if !l.now().Before(l.nextCheck) {
			l.recordResult(check())
		}
		return struct{}{}, l.rejection
	})

	return rejection //nolint:wrapcheck // it is the error of check
}

// recordResult caches the result of a check. It ignores errors that say nothing about the credentials, such as a
// timeout. The caller must hold l.mu.
func (l *Login) recordResult(err error) {
	switch {
	case err == nil:
		l.rejection = nil
		l.backoff = 0
		l.nextCheck = l.now().Add(loginValidity)
	case Is(err, Unauthorized):
		l.rejection = err
		l.backoff = max(loginBackoffFactor*l.backoff, initialLoginBackoff)
		l.backoff = min(l.backoff, maxLoginBackoff)
		l.nextCheck = l.now().Add(l.backoff)
	}
}

// expire makes the next request check the credentials again. It does not shorten the backoff after a rejection.
func (l *Login) expire() {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.rejection == nil {
		l.nextCheck = time.Time{}
	}
}

// guarded sends a request, unless the credentials are known to be wrong or the attempt to check them fails.
func (c *Client) guarded(ctx context.Context, request call) (answer, error) {
	login := c.options.Login
	if login == nil {
		return c.exchange(ctx, request)
	}

	err := c.verifyLogin(ctx, login)
	if loginErr, ok := errors.AsType[*Error](err); ok {
		// Tell the caller that its own request was never sent. Other clients share the error, so change a copy.
		unsent := *loginErr
		unsent.Arrived = false
		return answer{}, &unsent
	}

	response, err := c.exchange(ctx, request)
	if Is(err, Unauthorized) {
		login.expire()
	}

	return response, err
}

// verifyLogin returns Harbor's rejection of the credentials, or else the error of a check that this call had to make.
func (c *Client) verifyLogin(ctx context.Context, login *Login) error {
	var checkErr error
	rejection := login.verify(func() error {
		_, checkErr = c.exchange(ctx, call{method: http.MethodGet, path: loginPath})
		return checkErr
	})
	if rejection != nil {
		return rejection
	}

	return checkErr
}

// CheckLogin returns nil if Harbor accepts the client's credentials. It works for users and for robot accounts.
func (c *Client) CheckLogin(ctx context.Context) error {
	check := func() error {
		err := c.requestLogin(ctx)
		if err != nil && c.cache != nil {
			c.cache.clear() // Harbor may have answered the latest requests as it does for an anonymous user.
		}
		return err
	}

	if session := c.options.Session; session != nil {
		return session.shareLoginCheck(check)
	}
	return check()
}

func (c *Client) requestLogin(ctx context.Context) error {
	request := call{method: http.MethodGet, path: loginPath}
	response, err := c.readWithRetry(ctx, request)
	if err != nil {
		return err
	}

	// Harbor returns a JSON list. A success with any other body, such as a proxy's login page, proves nothing.
	if len(bytes.TrimSpace(response.body)) == 0 {
		return c.notHarbor(ctx, loginPath)
	}

	var permissions []json.RawMessage
	return c.decode(ctx, request, response, &permissions)
}

// Accepts reports whether Harbor accepts the given credentials in place of the client's own.
func (c *Client) Accepts(ctx context.Context, username, password string) (bool, error) {
	probe := &Client{options: c.options, base: c.base, http: c.http}
	probe.options.Username = username
	probe.options.Password = password
	probe.options.Login = nil
	probe.options.Session = nil

	// Confirm a rejection, because Harbor also answers 401 when its database fails during the login.
	const attempts = 2
	for range attempts {
		err := probe.CheckLogin(ctx)
		if err == nil {
			return true, nil
		}
		if !isFromHarbor(err, Unauthorized) {
			return false, err
		}
	}

	return false, nil
}
