package templates

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"text/template"
	"time"
)

// Options are the settings of one render.
type Options struct {
	// Limit is how many bytes of output may be held at once.
	Limit int
	// Lookup answers the template function of that name.
	Lookup func(apiVersion, kind, namespace, name string) map[string]any
	// Comparable makes random values, the time and checksums constant, so that two outputs differ
	// only where a value is really used.
	Comparable bool
	// ClockOffset is added to the result of now.
	ClockOffset time.Duration
}

// Output is what the templates wrote and asked for. After a failure it covers those that ran.
type Output struct {
	// Files is the text of each template, by its path from the chart's name on.
	Files map[string]string
	// LookedUp names the templates that called lookup.
	LookedUp []string
	// APIs are those that the failing template looked for in .Capabilities.APIVersions, the most recent last.
	APIs []string
	// Volatile says that a template used randomness or the clock.
	Volatile bool
}

// ErrLimit says that the templates produce more than Options.Limit allows.
var ErrLimit = errors.New("output limit exceeded")

// Engine renders one chart any number of times, also concurrently. The zero value is ready.
type Engine struct {
	parsed           sync.Map // file to its trees, by template name
	toYAML, fromYAML memo
}

// Render executes the templates of a release. Errors have the wording of text/template, or that of Helm for
// parse errors, fail and required.
func (e *Engine) Render(ctx context.Context, release *Release, options Options) (out Output, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("rendering template failed: %v", cause)
		}
	}()
	scopes, err := release.scopes()
	if err != nil {
		return Output{}, err
	}

	r := e.newRun(ctx, release, options)
	files := release.files
	// Deeper charts come first, so that a parent's definition replaces theirs.
	slices.SortStableFunc(files, func(a, b file) int {
		return cmp.Or(strings.Count(b.name, "/")-strings.Count(a.name, "/"), strings.Compare(b.name, a.name))
	})
	for _, f := range files {
		if err := e.add(r, f); err != nil {
			return Output{}, err
		}
	}

	err = r.all(files, scopes)
	return r.out, err
}

func isPartial(name string) bool { return strings.HasPrefix(path.Base(name), "_") }

// run is the state of one render.
type run struct {
	release   *Release
	options   Options
	canceled  func() error
	functions template.FuncMap
	set       *template.Template
	out       Output
	// held is the size of the finished files and of all open buffers.
	held int
	// depth counts the open calls of each named template, and calls those of all.
	depth map[string]int
	calls int
	// lookedUp says that the current file called lookup.
	lookedUp bool
}

// rootName is what Helm calls the template set, and any string given to tpl.
const rootName = "gotpl"

func (e *Engine) newRun(ctx context.Context, release *Release, options Options) *run {
	r := &run{
		release:  release,
		options:  options,
		canceled: ctx.Err,
		depth:    map[string]int{},
		out:      Output{Files: map[string]string{}},
	}
	r.functions = r.allFunctions(e)
	r.set = template.New(rootName).Option("missingkey=zero").Funcs(r.functions)
	return r
}

// all executes the files. One that fails after a lookup may work in a cluster, so the failure of
// any other one is preferred.
func (r *run) all(files []file, scopes map[string]any) error {
	var uncertain error
	for _, f := range files {
		if isPartial(f.name) {
			continue
		}

		scope := scopes[f.basePath]
		r.release.enter(scope, f)
		r.lookedUp = false
		r.out.APIs = nil
		text, err := r.execute(r.set.Lookup(f.name), scope)
		if r.lookedUp {
			r.out.LookedUp = append(r.out.LookedUp, f.name)
		}

		switch {
		case err == nil:
			r.out.Files[f.name] = withoutNoValue(text)
			r.held += len(text)
		case !r.lookedUp || errors.Is(err, ErrLimit):
			return asHelmReports(err)
		case uncertain == nil:
			uncertain = asHelmReports(err)
		}
	}

	r.out.APIs = nil
	return uncertain
}

// maxDepth is how deep a named template may call itself, as in Helm.
const maxDepth = 1000

// maxFrames is how many of the outer calls an error names. Each copies the text of the next, so a
// whole chain takes quadratic memory.
const maxFrames = 32

func (r *run) execute(t *template.Template, data any) (string, error) {
	if r.depth[t.Name()] > maxDepth {
		return "", fmt.Errorf("rendering template has a nested reference name: %s", t.Name())
	}
	if err := r.reserve(0); err != nil {
		return "", err
	}

	out := buffer{run: r}
	r.depth[t.Name()]++
	r.calls++
	err := t.Execute(&out, data)
	r.calls--
	r.depth[t.Name()]--
	r.held -= out.text.Len()
	if inner, ok := errors.AsType[template.ExecError](errors.Unwrap(err)); ok && r.calls >= maxFrames {
		err = inner
	}

	return out.text.String(), err
}

func withoutNoValue(text string) string { return strings.ReplaceAll(text, "<no value>", "") }

// refusalError is the message of fail or required.
type refusalError string

func (e refusalError) Error() string { return string(e) }

func asHelmReports(err error) error {
	refusal, ok := errors.AsType[refusalError](err)
	if !ok {
		return err
	}
	position, _, _ := strings.Cut(strings.TrimPrefix(err.Error(), "template: "), ": ")
	return fmt.Errorf("execution error at (%s): %w", position, refusal)
}
