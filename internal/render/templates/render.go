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

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// Options are the settings of one render.
type Options struct {
	// Limit is how many bytes of output may be held at once.
	Limit int
	// Lookup answers the template function of that name.
	Lookup func(apiVersion, kind, namespace, name string) map[string]any
	// Comparable makes random values, the time and checksums constant, so that two outputs differ only where a value is really used.
	Comparable bool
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
	parsed sync.Map // file to its trees, by template name
}

// file is a template under the path it has in a release. A subchart with two aliases has two.
type file struct {
	name, basePath string
	source         *common.File
}

// Render executes the templates of a chart whose dependencies are processed. Errors have the wording of text/template, or that of Helm for
// parse errors, fail and required.
func (e *Engine) Render(ctx context.Context, c *chart.Chart, values common.Values, options Options) (out Output, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("rendering template failed: %v", cause)
		}
	}()
	scopes, err := scopesOf(ctx, c, values)
	if err != nil {
		return Output{}, err
	}
	r := newRun(ctx, options)
	files := filesOf(c)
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

func filesOf(c *chart.Chart) []file {
	var out []file
	for _, sub := range c.Dependencies() {
		out = append(out, filesOf(sub)...)
	}
	root := c.ChartFullPath()
	for _, t := range c.Templates {
		if isPartial(t.Name) || !strings.EqualFold(c.Metadata.Type, "library") {
			out = append(out, file{name: path.Join(root, t.Name), basePath: root + "/templates", source: t})
		}
	}
	return out
}

func isPartial(name string) bool { return strings.HasPrefix(path.Base(name), "_") }

// run is the state of one render.
type run struct {
	options   Options
	canceled  func() error
	functions template.FuncMap
	set       *template.Template
	out       Output
	// held is the size of the finished files and of all open buffers.
	held int
	// depth counts the open calls of each named template.
	depth map[string]int
	// lookedUp says that the current file called lookup.
	lookedUp bool
}

// rootName is what Helm calls the template set, and any string given to tpl.
const rootName = "gotpl"

func newRun(ctx context.Context, options Options) *run {
	r := &run{options: options, canceled: ctx.Err, depth: map[string]int{}, out: Output{Files: map[string]string{}}}
	r.functions = r.allFunctions(ctx)
	r.set = template.New(rootName).Option("missingkey=zero").Funcs(r.functions)
	return r
}

// all executes the files. One that fails after a lookup may work in a cluster, so the failure of any other one is preferred.
func (r *run) all(files []file, scopes map[string]common.Values) error {
	var uncertain error
	for _, f := range files {
		if isPartial(f.name) {
			continue
		}
		scope := scopes[f.basePath]
		scope["Template"] = common.Values{"Name": f.name, "BasePath": f.basePath}
		r.lookedUp, r.out.APIs = false, nil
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

func (r *run) execute(t *template.Template, data any) (string, error) {
	if r.depth[t.Name()] > maxDepth {
		return "", fmt.Errorf("rendering template has a nested reference name: %s", t.Name())
	}
	if err := r.reserve(0); err != nil {
		return "", err
	}
	out := buffer{run: r}
	r.depth[t.Name()]++
	err := t.Execute(&out, data)
	r.depth[t.Name()]--
	r.held -= out.text.Len()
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
