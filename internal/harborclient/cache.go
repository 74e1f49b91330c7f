package harborclient

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/sync/singleflight"

	"github.com/portcullis-operator/portcullis/internal/parallel"
)

const (
	// maxCacheBytes limits the cached answers. Only the artifacts of large projects reach it.
	maxCacheBytes = 64 << 20
	// prefetchWorkers exceeds MaxInFlight, because several workers often wait for the same answer.
	prefetchWorkers = 4 * MaxInFlight
)

// cache holds Harbor's answers by request. It never holds a failure that may pass.
type cache struct {
	// inFlight lets concurrent readers share one request.
	inFlight singleflight.Group

	// mu guards the fields below.
	mu      sync.Mutex
	results map[string]readResult
	bytes   int
	// stopPrefetch cancels the latest Prefetch.
	stopPrefetch context.CancelFunc
}

// readResult is the outcome of a request.
type readResult struct {
	response answer
	err      error
}

// isFromProxy reports whether something in front of Harbor has answered, such as a login form or a firewall.
func (r readResult) isFromProxy() bool {
	if harborErr, ok := errors.AsType[*Error](r.err); ok {
		return !harborErr.spoken
	}
	return bytes.HasPrefix(bytes.TrimSpace(r.response.body), []byte("<"))
}

// WithCache returns a client that sends each read only once. It is for a command that writes nothing.
func (c *Client) WithCache() *Client {
	empty := &cache{results: map[string]readResult{}, stopPrefetch: func() {}}
	return &Client{options: c.options, base: c.base, http: c.http, cache: empty}
}

// HasCache reports whether the client comes from WithCache. A list that several callers share is then cheaper than
// a search for each of them.
func (c *Client) HasCache() bool { return c.cache != nil }

// Prefetch fills the cache of a client from WithCache, by calling read concurrently for each index below count.
// It stops when the cache is full or a call fails. It reports no error, because the caller repeats each read.
func (c *Client) Prefetch(ctx context.Context, count int, read func(ctx context.Context, i int) error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	c.cache.preparePrefetch(stop)
	_ = parallel.Limited(ctx, prefetchWorkers, count, read)
}

// read sends a request that changes nothing, unless the client has a cache with its answer.
func (c *Client) read(ctx context.Context, request call) (answer, error) {
	if c.cache == nil {
		return c.readWithRetry(ctx, request)
	}

	key := fmt.Sprint(request.method, " ", request.path, "?", request.query.Encode(), " ", request.header)
	shared, _, _ := c.cache.inFlight.Do(key, func() (any, error) {
		result, found := c.cache.load(key)
		if !found {
			result.response, result.err = c.readWithRetry(ctx, request)
			c.cache.store(key, result)
		}
		return result, nil
	})
	result, _ := shared.(readResult)

	// Callers add their own advice to an error, so each gets a copy.
	if harborErr, ok := errors.AsType[*Error](result.err); ok {
		return answer{}, new(*harborErr)
	}
	return result.response, result.err
}

func (c *cache) load(key string) (result readResult, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	result, found = c.results[key]
	return result, found
}

func (c *cache) store(key string, result readResult) {
	// Harbor also answers 401 while another client's wrong password locks the account.
	if isTemporary(result.err) || Is(result.err, Unauthorized) || result.isFromProxy() {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.bytes >= maxCacheBytes {
		c.stopPrefetch()
		return
	}

	c.results[key] = result
	c.bytes += len(key) + len(result.response.body)
}

// preparePrefetch makes room for the answers of a Prefetch, and notes how to stop it.
func (c *cache) preparePrefetch(stop context.CancelFunc) {
	c.mu.Lock()
	c.stopPrefetch = stop
	needsRoom := c.bytes > maxCacheBytes/2
	c.mu.Unlock()

	if needsRoom {
		c.clear()
	}
}

func (c *cache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()

	clear(c.results)
	c.bytes = 0
}
