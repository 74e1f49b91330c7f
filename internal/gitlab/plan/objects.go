package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/boundary"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// boundaryFaults refuses objects that a release may not apply, each at the field that put it there.
func boundaryFaults(p *Plan) []finding.Fault {
	var out []finding.Fault
	var written *sources
	for _, o := range p.Rendered.WithHooks() {
		if _, never := object.NeverApplied(o); never {
			continue
		}
		refusal := boundary.Check(p.Release, o, p.Capabilities.Namespaced(o.GroupVersionKind().GroupKind()))
		if refusal == nil {
			continue
		}
		if written == nil {
			written = sourcesOf(p.Effective)
		}

		ref := object.RefOf(o)
		f := finding.Fault{
			Code:    finding.ObjectRefused,
			Value:   finding.Digest(fmt.Sprintf(keyObjectRefused, ref, refusal.Text)),
			Message: fmt.Sprintf("%s: %s", ref, cmp.Or(refusal.Problem, refusal.Text)),
		}
		for _, remedy := range refusal.Remedies {
			f = f.Advise(remedy)
		}
		out = append(out, f.At(written.field(ref, refusal)))
	}
	return out
}

// sources finds the field that a text or an object of the render was written in.
type sources struct {
	effective values.Effective
	// texts, keys and objects lead to where something stands in the values; nil where it stands in several places.
	texts, keys, objects map[string]values.Path
}

func sourcesOf(effective values.Effective) *sources {
	s := &sources{effective: effective, texts: map[string]values.Path{}, keys: map[string]values.Path{}, objects: map[string]values.Path{}}
	for _, leaf := range effective.Leaves() {
		if leaf.Origin.Kind == values.FreeForm || leaf.Origin.Kind == values.Reference {
			for i, key := range leaf.Path {
				note(s.keys, key, leaf.Path[:i+1])
			}
			s.visit(leaf.Path, leaf.Value)
		}
	}
	return s
}

func (s *sources) visit(p values.Path, value any) {
	for at, text := range values.All[string](value, p) {
		note(s.texts, text, slices.Clone(at))
	}
	for at, v := range values.All[map[string]any](value, p) {
		if name, named := values.At(v, "metadata", "name").(string); named {
			note(s.objects, fmt.Sprintf("%v/%s", v["kind"], name), slices.Clone(at))
		}
	}
}

func note(places map[string]values.Path, key string, at values.Path) {
	if before, known := places[key]; known && !slices.Equal(before, at) {
		at = nil
	}
	places[key] = at
}

// field returns where the fault stands: in an object that the values hold as it is, else where the text at fault was
// written, else spec.
func (s *sources) field(ref object.Ref, refusal *boundary.Refusal) values.Origin {
	at := s.objects[ref.GVK.Kind+"/"+ref.Name]
	switch {
	case at != nil:
		inside := slices.Concat(at, strings.Split(refusal.Field, "."))
		if _, found := s.effective.Lookup(inside); found {
			at = inside
		}
	case refusal.Value != "":
		at = s.texts[refusal.Value]
	default:
		at = s.keys[refusal.Field[strings.LastIndex(refusal.Field, ".")+1:]]
	}
	if at != nil {
		if origin := s.effective.Origin(at); origin.Field != "" {
			return origin
		}
	}
	return values.Origin{Field: "spec"}
}
