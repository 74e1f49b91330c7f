package gitops

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// storedCheck is a Checked without what the next run has anyway, and without the content of its objects.
type storedCheck struct {
	Faults   []finding.Fault
	StandIns []standIn
	Input    struct {
		chartcheck.Release
		Chart, Effective omitted
	}
	Rendered *storedRender
}

type storedRender struct {
	render.Result
	// Objects and Definitions count those of the result.
	Objects, Definitions int
	Templates            []storedTemplate
}

type storedTemplate struct {
	Object object.Ref
	Name   string
}

func storedOf(checked Checked) storedCheck {
	out := storedCheck{Faults: checked.Faults, StandIns: checked.standIns}
	out.Input.Release = checked.Input
	r := checked.Rendered
	if r == nil {
		return out
	}

	s := &storedRender{Result: *r, Objects: len(r.Objects), Definitions: len(r.Definitions)}
	s.Hooks = slices.Clone(r.Hooks)
	for i := range s.Hooks {
		s.Hooks[i].Object = nil
	}

	for ref, name := range r.Templates {
		s.Templates = append(s.Templates, storedTemplate{ref, name})
	}

	out.Rendered = s
	return out
}

// contentsOf returns the objects, definitions and hooks of a render, in this order.
func contentsOf(r *render.Result) []any {
	if r == nil {
		return nil
	}
	out := make([]any, 0, len(r.Objects)+len(r.Definitions)+len(r.Hooks))
	for _, u := range slices.Concat(r.Objects, r.Definitions) {
		out = append(out, u.Object)
	}
	for _, h := range r.Hooks {
		out = append(out, h.Object.Object)
	}
	return out
}

// with returns the render with what contentsOf returned.
func (s *storedRender) with(contents []any) *render.Result {
	if s == nil {
		return nil
	}

	next := func() *unstructured.Unstructured {
		content, _ := contents[0].(map[string]any)
		contents = contents[1:]
		return &unstructured.Unstructured{Object: content}
	}
	out := s.Result
	for range s.Objects {
		out.Objects = append(out.Objects, next())
	}

	for range s.Definitions {
		out.Definitions = append(out.Definitions, next())
	}

	for i := range out.Hooks {
		out.Hooks[i].Object = next()
	}

	out.Templates = make(map[object.Ref]string, len(s.Templates))
	for _, t := range s.Templates {
		out.Templates[t.Object] = t.Name
	}

	return &out
}

func (s storedCheck) restore(r Release, req Request, known Values, rendered *render.Result) Checked {
	known.Effective = withStandIns(known.Effective, s.StandIns)
	out := Checked{Values: known, Input: s.Input.Release, Tools: req.Tools, Rendered: rendered, standIns: s.StandIns}
	out.Faults = s.Faults
	out.Input.Chart = req.Chart
	out.Input.Effective = known.Effective
	if r.PostRender.changes() {
		out.Tools.Renderer = r.postRenderer(req, known)
	}
	return out
}
