package gitops

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"weak"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Cache reuses the check of a release that has the same chart, values, settings and cluster
// capabilities. Nil caches nothing.
type Cache struct {
	// Memo keeps the results for later runs. It may be nil.
	Memo *memo.Cache
	// TimedOut says that a render ran out of time, so that another run may find something else.
	TimedOut atomic.Bool
	slots    memo.Map[memo.Digest, *slot]
}

// slot lets identical releases of several clusters and revisions share one check, for as long as
// any of them holds its objects.
type slot struct {
	sync.Mutex
	// summary is a storedCheck as JSON.
	summary  []byte
	rendered weak.Pointer[render.Result]
}

// omitted hides the field of the same name in an embedded struct from JSON. Fields that such a
// struct gains are included by default.
type omitted struct{}

// inputs identifies everything that the check of a release depends on. It is zero if they cannot be encoded.
func (r Release) inputs(req Request, known Values) memo.Digest {
	type source struct {
		Source
		Files, Label omitted
	}
	type release struct {
		Release
		Chart source
	}
	type request struct {
		Request
		Tools, Chart omitted
	}
	key, err := json.Marshal([]any{
		release{r, source{Source: r.Chart}},
		r.overrides,
		request{Request: req},
		req.Chart.Ref,
		req.Chart.Digest,
		known.Effective.Fingerprint(),
		known.Missing,
		known.Concealed,
		known.AnyKey,
		known.Faults,
		known.Unknown,
	})
	if err != nil {
		return memo.Digest{}
	}

	return memo.Sum("release", key)
}

func (c *Cache) check(ctx context.Context, r Release, req Request, known Values, key memo.Digest) (Checked, error) {
	renderer, ok := req.Tools.Renderer.(probingRenderer)
	if c == nil || !ok || key == (memo.Digest{}) {
		return r.checkPostRendered(ctx, req, known)
	}

	watch := &watched{probingRenderer: renderer, cache: c}
	req.Tools.Renderer = watch
	own := c.slots.Get(key, func() *slot { return &slot{} })
	own.Lock()
	defer own.Unlock()
	if stored, rendered, found := c.find(key, own); found {
		return stored.restore(r, req, known, rendered), nil
	}

	out, err := r.checkPostRendered(ctx, req, known)
	transient := func(f finding.Fault) bool {
		return f.Code == finding.RenderSkipped || f.Code == finding.SchemaUnreadable
	}
	if err != nil || ctx.Err() != nil || watch.timedOut.Load() || slices.ContainsFunc(out.Faults, transient) {
		return out, err
	}
	if summary, err := json.Marshal(storedOf(out)); err == nil {
		own.summary, own.rendered = summary, weak.Make(out.Rendered)
		if c.Memo.Persistent() && !refersToRemoteSchema(req.Chart) {
			c.Memo.Put(key, memo.Encode(append([]any{summary}, contentsOf(out.Rendered)...)))
		}
	}

	return out, nil
}

// find returns a check from this run or from an earlier one.
func (c *Cache) find(key memo.Digest, own *slot) (stored storedCheck, rendered *render.Result, found bool) {
	if jsonnumbers.Unmarshal(own.summary, &stored) == nil {
		rendered = own.rendered.Value()
		if rendered != nil || stored.Rendered == nil {
			return stored, rendered, true
		}
	}

	data, _ := c.Memo.Get(key)
	tree, _ := memo.Decode(string(data)) // What cannot be read is a miss.
	parts, _ := tree.([]any)
	if len(parts) == 0 {
		return stored, nil, false
	}

	summary, _ := parts[0].(string)
	stored = (storedCheck{})
	if jsonnumbers.Unmarshal([]byte(summary), &stored) != nil {
		return stored, nil, false
	}

	rendered = stored.Rendered.with(parts[1:])
	own.summary, own.rendered = []byte(summary), weak.Make(rendered)
	return stored, rendered, true
}

var remoteReference = regexp.MustCompile(`"\$ref"\s*:\s*"https?:`)

// refersToRemoteSchema reports whether a check depends on a document that can change while the chart stays the same.
func refersToRemoteSchema(c *chart.Chart) bool {
	for _, file := range c.AllFiles() {
		if path.Base(file.Name) == "values.schema.json" && remoteReference.Match(file.Data) {
			return true
		}
	}
	return false
}

type probingRenderer interface {
	chartcheck.Renderer
	chartcheck.Prober
}

// watched notices renders that ran out of time, including those that only look for the cause of a finding.
type watched struct {
	probingRenderer
	cache    *Cache
	timedOut atomic.Bool
}

func (w *watched) Render(ctx context.Context, req render.Request) (render.Result, error) {
	out, err := w.probingRenderer.Render(ctx, req)
	return out, w.note(ctx, err)
}

func (w *watched) Probe(ctx context.Context, req render.Request) (string, error) {
	out, err := w.probingRenderer.Probe(ctx, req)
	return out, w.note(ctx, err)
}

func (w *watched) note(ctx context.Context, err error) error {
	if failed, ok := errors.AsType[*render.Error](err); (ok && failed.Kind == render.Canceled) || ctx.Err() != nil {
		w.timedOut.Store(true)
		w.cache.TimedOut.Store(true)
	}
	return err
}
