// Package engines builds the parts of the GitLab reconcilers for a suite, and can record their behaviour.
package engines

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// Releases is an API server, and what every reconciler of a release shares there.
type Releases struct {
	*world.Server
	// Renders counts the charts rendered so far.
	Renders atomic.Int64

	catalogue *chart.Catalogue
	reviewer  *admit.Reviewer
	prepared  memo.Results[string, *render.Prepared]
}

// New prepares the reconcilers of charts on a server that has the definitions Own and Routing.
func New(tb testing.TB, s *world.Server, catalogue *chart.Catalogue) *Releases {
	tb.Helper()
	r := &Releases{Server: s, catalogue: catalogue}
	r.reviewer = build.Reviewer(tb, nil, r.Render)
	return r
}

// Render renders in this process, and counts. It prepares each chart once, as a render process does.
func (r *Releases) Render(ctx context.Context, req render.Request) (render.Result, error) {
	r.Renders.Add(1)
	prepared, err := r.prepared.Get(req.Chart.Digest, func() (*render.Prepared, error) { return render.Prepare(req.Chart) })
	if err != nil {
		return render.Result{}, err
	}
	return prepared.Render(ctx, req)
}

// Reviewer makes the check, on facts read through the given client.
func (r *Releases) Reviewer(c client.Client) *admit.Reviewer {
	reviewer := *r.reviewer
	reviewer.Facts = facts.WithSecrets{Cluster: Facts(r.Server, c, r.catalogue, time.Hour), Secrets: c}
	return &reviewer
}

// Engine performs plans through the given client, with a memory of its own: that of a manager that has just started.
func (r *Releases) Engine(c client.Client, manager string, recorder events.EventRecorder) *release.Engine {
	return &release.Engine{
		Client: recordWrites(c), Manager: manager, Renderer: r, Memory: release.NewMemory(), Metadata: filledCache{c}, Events: RecordEvents(recorder),
	}
}

// filledCache reads from the API server in place of a cache that is filled. Such a cache answers at once, so the caller's time limit
// never ends a read. On a busy machine it would end a request, and the reconciler would apply everything again.
type filledCache struct{ client.Reader }

func (c filledCache) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	return c.Reader.Get(context.WithoutCancel(ctx), key, o, options...)
}

func (c filledCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return c.Reader.List(context.WithoutCancel(ctx), list, options...)
}

// Facts are what webhooks know of the cluster, read through the given reader. What the server serves is read again after so long.
func Facts(s *world.Server, reader client.Reader, catalogue *chart.Catalogue, ttl time.Duration) *facts.Cluster {
	d := discovery.NewDiscoveryClientForConfigOrDie(s.Config)
	return &facts.Cluster{Objects: facts.ObjectsOf(reader, reader), Charts: catalogue, Served: &facts.Snapshot{
		TTL: ttl, Now: time.Now,
		Read: func(ctx context.Context) (plan.Capabilities, error) {
			return facts.ReadCapabilities(ctx, d)
		},
	}}
}
