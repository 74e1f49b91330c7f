// Package harborclient speaks Harbor's HTTP API: typed bodies, paging, errors by class, and limits on everything that a server could
// make large or slow.
//
// It knows no Kubernetes type. Two habits of Harbor decide its shape. A request that carries a cookie needs a token against
// forgery, so no cookie is ever kept; and a list answers without valid credentials with what everyone may see, so an empty one proves nothing
// until the credentials were checked.
package harborclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// apiPath is below the address of Harbor.
	apiPath = "/api/v2.0"
	// pingPath answers without a login.
	pingPath = "/ping"
	// maxAnswer bounds an answer, in bytes.
	maxAnswer = 2 << 20
	// MaxInFlight is how many requests one connection has under way.
	MaxInFlight = 8
)

// Options say where Harbor is and who asks.
type Options struct {
	// BaseURL is its address, such as https://harbor.example.com.
	BaseURL string
	// Username and Password log in; without a name requests are anonymous.
	Username, Password string
	// Transport sends the requests. Clients of one Harbor share it.
	Transport http.RoundTripper
	// Slots limits the requests in flight of all clients that share it. Nil gives the client a limit of its own.
	Slots Slots
	// Login is shared by the clients with these credentials. Nil sends every request, however often Harbor refused them.
	Login *Login
	// Session is set for a command of the CLI, and nil for the operator, which retries a whole reconcile later.
	Session *Session
	// Timeout bounds each request.
	Timeout time.Duration
	// Observe is told of each request, with the path without ids, and what it returns of its end: the status, or "error" where no answer
	// came. It may be nil.
	Observe func(method, endpoint string) (ended func(status string))
	// Conceal is told why no answer of Harbor came, which errors do not say then: a person who chose the address may not learn what else is
	// there. Nil lets them say it.
	Conceal func(ctx context.Context, cause error)
}

// Client makes requests to one Harbor as one account. It may be used by several goroutines.
type Client struct {
	options Options
	base    *url.URL
	http    *http.Client
	// date is the Date header of the last answer, in Unix seconds.
	date atomic.Int64
	// cache is nil unless the client comes from WithCache.
	cache *cache
}

// Date returns the time of the last answer by the server's clock, or the zero time if no answer had one.
func (c *Client) Date() time.Time {
	if seconds := c.date.Load(); seconds != 0 {
		return time.Unix(seconds, 0)
	}
	return time.Time{}
}

// Slots is a limit of requests in flight.
type Slots chan struct{}

// NewSlots returns the limit for one connection.
func NewSlots() Slots { return make(Slots, MaxInFlight) }

// New returns a client. The error says that the address cannot be used.
func New(options Options) (*Client, error) {
	base, err := url.Parse(options.BaseURL)
	if err != nil || base.Host == "" || base.Scheme != "http" && base.Scheme != "https" {
		return nil, errors.New("the address must begin with http:// or https:// and a host")
	}
	base.User, base.RawQuery, base.Fragment = nil, "", ""
	if options.Slots == nil {
		options.Slots = NewSlots()
	}
	return &Client{
		options: options, base: base.JoinPath(apiPath),
		http: &http.Client{Transport: options.Transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
	}, nil
}

// call is one request.
type call struct {
	method, path string
	query        url.Values
	header       http.Header
	body         any
}

// answer is what came back.
type answer struct {
	header http.Header
	body   []byte
}

// Get reads one object into out.
func (c *Client) Get(ctx context.Context, at string, out any) error {
	return c.get(ctx, call{method: http.MethodGet, path: at}, out)
}

func (c *Client) get(ctx context.Context, r call, out any) error {
	a, err := c.read(ctx, r)
	if err != nil {
		return err
	}
	return c.decode(ctx, r, a, out)
}

// Post creates an object and returns its id, from the address that Harbor gives it. What Harbor answers goes into out, which may be nil.
func (c *Client) Post(ctx context.Context, at string, body, out any) (id string, err error) {
	r := call{method: http.MethodPost, path: at, body: body}
	a, err := c.send(ctx, r)
	if err != nil {
		return "", err
	}
	if out != nil {
		err = c.decode(ctx, r, a, out)
	}
	if location := a.header.Get("Location"); location != "" && err == nil {
		if id = path.Base(strings.TrimSuffix(location, "/")); !isID(id) {
			return "", c.concealed(ctx, &Error{Method: r.method, Path: at, Class: Unavailable, Message: "the answer names no id", Arrived: true})
		}
	}
	return id, err
}

// isID reports whether a text is a number or a UUID, as Harbor's ids are.
func isID(text string) bool {
	return text != "" && len(text) <= 36 && strings.Trim(text, "0123456789abcdefABCDEF-") == ""
}

// Put changes an object.
func (c *Client) Put(ctx context.Context, at string, body any) error {
	_, err := c.send(ctx, call{method: http.MethodPut, path: at, body: body})
	return err
}

// Patch changes a part of an object; the answer goes into out, which may be nil.
func (c *Client) Patch(ctx context.Context, at string, body, out any) error {
	r := call{method: http.MethodPatch, path: at, body: body}
	a, err := c.send(ctx, r)
	if err != nil || out == nil {
		return err
	}
	return c.decode(ctx, r, a, out)
}

// Delete deletes an object. One that is gone is no error.
func (c *Client) Delete(ctx context.Context, at string) error {
	_, err := c.send(ctx, call{method: http.MethodDelete, path: at})
	if Is(err, NotFound) {
		return nil
	}
	return err
}

// LogsInAs reports whether the client uses an account.
func (c *Client) LogsInAs(username string) bool { return c.options.Username == username }

// Ping asks whether Harbor answers at all.
func (c *Client) Ping(ctx context.Context) error {
	pong, err := c.GetText(ctx, pingPath)
	if err == nil && strings.Trim(pong, "\"\n") != "Pong" {
		return c.notHarbor(ctx, pingPath)
	}
	return err
}

func (c *Client) send(ctx context.Context, r call) (answer, error) {
	a, err := c.guarded(ctx, r)
	logWrite(ctx, r, err)
	return a, c.concealed(ctx, c.explainForbidden(err))
}

func (c *Client) exchange(ctx context.Context, r call) (answer, error) {
	select {
	case c.options.Slots <- struct{}{}:
		defer func() { <-c.options.Slots }()
	case <-ctx.Done():
		return answer{}, unanswered(r, ctx.Err())
	}
	if session := c.options.Session; session != nil {
		return session.watch(ctx, r, c.options.Timeout, c.roundTrip)
	}
	return c.roundTrip(ctx, r)
}

func (c *Client) roundTrip(ctx context.Context, r call) (answer, error) {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	req, err := c.request(ctx, r)
	if err != nil {
		return answer{}, err
	}
	ended := c.observe(r)
	resp, err := c.http.Do(req)
	if err != nil {
		ended("error")
		return answer{}, unanswered(r, err)
	}
	defer func() { _ = resp.Body.Close() }()
	ended(strconv.Itoa(resp.StatusCode))
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		c.date.Store(date.Unix())
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	if err != nil {
		return answer{}, unanswered(r, err)
	}
	if len(body) > maxAnswer {
		return answer{}, &Error{Method: r.method, Path: r.path, Class: Unavailable, Message: errTooLarge.Error(), cause: errTooLarge}
	}
	if resp.StatusCode >= http.StatusMultipleChoices {
		return answer{}, refused(r, resp, body)
	}
	if r.method != http.MethodGet && len(bytes.TrimSpace(body)) > 0 && !json.Valid(body) {
		// Harbor answers a write with JSON or nothing. This is a page of a proxy, such as its login form.
		return answer{}, &Error{Method: r.method, Path: r.path, Class: Unavailable, Message: notFromHarbor, Advice: checkAddress, Arrived: true}
	}
	return answer{header: resp.Header, body: body}, nil
}

func (c *Client) request(ctx context.Context, r call) (*http.Request, error) {
	to := c.base.JoinPath(r.path)
	to.RawQuery = r.query.Encode()
	var body io.Reader
	if r.body != nil {
		text, err := json.Marshal(r.body)
		if err != nil {
			return nil, fmt.Errorf("encode the body of %s %s: %w", r.method, r.path, err)
		}
		body = bytes.NewReader(text)
	}
	req, err := http.NewRequestWithContext(ctx, r.method, to.String(), body)
	if err != nil {
		return nil, fmt.Errorf("make the request %s %s: %w", r.method, r.path, err)
	}
	maps.Copy(req.Header, r.header)
	if r.body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	req.Header.Set("User-Agent", "portcullis")
	if c.options.Username != "" {
		req.SetBasicAuth(c.options.Username, c.options.Password)
	}
	return req, nil
}

func (c *Client) observe(r call) (ended func(status string)) {
	if c.options.Observe == nil {
		return func(string) {}
	}
	return c.options.Observe(r.method, Endpoint(r.path))
}

// decode reads an answer. An empty one, which Harbor gives for some things that do not exist, leaves out as it is.
func (c *Client) decode(ctx context.Context, r call, a answer, out any) error {
	if len(bytes.TrimSpace(a.body)) == 0 {
		return nil
	}
	if err := json.Unmarshal(a.body, out); err != nil {
		return c.concealed(ctx, &Error{Method: r.method, Path: r.path, Class: Unavailable, Message: "the answer is no JSON of the expected form", Arrived: true})
	}
	return nil
}
