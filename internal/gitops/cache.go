package gitops

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Store keeps bytes by key for later runs of the same build. It may lose them. Keys can hold secrets.
type Store interface {
	Get(key []byte) ([]byte, bool)
	Put(key, value []byte)
}

// Cache reuses the check of a release that has the same chart, values, settings and cluster capabilities. Nil caches nothing.
type Cache struct {
	// Store may be nil; results then last for this run only.
	Store Store
	// TimedOut says that a render ran out of time, so that another run may find something else.
	TimedOut atomic.Bool
	// running has a mutex for the digest of each key, so that identical releases of several clusters render once.
	running sync.Map
	// private has the checks that hold Secret values, by the digest of their key. They last for this run only.
	private     sync.Map
	privateSize atomic.Int64
}

// maxPrivate bounds Cache.private, in bytes.
const maxPrivate = 64 << 20

// omitted hides the field of the same name in an embedded struct from JSON. Fields that such a struct gains are included by default.
type omitted struct{}

// cacheKey returns everything that the check of a release depends on.
func (r Release) cacheKey(req Request, known Values) ([]byte, error) {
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
		Tools, Chart, Secrets omitted
	}
	key, err := json.Marshal([]any{
		release{r, source{Source: r.Chart}}, r.overrides, request{Request: req},
		req.Chart.Ref, req.Chart.Digest, known.Effective.Fingerprint(), known.Missing, known.Faults,
	})
	if err != nil {
		return nil, fmt.Errorf("encode the cache key: %w", err)
	}
	return key, nil
}

func (c *Cache) check(ctx context.Context, r Release, req Request, known Values) (Checked, error) {
	renderer, ok := req.Tools.Renderer.(probingRenderer)
	if c == nil || !ok {
		return r.checkPostRendered(ctx, req)
	}
	watch := &watched{probingRenderer: renderer, cache: c}
	req.Tools.Renderer = watch
	key, err := r.cacheKey(req, known)
	if err != nil {
		return r.checkPostRendered(ctx, req)
	}
	lock, _ := c.running.LoadOrStore(sha256.Sum256(key), &sync.Mutex{})
	lock.(*sync.Mutex).Lock()
	defer lock.(*sync.Mutex).Unlock()
	var stored storedCheck
	if data, found := c.get(key); found && jsonnumbers.Unmarshal(data, &stored) == nil {
		return stored.restore(r, req, known), nil
	}
	out, err := r.checkPostRendered(ctx, req)
	transient := func(f finding.Fault) bool {
		return f.Code == finding.RenderSkipped || f.Code == finding.SchemaUnreadable
	}
	if err == nil && ctx.Err() == nil && !watch.timedOut.Load() && !slices.ContainsFunc(out.Faults, transient) {
		if data, err := json.Marshal(storedOf(out)); err == nil {
			c.put(key, data, out.holdsSecrets(req.Secrets) || refersToRemoteSchema(req.Chart))
		}
	}
	return out, err
}

func (c *Cache) get(key []byte) ([]byte, bool) {
	if data, ok := c.private.Load(sha256.Sum256(key)); ok {
		return data.([]byte), true
	}
	if c.Store == nil {
		return nil, false
	}
	return c.Store.Get(key)
}

func (c *Cache) put(key, data []byte, private bool) {
	if !private && c.Store != nil {
		c.Store.Put(key, data)
	} else if c.privateSize.Add(int64(len(data))) <= maxPrivate {
		c.private.Store(sha256.Sum256(key), data)
	}
}

// holdsSecrets reports whether a release reads values from a Secret, has a value that outputs mask, or renders a Secret with data.
func (c Checked) holdsSecrets(secrets values.Redactor) bool {
	masked := func(leaf values.Leaf) bool {
		if values.AnyString(leaf.Value, func(text string) bool { return secrets.Clean(text) != text }) {
			return true
		}
		return leaf.Origin.Sensitive || strings.Contains(fmt.Sprint(values.Concealed(leaf.Path, leaf.Value)), "[masked]")
	}
	return slices.ContainsFunc(c.Effective.Leaves(), masked) ||
		c.Rendered != nil && slices.ContainsFunc(c.Rendered.WithHooks(), func(u *unstructured.Unstructured) bool {
			return u.GetKind() == "Secret" && len(fields(u.Object).sub("data"))+len(fields(u.Object).sub("stringData")) > 0
		})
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
	if failed, ok := errors.AsType[*render.Error](err); ok && failed.Kind == render.Canceled || ctx.Err() != nil {
		w.timedOut.Store(true)
		w.cache.TimedOut.Store(true)
	}
	return err
}

// storedCheck is a Checked without what the next run has anyway.
type storedCheck struct {
	Faults []finding.Fault
	Input  struct {
		chartcheck.Release
		Chart, Effective omitted
	}
	Rendered *storedRender
}

type storedRender struct {
	render.Result
	Objects, Definitions []map[string]any
	Templates            []storedTemplate
}

type storedTemplate struct {
	Object object.Ref
	Name   string
}

func storedOf(checked Checked) storedCheck {
	out := storedCheck{Faults: checked.Faults}
	out.Input.Release = checked.Input
	if checked.Rendered == nil {
		return out
	}
	s := &storedRender{Result: *checked.Rendered}
	for _, u := range s.Result.Objects {
		s.Objects = append(s.Objects, u.Object)
	}
	for _, u := range s.Result.Definitions {
		s.Definitions = append(s.Definitions, u.Object)
	}
	for ref, name := range s.Result.Templates {
		s.Templates = append(s.Templates, storedTemplate{ref, name})
	}
	out.Rendered = s
	return out
}

func (s storedCheck) restore(r Release, req Request, known Values) Checked {
	out := Checked{Values: known, Input: s.Input.Release, Tools: req.Tools}
	out.Faults, out.Input.Chart, out.Input.Effective = s.Faults, req.Chart, known.Effective
	if len(r.PostRender.Steps) > 0 {
		out.Tools.Renderer = &postRenderer{Renderer: req.Tools.Renderer, steps: r.PostRender}
	}
	if s.Rendered == nil {
		return out
	}
	out.Rendered = new(s.Rendered.Result)
	out.Rendered.Templates = make(map[object.Ref]string, len(s.Rendered.Templates))
	for _, content := range s.Rendered.Objects {
		out.Rendered.Objects = append(out.Rendered.Objects, &unstructured.Unstructured{Object: content})
	}
	for _, content := range s.Rendered.Definitions {
		out.Rendered.Definitions = append(out.Rendered.Definitions, &unstructured.Unstructured{Object: content})
	}
	for _, t := range s.Rendered.Templates {
		out.Rendered.Templates[t.Object] = t.Name
	}
	return out
}
