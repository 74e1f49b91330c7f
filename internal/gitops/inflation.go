package gitops

import (
	"bytes"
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

// Inflated connects an entry of helmCharts in a kustomization file to the Kustomize build around it.
// Kustomize renders ("inflates") the chart and then transforms the output, so the objects have to pass through that
// build before they are checked.
type Inflated struct {
	*build.Inflation

	// Field is the chart's entry in the kustomization file, such as helmCharts[0].
	Field string
	// Flags are the flags that Kustomize passes to "helm template" for the chart.
	Flags render.PrintFlags

	// hasUnknownValues is true if some values are not available, so that the chart may render more objects.
	hasUnknownValues bool
	// conditionalKinds lists the kinds that depend on the cluster's APIs. It is nil if those APIs are known.
	conditionalKinds func(rendered render.Result) []string
	// series is shared by the builds of one check, which may render the chart many times.
	series *build.ChartSeries
}

// ChartOfBuild converts the rendered chart of a helmCharts entry to an input for its Kustomize build. missing names the
// unavailable sources of values. apisAssumed is true if the cluster may serve more APIs than the render was given.
func (r Release) ChartOfBuild(
	helmChart *chart.Chart, rendered render.Result, missing []string, apisAssumed bool,
) *build.Chart {
	req := Request{Chart: helmChart, Assumed: apisAssumed}
	inflated := r.PostRender.Inflated.forCheck(req, Values{Missing: missing})
	return inflated.buildInput(rendered)
}

// forCheck returns a copy with the state for one check of the release. It returns nil for a nil receiver.
func (in *Inflated) forCheck(req Request, vals Values) *Inflated {
	if in == nil {
		return nil
	}

	inflated := *in
	inflated.hasUnknownValues = len(vals.Missing) > 0
	inflated.series = &build.ChartSeries{}
	if req.Assumed {
		inflated.conditionalKinds = func(rendered render.Result) []string {
			return findConditionalKinds(req.Chart, rendered)
		}
	}

	return &inflated
}

// apply passes a rendered chart through the Kustomize build, unless that build is deferred.
// If the build fails, it returns the unchanged input and a finding.
func (in *Inflated) apply(rendered render.Result) (render.Result, *finding.Fault) {
	if in.IsDeferred {
		return rendered, nil
	}

	series := in.series
	if series == nil {
		series = &build.ChartSeries{}
	}

	objects, err := series.Apply(in.Inflation, in.buildInput(rendered))
	if err != nil {
		return rendered, new(in.Fault(err))
	}

	rebuilt := make([]render.Rebuilt, len(objects))
	for i, built := range objects {
		rebuilt[i] = render.Rebuilt{
			Object:   built.Object,
			From:     rendered.Printed[built.Document],
			Original: built.Original,
		}
	}

	result, err := rendered.With(rebuilt)
	if err != nil {
		return rendered, new(in.Fault(err))
	}

	if !in.Separate {
		result.Printed = nil // No later build needs the printed YAML.
	}
	return result, nil
}

// buildInput returns the YAML documents of a rendered chart in the form that the Kustomize build reads.
func (in *Inflated) buildInput(rendered render.Result) *build.Chart {
	documents := make([]build.ChartDocument, len(rendered.Printed))
	for i, printed := range rendered.Printed {
		documents[i] = build.ChartDocument{Template: printed.Template, Text: printed.Text}
	}

	output := build.ChartOutput{Documents: documents, Partial: in.hasUnknownValues}
	if in.conditionalKinds != nil {
		output.Conditional = in.conditionalKinds(rendered)
	}

	return in.Chart(in.Field, output)
}

// Fault converts the error of a Kustomize build to a finding. If a patch caused the error, it is the finding's Subject.
// A build that is too large, or that fails on another chart, only gives a warning that this chart was not checked.
func (in *Inflated) Fault(err error) finding.Fault {
	chartErr, isChartErr := errors.AsType[*build.ChartError](err)

	switch {
	case isChartErr && chartErr.TooLarge:
		return finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.RenderSkipped,
			Field:     in.Field,
			Message:   "not checked: " + err.Error(),
			Unchecked: build.CauseTooLarge,
		}
	case isChartErr && chartErr.Elsewhere:
		return finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    in.Field,
			Message:  "not checked: its Kustomize build fails",
		}
	case isChartErr && chartErr.Patch != "":
		fault := patchFailedFault(in.Field, err)
		fault.Subject = chartErr.Patch
		return fault
	default:
		return finding.Fault{
			Code:    finding.PostRenderFailed,
			Field:   in.Field,
			Message: "the Kustomize build fails with what the chart renders: " + err.Error(),
		}
	}
}

// templateKindLine captures the kind in a template line such as "kind: ServiceMonitor".
var templateKindLine = regexp.MustCompile(`(?m)^kind:\s*["']?(\w+)`)

// findConditionalKinds returns the sorted kinds that a chart may render only if the cluster serves further APIs.
// These are the kinds in templates that read .Capabilities.APIVersions. If a helper such as _helpers.tpl reads it,
// any template may depend on it, so every kind that was not rendered counts too.
func findConditionalKinds(helmChart *chart.Chart, rendered render.Result) []string {
	templates := slices.DeleteFunc(helmChart.AllFiles(), func(file chart.File) bool {
		return !strings.Contains(file.Name, "templates/")
	})
	helperReadsAPIs := slices.ContainsFunc(templates, func(file chart.File) bool {
		return strings.HasPrefix(path.Base(file.Name), "_") && readsAPIVersions(file)
	})
	objects := rendered.WithHooks()

	var kinds []string
	for _, template := range templates {
		templateReadsAPIs := readsAPIVersions(template)
		if !templateReadsAPIs && !helperReadsAPIs {
			continue
		}

		for _, match := range templateKindLine.FindAllSubmatch(template.Data, -1) {
			kind := string(match[1])
			if templateReadsAPIs || !containsKind(objects, kind) {
				kinds = append(kinds, kind)
			}
		}
	}

	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func readsAPIVersions(template chart.File) bool {
	return bytes.Contains(template.Data, []byte("APIVersions"))
}

func containsKind(objects []*unstructured.Unstructured, kind string) bool {
	return slices.ContainsFunc(objects, func(obj *unstructured.Unstructured) bool { return obj.GetKind() == kind })
}
