package gitops

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Inflated says how the chart of a kustomization file gets into its build.
type Inflated struct {
	*build.Inflation

	// Field is the entry of the chart, and Flags are those that Kustomize gives Helm for it.
	Field string
	Flags render.PrintFlags

	// partial and conditional are those of build.ChartOutput.
	partial     bool
	conditional func(rendered render.Result) []string
	// series has the builds of one check.
	series *build.ChartSeries
}

// with returns the settings for one check.
func (in *Inflated) with(req Request, known Values) *Inflated {
	if in == nil {
		return nil
	}
	out := *in
	out.partial = len(known.Missing) > 0
	out.series = &build.ChartSeries{}
	if req.Assumed {
		out.conditional = func(rendered render.Result) []string { return conditionalKinds(req.Chart, rendered) }
	}
	return &out
}

// ChartOfBuild returns the render of a release of a kustomization file as a part of its build.
// Assumed is that of its Request.
func (r Release) ChartOfBuild(c *chart.Chart, rendered render.Result, missing []string, assumed bool) *build.Chart {
	return r.PostRender.Inflated.with(Request{Chart: c, Assumed: assumed}, Values{Missing: missing}).chart(rendered)
}

func (in *Inflated) chart(rendered render.Result) *build.Chart {
	output := build.ChartOutput{Documents: make([]build.ChartDocument, len(rendered.Printed)), Partial: in.partial}
	for i, printed := range rendered.Printed {
		output.Documents[i] = build.ChartDocument{Template: printed.Template, Text: printed.Text}
	}
	if in.conditional != nil {
		output.Conditional = in.conditional(rendered)
	}
	return in.Chart(in.Field, output)
}

var writtenKind = regexp.MustCompile(`(?m)^kind:\s*["']?(\w+)`)

// conditionalKinds returns the kinds that a chart may render only in a cluster with further APIs:
// those of the templates that ask for an API and, since a helper may ask for them, those that it
// has not rendered at all.
func conditionalKinds(c *chart.Chart, rendered render.Result) []string {
	asks := func(f chart.File) bool { return bytes.Contains(f.Data, []byte("APIVersions")) }
	templates := slices.DeleteFunc(c.AllFiles(), func(f chart.File) bool {
		return !strings.Contains(f.Name, "templates/")
	})
	helperAsks := slices.ContainsFunc(templates, func(f chart.File) bool {
		return strings.HasPrefix(path.Base(f.Name), "_") && asks(f)
	})
	objects := rendered.WithHooks()
	var kinds []string
	for _, f := range templates {
		if !helperAsks && !asks(f) {
			continue
		}
		for _, found := range writtenKind.FindAllSubmatch(f.Data, -1) {
			kind := string(found[1])
			if asks(f) || !slices.ContainsFunc(objects, func(u *unstructured.Unstructured) bool {
				return u.GetKind() == kind
			}) {
				kinds = append(kinds, kind)
			}
		}
	}

	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// apply returns a render after the build. If that fails, it returns the render unchanged and the finding.
func (in *Inflated) apply(rendered render.Result) (render.Result, *finding.Fault) {
	if in.IsDeferred {
		return rendered, nil
	}

	objects, err := cmp.Or(in.series, &build.ChartSeries{}).Apply(in.Inflation, in.chart(rendered))
	if err != nil {
		return rendered, new(in.Fault(err))
	}

	rebuilt := make([]render.Rebuilt, len(objects))
	for i, o := range objects {
		rebuilt[i] = render.Rebuilt{Object: o.Object, From: rendered.Printed[o.Document], Was: o.Was}
	}

	out, err := rendered.With(rebuilt)
	if err != nil {
		return rendered, new(in.Fault(err))
	}
	if !in.Separate { // No later build needs the text.
		out.Printed = nil
	}

	return out, nil
}

// Fault returns the finding for a build that Kustomize refuses. Its Subject is the patch to blame, if there is one.
func (in *Inflated) Fault(err error) finding.Fault {
	f := finding.Fault{
		Code:    finding.PostRenderFailed,
		Field:   in.Field,
		Message: "the Kustomize build fails with what the chart renders: " + err.Error(),
	}
	refused, ok := errors.AsType[*build.ChartError](err)
	if ok && refused.TooLarge {
		return finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.RenderSkipped,
			Field:     in.Field,
			Message:   "not checked: " + err.Error(),
			Unchecked: build.CauseTooLarge,
		}
	}
	if ok && refused.Elsewhere {
		return finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    in.Field,
			Message:  "not checked: its Kustomize build fails",
		}
	}
	if ok && refused.Patch != "" {
		f.Subject, f.Message = refused.Patch, cannotPatch+err.Error()
		f.Remedy = remedyPatch
	}

	return f
}
