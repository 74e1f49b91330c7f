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

// Cache avoids checking and rendering a release twice. Releases share a result if they have the same chart, values,
// settings and cluster capabilities, even across clusters and revisions. A nil Cache caches nothing.
type Cache struct {
	// Memo keeps the results for later runs. It may be nil.
	Memo *memo.Cache
	// TimedOut is set when a render runs out of time. Another run may then report different findings.
	TimedOut atomic.Bool

	// entries holds the results of this run, by the digest of their inputs.
	entries memo.Map[memo.Digest, *cacheEntry]
}

// cacheEntry is the in-memory result of one check. It is locked during the check, so identical releases wait for it.
type cacheEntry struct {
	sync.Mutex
	// summary is a storedCheck encoded as JSON.
	summary []byte
	// rendered is a weak pointer, so that the objects are freed once no release uses them.
	rendered weak.Pointer[render.Result]
}

// check returns the cached result for key, or checks the release and caches the result.
func (c *Cache) check(
	ctx context.Context,
	release Release,
	req Request,
	vals Values,
	key memo.Digest,
) (Checked, error) {
	renderer, canProbe := req.Tools.Renderer.(probingRenderer)
	if c == nil || !canProbe || key == (memo.Digest{}) {
		return release.checkPostRendered(ctx, req, vals)
	}

	watcher := &timeoutWatcher{probingRenderer: renderer, cache: c}
	req.Tools.Renderer = watcher

	entry := c.entries.Get(key, func() *cacheEntry { return &cacheEntry{} })
	entry.Lock()
	defer entry.Unlock()

	stored, rendered, found := entry.load()
	if !found {
		stored, rendered, found = c.loadPersisted(key, entry)
	}
	if found {
		return stored.restore(release, req, vals, rendered), nil
	}

	checked, err := release.checkPostRendered(ctx, req, vals)
	if err != nil {
		return checked, err
	}

	wasInterrupted := ctx.Err() != nil || watcher.timedOut.Load()
	if !wasInterrupted && !slices.ContainsFunc(checked.Faults, isTransientFault) {
		c.store(key, entry, checked, req.Chart)
	}

	return checked, nil
}

// load returns the result from this run, unless its objects have been garbage collected.
func (e *cacheEntry) load() (stored storedCheck, rendered *render.Result, found bool) {
	if err := jsonnumbers.Unmarshal(e.summary, &stored); err != nil {
		return storedCheck{}, nil, false // A new entry has no summary.
	}

	rendered = e.rendered.Value()
	wasCollected := stored.Rendered != nil && rendered == nil
	return stored, rendered, !wasCollected
}

// loadPersisted reads a result from Memo and copies it to entry. An unreadable record counts as a cache miss.
func (c *Cache) loadPersisted(
	key memo.Digest, entry *cacheEntry,
) (stored storedCheck, rendered *render.Result, found bool) {
	data, _ := c.Memo.Get(key)
	decoded, _ := memo.Decode(string(data))
	record, _ := decoded.([]any)
	if len(record) == 0 {
		return storedCheck{}, nil, false
	}

	summary, _ := record[0].(string)
	if err := jsonnumbers.Unmarshal([]byte(summary), &stored); err != nil {
		return storedCheck{}, nil, false
	}

	rendered = stored.Rendered.restore(record[1:])
	entry.summary = []byte(summary)
	entry.rendered = weak.Make(rendered)
	return stored, rendered, true
}

// store saves a result for this run and, if possible, for later runs.
// The persisted record is a list of the summary followed by the rendered objects.
func (c *Cache) store(key memo.Digest, entry *cacheEntry, checked Checked, helmChart *chart.Chart) {
	summary, err := json.Marshal(newStoredCheck(checked))
	if err != nil {
		return // The next identical release is simply checked again.
	}

	entry.summary = summary
	entry.rendered = weak.Make(checked.Rendered)

	if c.Memo.Persistent() && !refersToRemoteSchema(helmChart) {
		record := append([]any{summary}, objectContents(checked.Rendered)...)
		c.Memo.Put(key, memo.Encode(record))
	}
}

// isTransientFault reports whether a finding may disappear when the same inputs are checked again.
func isTransientFault(fault finding.Fault) bool {
	return fault.Code == finding.RenderSkipped || fault.Code == finding.SchemaUnreadable
}

// remoteReference matches a JSON Schema reference to a URL, such as "$ref": "https://example.com/schema.json".
var remoteReference = regexp.MustCompile(`"\$ref"\s*:\s*"https?:`)

// refersToRemoteSchema reports whether a values schema refers to a URL, whose content can change between runs.
func refersToRemoteSchema(helmChart *chart.Chart) bool {
	for _, file := range helmChart.AllFiles() {
		if path.Base(file.Name) == "values.schema.json" && remoteReference.Match(file.Data) {
			return true
		}
	}
	return false
}

// omitted keeps a field of an embedded struct out of JSON by shadowing it.
// Listing the exceptions this way means that new fields of the embedded struct are encoded by default.
type omitted struct{}

// cacheKey returns a digest of all inputs to the check of a release, or the zero digest if they cannot be encoded.
func (r Release) cacheKey(req Request, vals Values) memo.Digest {
	type encodedSource struct {
		Source
		Files, Label omitted
	}
	type encodedRelease struct {
		Release
		Chart encodedSource
	}
	type encodedRequest struct {
		Request
		Tools, Chart omitted
	}

	inputs, err := json.Marshal([]any{
		encodedRelease{Release: r, Chart: encodedSource{Source: r.Chart}},
		r.overrides,
		encodedRequest{Request: req},
		req.Chart.Ref,
		req.Chart.Digest,
		vals.Effective.Fingerprint(),
		vals.Missing,
		vals.Concealed,
		vals.AnyKey,
		vals.hasUnparsedFile,
		vals.Faults,
		vals.Unknown,
	})
	if err != nil {
		return memo.Digest{}
	}

	return memo.Sum("release", inputs)
}

// probingRenderer can both render a chart and probe its templates.
type probingRenderer interface {
	chartcheck.Renderer
	chartcheck.Prober
}

// timeoutWatcher wraps a renderer and records whether any render ran out of time.
// This includes the extra renders that only look for the cause of a finding.
type timeoutWatcher struct {
	probingRenderer
	cache    *Cache
	timedOut atomic.Bool
}

// Render implements chartcheck.Renderer.
func (w *timeoutWatcher) Render(ctx context.Context, req render.Request) (render.Result, error) {
	result, err := w.probingRenderer.Render(ctx, req)
	w.recordTimeout(ctx, err)
	return result, err
}

// Probe implements chartcheck.Prober.
func (w *timeoutWatcher) Probe(ctx context.Context, req render.Request) (string, error) {
	output, err := w.probingRenderer.Probe(ctx, req)
	w.recordTimeout(ctx, err)
	return output, err
}

func (w *timeoutWatcher) recordTimeout(ctx context.Context, err error) {
	renderErr, ok := errors.AsType[*render.Error](err)
	wasCanceled := ok && renderErr.Kind == render.Canceled
	if wasCanceled || ctx.Err() != nil {
		w.timedOut.Store(true)
		w.cache.TimedOut.Store(true)
	}
}
