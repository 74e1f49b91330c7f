package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/boundary"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// boundaryFaults refuses objects that a release may not apply, each at the field that put it there.
func boundaryFaults(p *Plan) []finding.Fault {
	var out []finding.Fault
	var written *sources
	objects := slices.Clone(p.Rendered.Objects)
	for _, hook := range p.Rendered.Hooks {
		objects = append(objects, hook.Object)
	}
	for _, o := range objects {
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
		out = append(out, chartcheck.Fault(finding.Error, finding.ObjectRefused, "",
			fmt.Sprintf("%s: %s", object.RefOf(o), refusal.Text)).At(written.field(object.RefOf(o), refusal)))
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
	switch v := value.(type) {
	case string:
		note(s.texts, v, p)
	case []any:
		for i, item := range v {
			s.visit(below(p, strconv.Itoa(i)), item)
		}
	case map[string]any:
		metadata, _ := v["metadata"].(map[string]any)
		if name, named := metadata["name"].(string); named {
			note(s.objects, fmt.Sprintf("%v/%s", v["kind"], name), p)
		}
		for key, child := range v {
			s.visit(below(p, key), child)
		}
	}
}

func below(p values.Path, key string) values.Path { return append(slices.Clip(p), key) }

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
