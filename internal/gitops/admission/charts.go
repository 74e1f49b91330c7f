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

	mu   sync.Mutex
	held map[wanted]held
}

// wanted is a chart as a release asks for it. The version may be a range.
type wanted = chart.Query

type held struct {
	chart *chart.Chart
	size  int
	err   error
	until time.Time
}

// NewCharts returns the charts of the releases that a cache knows.
func NewCharts(resources client.Reader, options Options) *Charts {
	return &Charts{options: options, resources: resources, held: map[wanted]held{}}
}

// Chart returns a chart that is in memory. The error is a *gitops.UnreadError for any other.
func (c *Charts) Chart(_ context.Context, w chart.Query) (*chart.Chart, error) {
	if !c.lists(hostOf(w.Repository)) {
		return nil, &gitops.UnreadError{Reason: "the host of its repository is not listed in --release-chart-hosts"}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch found := c.held[w]; {
	case found.chart != nil:
		return found.chart, nil
	case found.err != nil:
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
	asked, now, changed := c.asked(ctx), c.options.Now(), false
	puller := once.New(once.Options{Transport: listed{c}, Limits: limits(), AllowHTTP: true})
	for _, w := range asked {
		c.mu.Lock()
		found := c.held[w]
		c.mu.Unlock()
		if now.Before(found.until) || ctx.Err() != nil {
			continue
		}
		found = held{until: now.Add(chartLife)}
		if found.chart, found.err = download(ctx, puller, w); found.err != nil {
			logf.FromContext(ctx).WithName("charts").Info("the chart of a release cannot be downloaded",
				"host", hostOf(w.Repository), "chart", w.Name, "version", w.Version, "cause", found.err.Error())
		}
		changed = true
		c.put(w, found)
	}
	if c.keep(asked) || changed {
		c.changed()
	}
}

// put stores a chart, or that there is no room for it.
func (c *Charts) put(w wanted, next held) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.held, w) // It takes the place of what was there.
	size := 0
	for _, h := range c.held {
		size += h.size
	}
	if next.chart != nil {
		for _, f := range next.chart.Files() {
			next.size += len(f.Data)
		}
	}
	if size+next.size > maxBytes {
		next = held{err: errFull, until: next.until}
	}
	c.held[w] = next
}

// errFull says that the charts of other releases need all the memory there is for them.
var errFull = errors.New("the charts of all releases are too large")

// download gets a chart. What a stranger packed must not end the process.
func download(ctx context.Context, puller *once.Puller, w wanted) (found *chart.Chart, err error) {
	defer func() {
		if broken := recover(); broken != nil {
			found, err = nil, errBroken
		}
	}()
	found, err = puller.Find(ctx, w)
	if err != nil {
		return nil, fmt.Errorf("download a chart: %w", err)
	}
	return found, nil
}

// errBroken says that a chart broke what reads it.
var errBroken = errors.New("the chart cannot be read")

// keep drops the charts that no release asks for, and reports whether there were any.
func (c *Charts) keep(asked []wanted) (dropped bool) {
	wants := map[wanted]bool{}
	for _, w := range asked {
		wants[w] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	before := len(c.held)
	maps.DeleteFunc(c.held, func(w wanted, _ held) bool { return !wants[w] })
	return len(c.held) < before
}

// changed tells the digests of all charts.
func (c *Charts) changed() {
	digests := map[string]bool{}
	c.mu.Lock()
	for _, h := range c.held {
		if h.chart != nil {
			digests[h.chart.Digest] = true
		}
	}
	c.mu.Unlock()
	if c.options.Changed != nil {
		c.options.Changed(digests)
	}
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
