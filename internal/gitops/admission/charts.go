package admission

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/chart/pull/once"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

const (
	// followInterval is how often the releases of the cluster are looked at for their charts.
	followInterval = 30 * time.Second
	// chartLife is how long a range of versions stands for the chart that was found, and a failure for itself.
	chartLife = 30 * time.Minute
	// passTime is how long one look at all releases may take.
	passTime = 5 * time.Minute
	// maxCharts is how many charts are kept in memory, and maxBytes how large all of them may be.
	maxCharts = 100
	maxBytes  = 64 << 20
)

// limits are those of a chart that anyone may have packed.
func limits() chart.Limits {
	small := chart.DefaultLimits()
	small.Unpacked = min(small.Unpacked, 32<<20)
	return small
}

// Options are the settings of Charts.
type Options struct {
	// Hosts are those that charts are downloaded from, each with its port unless that is the usual one. An archive may lie on another host than its index,
	// which has to be listed as well.
	Hosts []string
	// Transport sends the requests.
	Transport http.RoundTripper
	// Changed is called with the digests of the charts when there are others than before.
	Changed func(digests map[string]bool)
	// Now is the clock.
	Now func() time.Time
}

// Charts are the charts of the releases in a cluster. They are downloaded in the background.
type Charts struct {
	options   Options
	resources client.Reader
	cache     *pull.Cache

	mu    sync.Mutex
	tried map[string]attempt // by keyOf
}

// wanted is a chart as a release asks for it. The version may be a range.
type wanted = chart.Query

func keyOf(w wanted) string { return fmt.Sprintf("%#v", w) }

// attempt is the last download of a chart, and until when it stands.
type attempt struct {
	failed bool
	until  time.Time
}

// NewCharts returns the charts of the releases that a cache knows.
func NewCharts(resources client.Reader, options Options) *Charts {
	// A chart that one namespace names must not evict that of another.
	cache := &pull.Cache{MaxCharts: maxCharts, MaxBytes: maxBytes, KeepOld: true, Now: options.Now}
	return &Charts{options: options, resources: resources, cache: cache, tried: map[string]attempt{}}
}

// Chart returns a chart that is in memory. The error is a *gitops.UnreadError for any other.
func (c *Charts) Chart(_ context.Context, w chart.Query) (*chart.Chart, error) {
	if !c.lists(hostOf(w.Repository)) {
		return nil, &gitops.UnreadError{Reason: "the host of its repository is not listed in --release-chart-hosts"}
	}
	if found, err := c.cache.Get(keyOf(w)); err == nil {
		return found, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.tried[keyOf(w)].failed {
		return nil, &gitops.UnreadError{Reason: fmt.Sprintf("chart %s cannot be downloaded; the operator log says why", w.Name)}
	}
	return nil, &gitops.UnreadError{Reason: fmt.Sprintf("chart %s is not downloaded yet", w.Name)}
}

// Start follows the releases until ctx ends.
func (c *Charts) Start(ctx context.Context) error {
	wait.NonSlidingUntilWithContext(ctx, c.follow, followInterval)
	return nil
}

// NeedLeaderElection says that every replica has charts: all of them serve webhooks.
func (*Charts) NeedLeaderElection() bool { return false }

// follow downloads the charts that releases ask for, and drops the others.
func (c *Charts) follow(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, passTime)
	defer cancel()
	asked, now := c.asked(ctx), c.options.Now()
	changed := c.keep(asked)
	puller := once.New(once.Options{Transport: listed{c}, Limits: limits(), AllowHTTP: true, Now: c.options.Now})
	for _, w := range asked {
		if now.Before(c.tried[keyOf(w)].until) || ctx.Err() != nil { // Only this goroutine writes to the map.
			continue
		}
		err := c.download(ctx, puller, w)
		if err != nil {
			c.cache.Prune(func(key string, _ time.Time) bool { return key == keyOf(w) })
			logf.FromContext(ctx).WithName("charts").Info("the chart of a release cannot be downloaded",
				"host", hostOf(w.Repository), "chart", w.Name, "version", w.Version, "cause", err.Error())
		}
		c.mu.Lock()
		c.tried[keyOf(w)], changed = attempt{failed: err != nil, until: now.Add(chartLife)}, true
		c.mu.Unlock()
	}
	if changed && c.options.Changed != nil {
		digests := map[string]bool{}
		for _, held := range c.cache.Charts() {
			digests[held.Digest] = true
		}
		c.options.Changed(digests)
	}
}

// download puts a chart into the cache. What a stranger packed must not end the process.
func (c *Charts) download(ctx context.Context, puller *once.Puller, w wanted) (err error) {
	defer func() {
		if broken := recover(); broken != nil {
			err = errBroken
		}
	}()
	found, err := puller.Find(ctx, w)
	if err != nil {
		return fmt.Errorf("download a chart: %w", err)
	}
	return c.add(w, found)
}

// add counts a chart by its unpacked size, which is what its schemas and defaults cost.
func (c *Charts) add(w wanted, found *chart.Chart) error {
	var size int64
	for _, f := range found.Files() {
		size += int64(len(f.Data))
	}
	return c.cache.Add(keyOf(w), found, size)
}

// errBroken says that a chart broke what reads it.
var errBroken = errors.New("the chart cannot be read")

// keep drops the charts that no release asks for, and reports whether there were any.
func (c *Charts) keep(asked []wanted) (dropped bool) {
	wants := map[string]bool{}
	for _, w := range asked {
		wants[keyOf(w)] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.tried, func(key string, _ attempt) bool { return !wants[key] })
	return c.cache.Prune(func(key string, _ time.Time) bool { return !wants[key] })
}

// asked returns the charts that releases ask for: one of each namespace, then a second one, so that none takes the place of all others.
func (c *Charts) asked(ctx context.Context) []wanted {
	byNamespace, known := map[string][]wanted{}, map[string]map[wanted]bool{}
	for _, gvk := range []schema.GroupVersionKind{gitops.Kinds()[0], gitops.Kinds()[len(gitops.Kinds())-1]} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk)
		if err := c.resources.List(ctx, list); err != nil {
			continue // The cluster does not have the kind.
		}
		for i := range list.Items {
			releases, _ := gitops.Releases(&list.Items[i], sources{ctx, c.resources})
			for _, release := range releases {
				from, namespace := release.Chart, list.Items[i].GetNamespace()
				w := from.Query()
				if from.Repository == "" || !c.lists(hostOf(from.Repository)) || known[namespace][w] {
					continue
				}
				if known[namespace] == nil {
					known[namespace] = map[wanted]bool{}
				}
				known[namespace][w] = true
				byNamespace[namespace] = append(byNamespace[namespace], w)
			}
		}
	}
	return inTurns(byNamespace)
}

func inTurns(byNamespace map[string][]wanted) []wanted {
	var out []wanted
	for turn := 0; len(byNamespace) > 0; turn++ {
		for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
			if turn >= len(byNamespace[namespace]) {
				delete(byNamespace, namespace)
				continue
			}
			if w := byNamespace[namespace][turn]; !slices.Contains(out, w) {
				out = append(out, w)
			}
			if len(out) == maxCharts {
				return out
			}
		}
	}
	return out
}

func hostOf(repository string) string {
	address, err := url.Parse(repository)
	if err != nil {
		return ""
	}
	return address.Host
}

// lists reports whether charts are downloaded from a host.
func (c *Charts) lists(host string) bool {
	return host != "" && slices.ContainsFunc(c.options.Hosts, func(listed string) bool { return strings.EqualFold(listed, host) })
}

// listed sends requests to the hosts that are listed, and to no other but the blob storage of a listed registry.
type listed struct{ charts *Charts }

// errNotListed says that a host is not listed.
var errNotListed = errors.New("the host is not listed in --release-chart-hosts")

// RoundTrip sends a request.
func (l listed) RoundTrip(request *http.Request) (*http.Response, error) {
	if !l.charts.lists(request.URL.Host) && !l.toBlobStorage(request) {
		return nil, fmt.Errorf("%s: %w", request.URL.Host, errNotListed)
	}
	return l.charts.options.Transport.RoundTrip(request) //nolint:wrapcheck // a round tripper hands on the error of the one below it
}

// toBlobStorage reports whether a listed registry redirected the download of a blob here, as ghcr.io and Docker Hub do. The registry
// chooses that address, not the author of a release, and the content is checked against its digest.
func (l listed) toBlobStorage(request *http.Request) bool {
	if request.Response == nil || request.Response.Request == nil {
		return false
	}
	from := request.Response.Request.URL
	isBlob := regexp.MustCompile(`^/v2/([a-z0-9][\w.-]*/)+blobs/sha256:[0-9a-f]{64}$`).MatchString(from.RequestURI())
	return isBlob && l.charts.lists(from.Host) && (request.URL.Scheme == "https" || from.Scheme == "http")
}
