package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// groupSource is the API group of the sources that Flux gets charts from.
const groupSource = "source.toolkit.fluxcd.io"

// gitopsChecker checks the resources by which Flux and Argo CD install charts.
type gitopsChecker struct {
	charts       func() (gitops.Charts, error)
	tools        chartcheck.Tools
	capabilities render.Capabilities
	assumed      bool
	facts        gitopsFacts
	// pulls says that missing charts are downloaded.
	pulls bool
}

// gitopsKinds returns the group of Flux HelmReleases, Argo CD Applications and kustomization files for the resources of a cluster.
func gitopsKinds(ctx context.Context, c *command, charts catalogue, files *repository) func(store) kindGroup {
	capabilities, assumed := c.served()
	schema, from := schemas.NewChecker(), gitops.Charts{Limits: chart.DefaultLimits()}
	schema.Helm4, schema.FetchAdvice = true, "use --pull"
	if c.puller != nil {
		from.Pull = c.puller.Chart
		schema.FetchAdvice = ""
		schema.Fetch = func(address string) ([]byte, error) { return c.puller.File(ctx, address, true) }
	}
	shared := gitopsChecker{
		charts: func() (known gitops.Charts, err error) {
			known = from
			if c.puller != nil && !c.choosesCharts() { // A folder named charts holds others than those of chart repositories.
				known.Catalogue = &chart.Catalogue{}
				return known, nil
			}
			known.Catalogue, err = charts()
			return known, err
		},
		tools:        chartcheck.Tools{Schemas: schema, Renderer: newRenderer()},
		capabilities: capabilities,
		assumed:      assumed,
		pulls:        c.puller != nil,
	}
	return func(s store) kindGroup {
		k := shared
		k.facts = gitopsFacts{s, files}
		return kindGroup{kinds: append(gitops.Kinds(), gitops.FileKinds()...), review: k.review, schema: k.schema}
	}
}

// gitopsFacts reads what a release refers to from the files of the run.
type gitopsFacts struct {
	store store
	files *repository
}

// Resource returns a resource of the run. The source of a chart may stand anywhere in the repository.
func (f gitopsFacts) Resource(group, kind, namespace, name string) map[string]any {
	found, ok := f.store.find(kind, namespace, name)
	if !ok && group == groupSource {
		return f.files.chartSource(kind, namespace, name)
	}
	return found.Object
}

// Repository returns the files of the repository that the run is about.
func (f gitopsFacts) Repository(url string) fs.FS {
	if !f.files.is(url) {
		return nil
	}
	return f.files.files
}

// review checks every chart that a resource installs.
func (k *gitopsChecker) review(ctx context.Context, u *unstructured.Unstructured, req request) (*reviewed, error) {
	out := &reviewed{}
	releases, faults := gitops.Releases(u, k.facts)
	found := make([][]finding.Fault, len(releases))
	for i, release := range releases {
		if len(req.within) > 0 && release.AsItIs && k.facts.files.charts[release.Chart.Path] {
			continue // It is checked by itself.
		}
		one, err := k.reviewRelease(ctx, release, req)
		if err != nil {
			return nil, err
		}
		found[i] = one.faults
		if release.Chart.Files != nil && u.GroupVersionKind() != gitops.ChartKind() {
			one.installs = append(one.installs, release.Chart.Path)
		}
		if !out.hasChart {
			out = one
			continue
		}
		out.others, out.installs = append(out.others, one), append(out.installs, one.installs...)
	}
	out.faults = append(gitops.Joined(releases, found), faults...)
	return out, nil
}

func (k *gitopsChecker) reviewRelease(ctx context.Context, release gitops.Release, req request) (*reviewed, error) {
	charts, err := k.charts()
	if err != nil {
		return nil, err
	}
	out := &reviewed{hasChart: true, application: release.Application}
	opened, err := charts.Open(ctx, release.Chart)
	if err != nil {
		known := release.Values(nil)
		out.effective, out.missing = known.Effective, known.Missing
		out.faults = release.Unchecked(err)
		if missing, ok := errors.AsType[*gitops.UnreadError](err); ok && missing.Remote && !k.pulls {
			out.faults[0].Message += "; use --pull, or put it into the directory of --charts"
		}
		return out, nil
	}
	checked, err := release.Check(ctx, gitops.Request{
		Tools: k.tools, Chart: opened, Capabilities: k.capabilities, Assumed: k.assumed, NoRender: req.noRender,
	})
	if err != nil {
		return nil, fmt.Errorf("check the values: %w", err)
	}
	out.chart, out.effective, out.missing, out.faults = opened.Ref.String(), checked.Effective, checked.Missing, checked.Faults
	if release.Chart.Unresolved != "" {
		out.faults = append(out.faults, finding.Fault{
			Severity: finding.Warning, Code: finding.ReferenceMissing, Field: release.Fields.Chart, Message: release.Chart.Unresolved,
		})
	}
	if req.defaults {
		if out.defaults, err = k.tools.Schemas.Defaults(opened); err != nil {
			return nil, fmt.Errorf("read the defaults of chart %s: %w", out.chart, err)
		}
	}
	if checked.Rendered != nil {
		out.addAll(*checked.Rendered)
		err = k.reviewRendered(ctx, release, out, req)
	}
	if !req.objects {
		out.objects = nil
	}
	return out, err
}

// maxDepth is how deep charts may install charts that install charts.
const maxDepth = 4

// reviewRendered checks the resources of a chart that install charts themselves. An app of apps often installs itself.
func (k *gitopsChecker) reviewRendered(ctx context.Context, release gitops.Release, out *reviewed, req request) error {
	if slices.Contains(req.within, out.chart) || len(req.within) == maxDepth {
		return nil
	}
	req.within = append(slices.Clip(req.within), out.chart)
	var objects []*unstructured.Unstructured
	for _, o := range out.objects {
		objects = append(objects, o.object)
	}
	for _, u := range gitops.Installing(objects) {
		below, err := k.review(ctx, u, req)
		if err != nil {
			return fmt.Errorf("check %s %s: %w", u.GetKind(), u.GetName(), err)
		}
		for _, f := range below.faults {
			out.faults = append(out.faults, release.Within(u, f, out.effective))
		}
		out.installs = append(out.installs, below.installs...)
	}
	return nil
}

// addAll adds the rendered objects as a controller that applies all of them does: definitions and hooks first.
func (r *reviewed) addAll(rendered render.Result) {
	r.appVersion, r.objects = rendered.AppVersion, []orderedObject{}
	for _, d := range rendered.Definitions {
		r.objects = append(r.objects, orderedObject{object: d})
	}
	for _, h := range rendered.Hooks {
		r.objects = append(r.objects, orderedObject{fmt.Sprintf("%s hook, weight %d", strings.Join(h.Events, ", "), h.Weight), h.Object})
	}
	for _, u := range rendered.Objects {
		r.objects = append(r.objects, orderedObject{object: u})
	}
}

// schema returns the JSON schema of a resource with the values of its chart.
func (k *gitopsChecker) schema(ctx context.Context, u *unstructured.Unstructured) (map[string]any, error) {
	if u.Object["spec"] == nil && u.Object["helmCharts"] == nil {
		return nil, fmt.Errorf("the values of a %s depend on its chart; name a file with one: -f FILE", u.GetKind())
	}
	charts, err := k.charts()
	if err != nil {
		return nil, err
	}
	releases, _ := gitops.Releases(u, k.facts)
	if len(releases) == 0 {
		return nil, fmt.Errorf("%s %s installs no chart", u.GetKind(), u.GetName())
	}
	opened, err := charts.Open(ctx, releases[0].Chart)
	if err != nil {
		return nil, fmt.Errorf("open the chart of %s %s: %w", u.GetKind(), u.GetName(), err)
	}
	of, definitions, err := k.tools.Schemas.Document(opened)
	if err != nil {
		return nil, fmt.Errorf("read the schema of chart %s: %w", opened.Ref, err)
	}
	return map[string]any{
		"$schema": "http://json-schema.org/draft-07/schema#", "title": u.GetKind() + " with chart " + opened.Ref.String(),
		"definitions": definitions, "type": "object", "properties": nested(strings.Split(releases[0].ValuesField, "."), of),
	}, nil
}

// nested returns the properties that lead to a schema at a field.
func nested(field []string, of map[string]any) map[string]any {
	name, index, isItem := strings.Cut(strings.TrimSuffix(field[0], "]"), "[")
	if len(field) > 1 {
		of = map[string]any{"type": "object", "properties": nested(field[1:], of)}
	}
	if i, err := strconv.Atoi(index); isItem && err == nil {
		items := make([]any, i+1)
		for before := range items {
			items[before] = map[string]any{}
		}
		items[i] = of
		of = map[string]any{"type": "array", "items": items}
	}
	return map[string]any{name: of}
}
