package templates

import (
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

const (
	// rootName is Helm's name for the template set, and for any string passed to tpl.
	rootName = "gotpl"
	// maxDepth is how deeply a named template may call itself, as in Helm.
	maxDepth = 1000
	// maxErrorFrames is how many of the outermost template calls an error names. Each call copies the message
	// of the call inside it, so naming all of them would take quadratic memory.
	maxErrorFrames = 32
)

// ErrLimit is returned when the templates produce more output than Options.Limit allows.
var ErrLimit = errors.New("output limit exceeded")

// Engine renders one Helm chart any number of times, and caches the work that the renders have in common.
// The zero value is ready to use, and safe for concurrent use.
type Engine struct {
	// parsedFiles maps each file to its parseTrees.
	parsedFiles   sync.Map
	toYAMLCache   conversionCache
	fromYAMLCache conversionCache
}

// Options are the settings of one render.
type Options struct {
	// Limit is how many bytes of output may be held at once.
	Limit int
	// Lookup implements the template function lookup, which reads an object from the cluster.
	Lookup func(apiVersion, kind, namespace, name string) map[string]any
	// Comparable makes random values, the time and checksums constant, so that two outputs differ
	// only where a value is really used.
	Comparable bool
	// ClockOffset is added to the result of the template function now.
	ClockOffset time.Duration
	// IgnoreRefusals turns the template functions fail and required off.
	IgnoreRefusals bool
}

// Output is the result of a render. After a failure it covers the templates that ran.
type Output struct {
	// Files maps the path of each template, which starts with the chart's name, to its output.
	Files map[string]string
	// LookedUp names the templates that called lookup.
	LookedUp []string
	// APIs lists the API versions that the failing template looked for in .Capabilities.APIVersions.
	// The most recent comes last.
	APIs []string
	// Volatile means that a template used randomness or the clock.
	Volatile bool
}

// Render executes the templates of a release. Parse errors and the errors of fail and required are worded as in
// Helm. Other errors keep the wording of text/template.
func (e *Engine) Render(ctx context.Context, release *Release, options Options) (output Output, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("rendering template failed: %v", cause)
		}
	}()

	scopes, err := release.buildScopes()
	if err != nil {
		return Output{}, err
	}

	r := e.newRun(ctx, release, options)
	slices.SortStableFunc(release.files, compareLoadOrder)
	for _, f := range release.files {
		if err := e.loadFile(r, f); err != nil {
			return Output{}, err
		}
	}

	err = r.executeFiles(release.files, scopes)
	return r.output, err
}

// compareLoadOrder sorts deeper paths first, so that a parent chart's definitions replace those of its subcharts.
// Paths of equal depth are in reverse alphabetical order, as in Helm.
func compareLoadOrder(a, b file) int {
	depthA := strings.Count(a.name, "/")
	depthB := strings.Count(b.name, "/")
	if depthA != depthB {
		return depthB - depthA
	}
	return strings.Compare(b.name, a.name)
}

// run is the state of one render.
type run struct {
	release *Release
	options Options
	// contextErr returns an error once the render is canceled.
	contextErr func() error
	functions  template.FuncMap
	// templates is the set of all files and named templates.
	templates *template.Template

	output Output
	// outputBytes is the size of the finished files and of all open buffers.
	outputBytes int
	// callDepth counts the template calls that are in progress.
	callDepth int
	// callDepthByName counts the same calls for each template, to detect endless recursion.
	callDepthByName map[string]int
	// calledLookup means that the current file has called lookup.
	calledLookup bool
}

func (e *Engine) newRun(ctx context.Context, release *Release, options Options) *run {
	r := &run{
		release:         release,
		options:         options,
		contextErr:      ctx.Err,
		callDepthByName: map[string]int{},
		output:          Output{Files: map[string]string{}},
	}
	r.functions = r.buildFuncMap(e)
	r.templates = template.New(rootName).Option("missingkey=zero").Funcs(r.functions)
	return r
}

// executeFiles executes every file except the partials. scopes holds the value of "." for each chart.
// A file that fails after calling lookup may work in a real cluster, so its error is returned only if no other
// file fails for certain.
func (r *run) executeFiles(files []file, scopes map[string]any) error {
	var firstUncertainErr error
	for _, f := range files {
		if isPartial(f.name) {
			continue
		}

		err := r.executeFile(f, scopes[f.basePath])
		if err == nil {
			continue
		}

		isCertain := !r.calledLookup || errors.Is(err, ErrLimit)
		if isCertain {
			return toHelmError(err)
		}
		if firstUncertainErr == nil {
			firstUncertainErr = toHelmError(err)
		}
	}

	r.output.APIs = nil // They are reported only for a file that stopped the render.
	return firstUncertainErr
}

// executeFile executes one file and records the result in r.output.
func (r *run) executeFile(f file, scope any) error {
	r.release.setTemplateObject(scope, f)
	r.calledLookup = false
	r.output.APIs = nil

	text, err := r.execute(r.templates.Lookup(f.name), scope)
	if r.calledLookup {
		r.output.LookedUp = append(r.output.LookedUp, f.name)
	}
	if err != nil {
		return err
	}

	r.output.Files[f.name] = stripNoValue(text)
	r.outputBytes += len(text)
	return nil
}

// execute runs one template within the limits on recursion and output. include and tpl call it recursively.
func (r *run) execute(t *template.Template, data any) (string, error) {
	if r.callDepthByName[t.Name()] > maxDepth {
		return "", fmt.Errorf("rendering template has a nested reference name: %s", t.Name())
	}
	// A template that writes nothing must still notice a cancellation.
	if err := r.checkLimits(0); err != nil {
		return "", err
	}

	buffer := limitedBuffer{run: r}
	r.callDepthByName[t.Name()]++
	r.callDepth++
	err := t.Execute(&buffer, data)
	r.callDepth--
	r.callDepthByName[t.Name()]--

	// The text counts again when the caller writes or stores it.
	r.outputBytes -= buffer.text.Len()

	if r.callDepth >= maxErrorFrames {
		if inner, ok := errors.AsType[template.ExecError](errors.Unwrap(err)); ok {
			err = inner
		}
	}

	return buffer.text.String(), err
}

// isPartial reports whether a file only defines named templates and yields no manifest, like _helpers.tpl.
func isPartial(name string) bool {
	return strings.HasPrefix(path.Base(name), "_")
}

// stripNoValue removes the text that text/template prints for a missing value, as Helm does.
func stripNoValue(text string) string {
	return strings.ReplaceAll(text, "<no value>", "")
}

// refusalError is the message that a chart passes to fail or required.
type refusalError string

func (e refusalError) Error() string { return string(e) }

// toHelmError words an error from fail or required as Helm does. It returns other errors unchanged.
func toHelmError(err error) error {
	refusal, ok := errors.AsType[refusalError](err)
	if !ok {
		return err
	}

	position, _ := splitTemplateError(err)
	return fmt.Errorf("execution error at (%s): %w", position, refusal)
}
