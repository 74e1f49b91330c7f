package definition

import (
	"maps"
	"slices"
	"strings"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxListed bounds how many known fields a message lists when none is near.
const maxListed = 12

// Unknown returns a fault for each field the definition does not have, with the nearest one it has. The API server
// answers these itself before any webhook; the CLI has nobody else to ask. Free-form parts have no unknown fields.
func (s *Set) Unknown(u *unstructured.Unstructured) []finding.Fault {
	k := s.kindOf(u)
	if k == nil {
		return nil
	}
	object, err := plain(u.Object, 0)
	if err != nil {
		return nil
	}
	content := object.(map[string]any)
	_, _, inMetadata, err := objectmeta.GetObjectMetaWithOptions(content, objectmeta.ObjectMetaOptions{
		DropMalformedFields: true, ReturnUnknownFieldPaths: true,
	})
	if err != nil {
		inMetadata = nil
	}
	paths := slices.Concat(inMetadata, pruning.PruneWithOptions(content, k.structural, true,
		structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}))
	faults := make([]finding.Fault, 0, len(paths))
	for _, path := range paths {
		if k.isBelowScalar(u.Object, path) {
			continue // The wrong type is the one mistake.
		}
		value, _ := values.LookupField(u.Object, path)
		text, suggestion := k.notAField(path)
		f := fault(finding.FieldUnknown, path, text, value)
		if f.Suggestion = suggestion; suggestion != "" {
			f = f.Advise("did you mean " + suggestion + "?")
		}
		faults = append(faults, f)
	}
	return finding.Verdict{Faults: faults}.Sorted().Faults
}

// HasFieldNamed reports whether a kind has a field of some name, at any depth.
func (s *Set) HasFieldNamed(gvk schema.GroupVersionKind, name string) bool {
	found := false
	if k := s.kinds[gvk]; k != nil {
		visitor := structuralschema.Visitor{Structural: func(at *structuralschema.Structural) bool {
			_, has := at.Properties[name]
			found = found || has
			return false // Nothing has changed.
		}}
		visitor.Visit(k.structural)
	}
	return found
}

// isBelowScalar reports whether a field is a key of a map that stands in place of a single value.
func (k *kind) isBelowScalar(object map[string]any, field string) bool {
	path := values.PathOf(object, field)
	for end := range path {
		if s := schemaAt(k.structural, path[:end+1].String()); s != nil && slices.Contains([]string{"string", "integer", "number", "boolean"}, s.Type) {
			return true
		}
	}
	return false
}

func (k *kind) notAField(path string) (text, suggestion string) {
	parent, name := "", path
	if cut := strings.LastIndex(path, "."); cut >= 0 {
		parent, name = path[:cut], path[cut+1:]
	}
	text = "is not a field of " + k.gvk.Kind
	s := schemaAt(k.structural, parent)
	if s == nil || len(s.Properties) == 0 {
		return text, ""
	}
	known := slices.Sorted(maps.Keys(s.Properties))
	if near := nearest(name, known); near != "" {
		return text, near
	}
	switch {
	case len(known) == 1:
		return text + "; the only field here is " + known[0], ""
	case len(known) <= maxListed:
		return text + "; the fields here are " + strings.Join(known, ", "), ""
	}
	return text, ""
}

// nearest returns the known word a person most likely meant, or "" when none is close enough to be a typing mistake: one
// letter in three.
func nearest(word string, known []string) string {
	best, bound := "", len(word)/3
	for _, candidate := range known {
		if d := finding.Distance(strings.ToLower(word), strings.ToLower(candidate), bound); d <= bound {
			best, bound = candidate, d-1
		}
	}
	return best
}
