package gitops

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// storedCheck is the JSON form in which Cache keeps the result of checking a release. It leaves out the chart and the
// values, which the next run loads anyway, and the content of the rendered objects, which is stored separately.
type storedCheck struct {
	Faults []finding.Fault
	// StandIns are the made-up values that replaced unknown values in the render.
	StandIns []standIn
	Input    storedInput
	// Rendered is nil if the release was not rendered.
	Rendered *storedRender
}

// storedInput is the input of a render. The omitted fields shadow the chart and the values to keep them out of JSON.
type storedInput struct {
	chartcheck.Release
	Chart, Effective omitted
}

// storedRender is a render.Result without the content of its objects. Its fields shadow those of the Result in JSON.
type storedRender struct {
	render.Result
	// Objects is the number of regular objects.
	Objects int
	// Definitions is the number of objects from the chart's crds folders.
	Definitions int
	// Templates holds Result.Templates as a list, because a JSON key cannot be a struct.
	Templates []storedTemplate
}

// storedTemplate names the template that rendered an object.
type storedTemplate struct {
	Object object.Ref
	Name   string
}

func newStoredCheck(checked Checked) storedCheck {
	return storedCheck{
		Faults:   checked.Faults,
		StandIns: checked.standIns,
		Input:    storedInput{Release: checked.Input},
		Rendered: newStoredRender(checked.Rendered),
	}
}

// restore rebuilds the result of a check, taking the parts that were not stored from the current run.
func (s storedCheck) restore(release Release, req Request, vals Values, rendered *render.Result) Checked {
	vals.Effective = withStandIns(vals.Effective, s.StandIns)
	vals.Faults = s.Faults

	input := s.Input.Release
	input.Chart = req.Chart
	input.Effective = vals.Effective
	input.UnknownSources = vals.Unknown

	// Callers may render the release again with these tools, and need the same post-rendering then.
	tools := req.Tools
	if release.PostRender.changesObjects() {
		tools.Renderer = release.newPostRenderer(req, vals)
	}

	return Checked{Values: vals, Input: input, Tools: tools, Rendered: rendered, standIns: s.StandIns}
}

func newStoredRender(rendered *render.Result) *storedRender {
	if rendered == nil {
		return nil
	}

	stored := &storedRender{Result: *rendered, Objects: len(rendered.Objects), Definitions: len(rendered.Definitions)}

	// Keep the settings of each hook, but not its content.
	stored.Hooks = slices.Clone(rendered.Hooks)
	for i := range stored.Hooks {
		stored.Hooks[i].Object = nil
	}

	for ref, name := range rendered.Templates {
		stored.Templates = append(stored.Templates, storedTemplate{Object: ref, Name: name})
	}

	return stored
}

// objectContents returns the content that storedRender leaves out: the objects, definitions and hooks, in this order.
func objectContents(rendered *render.Result) []any {
	if rendered == nil {
		return nil
	}

	contents := make([]any, 0, len(rendered.Objects)+len(rendered.Definitions)+len(rendered.Hooks))
	for _, obj := range slices.Concat(rendered.Objects, rendered.Definitions) {
		contents = append(contents, obj.Object)
	}
	for _, hook := range rendered.Hooks {
		contents = append(contents, hook.Object.Object)
	}

	return contents
}

// restore rebuilds the render.Result from the list that objectContents returned. It returns nil for a nil receiver.
func (s *storedRender) restore(contents []any) *render.Result {
	if s == nil {
		return nil
	}

	objectAt := func(index int) *unstructured.Unstructured {
		content, _ := contents[index].(map[string]any)
		return &unstructured.Unstructured{Object: content}
	}
	firstDefinition := s.Objects
	firstHook := firstDefinition + s.Definitions

	result := s.Result
	for i := range s.Objects {
		result.Objects = append(result.Objects, objectAt(i))
	}
	for i := range s.Definitions {
		result.Definitions = append(result.Definitions, objectAt(firstDefinition+i))
	}
	for i := range result.Hooks {
		result.Hooks[i].Object = objectAt(firstHook + i)
	}

	result.Templates = make(map[object.Ref]string, len(s.Templates))
	for _, template := range s.Templates {
		result.Templates[template.Object] = template.Name
	}

	return &result
}
