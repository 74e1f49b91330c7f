package definition

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
)

// maxBroken is how many broken items of one list, those of the lists in it included, are told of. The API server's library
// compares every error with all others, so that thousands take minutes, and its rules take their time for each item.
const maxBroken = 100

// lists is where a definition has lists: below some fields, or here.
type lists struct {
	fields map[string]*lists
	// item checks an item by itself, without the lists in it, which are in items. It is nil where there is no list here.
	item  validation.SchemaValidator
	items *lists
	most  int // items; negative without a bound
}

// listsOf returns the lists of a schema, nil for none, and the schema without what it says of their items.
func listsOf(schema apiextensions.JSONSchemaProps) (*lists, apiextensions.JSONSchemaProps, error) {
	if schema.Items != nil && schema.Items.Schema != nil {
		below, single, err := listsOf(*schema.Items.Schema)
		if err != nil {
			return nil, schema, err
		}
		item, _, err := validation.NewSchemaValidator(&single)
		if err != nil {
			return nil, schema, fmt.Errorf("compile the schema of a list: %w", err)
		}
		found := &lists{item: item, items: below, most: -1}
		if schema.MaxItems != nil {
			found.most = int(*schema.MaxItems)
		}
		schema.Items = &apiextensions.JSONSchemaPropsOrArray{Schema: &apiextensions.JSONSchemaProps{XPreserveUnknownFields: new(true)}}
		return found, schema, nil
	}
	found := &lists{fields: map[string]*lists{}}
	schema.Properties = maps.Clone(schema.Properties)
	for name, property := range schema.Properties {
		below, single, err := listsOf(property)
		if err != nil {
			return nil, schema, err
		}
		if schema.Properties[name] = single; below != nil {
			found.fields[name] = below
		}
	}
	if len(found.fields) == 0 {
		return nil, schema, nil
	}
	return found, schema, nil
}

// trim is that of the kind's lists. Few objects have enough items to need them compiled.
func (k *kind) trim(content map[string]any) map[string]any {
	if countItems(content) <= maxBroken {
		return content
	}
	return k.lists().trim(content)
}

// countItems returns how many items all lists in a value have, whether or not the definition knows them.
func countItems(value any) int {
	total := 0
	switch v := value.(type) {
	case map[string]any:
		for _, below := range v {
			total += countItems(below)
		}
	case []any:
		total = len(v)
		for _, item := range v {
			total += countItems(item)
		}
	}
	return total
}

// trim returns content with its lists cut behind the first item past their bound, and behind the last broken one that is
// told of. Equal lists are cut at the same place. The content is not changed.
func (l *lists) trim(content map[string]any) map[string]any {
	if l.count(content) <= maxBroken {
		return content
	}
	out, _ := l.cut(content, nil).(map[string]any)
	return out
}

// count returns how many items the lists of a value have.
func (l *lists) count(value any) int {
	if l == nil {
		return 0
	}
	total := 0
	switch v := value.(type) {
	case map[string]any:
		for name, below := range l.fields {
			total += below.count(v[name])
		}
	case []any:
		total = len(v)
		for _, item := range v {
			total += l.items.count(item)
		}
	}
	return total
}

// cut trims a value below a list with so many broken items so far; broken is nil outside of any.
func (l *lists) cut(value any, broken *int) any {
	if l == nil {
		return value
	}
	switch v := value.(type) {
	case map[string]any:
		out := maps.Clone(v)
		for _, name := range slices.Sorted(maps.Keys(l.fields)) {
			if child, there := v[name]; there {
				out[name] = l.fields[name].cut(child, broken)
			}
		}
		return out
	case []any:
		if broken == nil {
			broken = new(int)
		}
		return l.cutItems(v, broken)
	}
	return value
}

func (l *lists) cutItems(list []any, broken *int) []any {
	if l.item == nil {
		return list // The definition has a map here.
	}
	out := make([]any, 0, len(list))
	for i, item := range list {
		if *broken >= maxBroken || l.most >= 0 && i > l.most {
			break
		}
		if !l.item.Validate(item).IsValid() {
			*broken++
		}
		out = append(out, l.items.cut(item, broken))
	}
	return out
}
