package plan_test

import (
	"context"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// saying is a renderer whose every render ends with one error.
func saying(err *render.Error) build.Renderer {
	return func(context.Context, render.Request) (render.Result, error) { return render.Result{}, err }
}

// small are charts of a few lines, with a schema that asks for an e-mail address and a whole number.
func small(t *testing.T) *chart.Catalogue {
	t.Helper()
	const asks = `{"required": ["email"], "properties": {"size": {"type": "integer"}, "gitlab": {"properties": {"baseUrl": {"pattern": "^http:"}}},
		"store": {"anyOf": [{"required": ["bucket"]}, {"required": ["path"]}]}, "labels": {"minProperties": 2},
		"source": {"anyOf": [{"properties": {"at": {"type": "string"}}}, {"properties": {"at": {"minimum": 5}}}]}}}`
	shelf := fstest.MapFS{}
	for name, version := range map[string]string{"gitlab": target, "siphon": "1.18.0", "orbit": "4.1.0"} {
		shelf[name+"/Chart.yaml"] = &fstest.MapFile{Data: []byte("apiVersion: v2\nname: " + name + "\nversion: " + version + "\ndependencies: [{name: part, version: 1.0.0}]\n")}
		shelf[name+"/values.schema.json"] = &fstest.MapFile{Data: []byte(asks)}
		shelf[name+"/charts/part/Chart.yaml"] = &fstest.MapFile{Data: []byte("apiVersion: v2\nname: part\nversion: 1.0.0\n")}
	}
	return build.Catalogue(t, shelf)
}

// graphWith is an Orbit with free-form values.
func graphWith(written string) plan.Resource {
	return plan.OfOrbit(build.Orbit(func(o *v2alpha1.Orbit) {
		o.Spec.Chart = &v2alpha1.ChartValues{Values: build.Values(written)}
	}))
}

// softening is one row: what a plan makes of one fault.
type softening struct {
	resource plan.Resource
	facts    *build.Facts
	tools    chartcheck.Tools
	code     finding.Code
	want     finding.Severity
}

func (s softening) check(t *testing.T) {
	t.Helper()
	p, err := plan.Compose(t.Context(), s.tools, gathered(t, s.facts, s.resource), plan.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range append(p.Faults, p.Render(t.Context(), s.tools)...) {
		if f.Code != s.code {
			continue
		}
		if f.Severity != s.want || strings.Contains(f.Text(), "this may change once") != (s.want == finding.Warning) {
			t.Errorf("%s at %s: %s, want %s", f.Severity, f.Field, f.Text(), s.want)
		}
		return
	}
	t.Errorf("no fault %s among %+v", s.code, p.Faults)
}

// TestWhatMissingValuesMayMend: a lacking reference may bring what is not there. It wins over no written value.
func TestWhatMissingValuesMayMend(t *testing.T) {
	configMap := from(v2alpha1.ValuesReferenceConfigMap)
	other := configMap
	other.Name = "other"
	wrong := map[string]plan.Content{"ConfigMap other": holding("{size: big, email: a}", "1")}
	cases := map[string]struct {
		core    *v2alpha1.GitLabCore
		objects map[string]plan.Content
		code    finding.Code
		want    finding.Severity
	}{
		"a value that is not there at all":                     {core: instance("", configMap), code: finding.SchemaViolation, want: finding.Warning},
		"no value that is written":                             {core: instance(`{"email":"a","size":"big"}`, configMap), code: finding.SchemaViolation, want: finding.Error},
		"no value that is written where a subchart's map goes": {core: instance(`{"email":"a","part":"x"}`, configMap), code: finding.ValuesTypeMismatch, want: finding.Error},
		"one of several keys of which one is needed":           {core: instance(`{"email":"a","store":{"size":1}}`, configMap), code: finding.SchemaViolation, want: finding.Warning},
		"further keys of a map that is too small":              {core: instance(`{"email":"a","labels":{"a":"b"}}`, configMap), code: finding.SchemaViolation, want: finding.Warning},
		"no key that fits none of the forms it may have":       {core: instance(`{"email":"a","source":{"at":1}}`, configMap), code: finding.SchemaViolation, want: finding.Error},
		"no value of another reference":                        {core: instance("", other, configMap), objects: wrong, code: finding.SchemaViolation, want: finding.Error},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			softening{
				resource: plan.OfGitLabCore(c.core), facts: &build.Facts{Charts: small(t), Objects: c.objects}, code: c.code, want: c.want,
				tools: build.Tools(refusing),
			}.check(t)
		})
	}
}

func TestWhatAMissingNeighbourMayMend(t *testing.T) {
	cases := map[string]struct {
		resource plan.Resource
		siphon   *v2alpha1.Siphon
		code     finding.Code
		want     finding.Severity
	}{
		"a value a placeholder gives":                     {resource: graphWith(`{"email":"a"}`), siphon: events(nil), code: finding.SchemaViolation, want: finding.Warning},
		"no value that is written over it":                {resource: graphWith(`{"email":"a","gitlab":{"baseUrl":"ftp"}}`), code: finding.SchemaViolation, want: finding.Error},
		"a value an unknown Siphon may bring":             {resource: graphWith(`{"gitlab":{"baseUrl":"http:"}}`), code: finding.SchemaViolation, want: finding.Warning},
		"no value that a known Siphon would have brought": {resource: graphWith(`{"gitlab":{"baseUrl":"http:"}}`), siphon: events(nil), code: finding.SchemaViolation, want: finding.Error},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			facts := around(nil, c.siphon)
			facts.Charts = small(t)
			softening{
				resource: c.resource, facts: facts, code: c.code, want: c.want,
				tools: build.Tools(refusing),
			}.check(t)
		})
	}
}

// TestWhichFailedRendersMayBeMended goes through the kinds of a failure, once while values of a reference are missing and
// once with placeholders for an unknown Siphon.
func TestWhichFailedRendersMayBeMended(t *testing.T) {
	cases := map[string]struct {
		err                   render.Error
		code                  finding.Code
		reference, dependency finding.Severity
	}{
		"what the chart refuses in its own words":      {render.Error{Kind: render.Failed, Text: "x is needed"}, finding.RenderFailed, finding.Warning, finding.Warning},
		"a template that trips over a value":           {render.Error{Kind: render.Template, Text: "a ConfigMap has no metadata.name"}, finding.RenderFailed, finding.Warning, finding.Error},
		"a template that quotes a placeholder":         {render.Error{Kind: render.Template, Text: "not_known_yet is no stream"}, finding.RenderFailed, finding.Warning, finding.Warning},
		"values that do not fit the chart's":           {render.Error{Kind: render.Values, Text: "part must be a map"}, finding.RenderFailed, finding.Error, finding.Error},
		"a request that cannot be rendered":            {render.Error{Kind: render.Input, Text: "the name is no label value"}, finding.RenderFailed, finding.Error, finding.Error},
		"a render past a bound":                        {render.Error{Kind: render.Limit, Text: "too large"}, finding.RenderLimit, finding.Error, finding.Error},
		"a chart that cannot be installed by anything": {render.Error{Kind: render.Chart, Text: "it is a library"}, finding.ChartFault, finding.Error, finding.Error},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			facts := around(nil, nil)
			facts.Charts = small(t)
			tools := build.Tools(saying(&c.err))
			core := instance(`{"email":"a"}`, from(v2alpha1.ValuesReferenceConfigMap))
			softening{resource: plan.OfGitLabCore(core), facts: facts, tools: tools, code: c.code, want: c.reference}.check(t)
			softening{resource: graphWith(`{"email":"a"}`), facts: facts, tools: tools, code: c.code, want: c.dependency}.check(t)
		})
	}
}

// TestAnOrbitAloneIsJudgedByItsChart: applied together with its Siphon, an Orbit must pass; what it writes wrong must not.
func TestAnOrbitAloneIsJudgedByItsChart(t *testing.T) {
	facts := around(nil, nil)
	facts.Charts = build.Catalogue(t, build.Archives(t, charts.Orbit(), "4.1.0"))
	for name, c := range map[string]struct {
		written string
		refused bool
	}{
		"a right one passes":                          {written: `{}`},
		"an object without a name is refused":         {written: `{"extraResources":[{"apiVersion":"v1","kind":"ConfigMap"}]}`, refused: true},
		"a list where a map belongs is refused":       {written: `{"image":[]}`, refused: true},
		"what the chart asks for itself is warned of": {written: `{"alerts":{"enabled":true}}`},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := plan.Compose(t.Context(), build.Tools(render.Render), gathered(t, facts, graphWith(c.written)), plan.Options{Render: true})
			if err != nil {
				t.Fatal(err)
			}
			if got := (finding.Verdict{Faults: p.Faults}).Refused(); got != c.refused {
				t.Errorf("refused: %v, want %v: %+v", got, c.refused, p.Faults)
			}
		})
	}
}
