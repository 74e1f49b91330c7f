package schema

import (
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Document describes the values of a chart and its subcharts to an editor, as JSON Schema draft-07. References lead to the
// definitions, which belong to the top of the document that the schema becomes a part of.
//
// A person writes some of the values only, and the rest comes from the chart's defaults and from other fields. So it leaves out what
// can be judged of all values alone, such as required keys, and allows a null everywhere, which removes a default.
func (k *Checker) Document(c *chart.Chart) (schema, definitions map[string]any, err error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, nil, err
	}
	w := documentWriter{schemas: p.schemas, definitions: map[string]any{}}
	defaults, shared := p.root.defaults(), map[string]any{}
	p.root.collectGlobals(shared)
	defaults[chartutil.GlobalKey] = shared
	addKeysRead(defaults, p.reads(), nil)
	parts := append(w.chart(p.root, c.Ref.Name), suggestions(defaults))
	return map[string]any{"allOf": parts}, w.definitions, nil
}

// maxKeyDepth is how deep keys that only templates read are listed. Below it, those of helpers that call themselves multiply.
const maxKeyDepth = 7

// addKeysRead adds the keys that templates ask for and that have no default.
func addKeysRead(defaults map[string]any, tree *reads.Tree, at []string) {
	for _, key := range tree.Keys(at) {
		below, isTable := defaults[key].(map[string]any)
		if len(at) >= maxKeyDepth || key == chartutil.GlobalKey && len(at) > 0 || !isTable && defaults[key] != nil {
			continue
		}
		if !isTable {
			below = map[string]any{}
		}
		if addKeysRead(below, tree, join(at, key)); isTable || len(below) > 0 {
			defaults[key] = below
		} else {
			defaults[key] = nil
		}
	}
}

// suggestions describes default values, so that an editor completes keys that no schema names.
func suggestions(value any) any {
	table, ok := value.(map[string]any)
	switch {
	case value == nil:
		return map[string]any{}
	case !ok:
		return map[string]any{"default": value}
	}
	properties := make(map[string]any, len(table))
	for key, below := range table {
		properties[key] = suggestions(below)
	}
	return map[string]any{"properties": properties}
}

// documentWriter puts the schemas of a chart and its subcharts into one document.
type documentWriter struct {
	schemas     compiledSchemas
	definitions map[string]any
}

// chart returns the schema of a chart, and one with those of its subcharts.
func (w *documentWriter) chart(o *outline, name string) []any {
	var parts []any
	if found := w.schemas.get(o.schema); found != nil && found.schema != nil {
		t := translator{documentWriter: w, name: name, roots: map[string]any{}, names: map[string]string{}}
		for address, document := range found.documents {
			if base, err := url.Parse(address); err == nil {
				t.roots[address] = document
				t.index(document, base)
			}
		}
		parts = append(parts, t.reference(schemaURL))
	}
	below := map[string]any{}
	for _, sub := range o.subcharts {
		if schemas := w.chart(sub.of, name+"."+sub.name); len(schemas) > 0 {
			below[sub.name] = combined(map[string]any{}, schemas)
		}
	}
	if len(below) > 0 {
		parts = append(parts, map[string]any{"properties": below})
	}
	return parts
}

// translator rewrites one schema, of any draft.
type translator struct {
	*documentWriter
	name string
	// roots are the schemas that references lead to: documents, parts with an $id of their own, and anchors.
	roots map[string]any
	// names are those of the definitions by the reference that led there.
	names map[string]string
}

// index finds the parts of a document that have an address of their own.
func (t *translator) index(node any, base *url.URL) {
	switch node := node.(type) {
	case map[string]any:
		base = baseOf(node, base)
		if _, known := node["$id"]; known {
			t.roots[base.String()] = node
		}
		for _, keyword := range []string{"$anchor", "$dynamicAnchor"} {
			if anchor, ok := node[keyword].(string); ok {
				t.roots[base.String()+"#"+anchor] = node
			}
		}
		for _, child := range node {
			t.index(child, base)
		}
	case []any:
		for _, child := range node {
			t.index(child, base)
		}
	}
}

// baseOf returns what the references in a schema are relative to.
func baseOf(schema map[string]any, base *url.URL) *url.URL {
	if id, ok := schema["$id"].(string); ok {
		if own, err := base.Parse(id); err == nil {
			own.Fragment = ""
			return own
		}
	}
	return base
}

// reference returns a reference to the definition that an address leads to. One that leads nowhere allows everything.
func (t *translator) reference(address string) any {
	name, known := t.names[address]
	if !known {
		document, fragment, _ := strings.Cut(address, "#")
		target, found := t.roots[address]
		if !found && (fragment == "" || strings.HasPrefix(fragment, "/")) {
			target, found = values.Lookup(t.roots[document], pointer(fragment))
		}
		base, err := url.Parse(document)
		if !found || err != nil {
			return map[string]any{}
		}
		name = t.free(fragment)
		t.names[address], t.definitions[name] = name, nil // A schema may refer to itself.
		t.definitions[name] = t.schema(target, base)
	}
	return map[string]any{"$ref": "#/definitions/" + name}
}

// free returns a name for a definition that no other has.
func (t *translator) free(fragment string) string {
	name := t.name
	if fragment != "" {
		name += "." + regexp.MustCompile(`[^\w.-]+`).ReplaceAllString(path.Base(fragment), "-")
	}
	for i, base := 2, name; ; i++ {
		if _, taken := t.definitions[name]; !taken {
			return name
		}
		name = base + "-" + strconv.Itoa(i)
	}
}

// schema translates a schema. Keywords that judge a value as a whole are left out.
func (t *translator) schema(node any, base *url.URL) any {
	from, ok := node.(map[string]any)
	if !ok {
		return node // true and false are schemas too.
	}
	base = baseOf(from, base)
	to, all := map[string]any{}, []any{}
	for keyword, value := range from {
		switch keyword {
		case "$ref", "$dynamicRef", "$recursiveRef":
			if text, ok := value.(string); ok {
				if address, err := base.Parse(text); err == nil {
					all = append(all, t.reference(address.String()))
				}
			}
		case "allOf":
			all = append(all, t.each(value, base)...)
		case "anyOf", "oneOf": // Without the required keys, several of oneOf may match.
			all = append(all, map[string]any{"anyOf": t.each(value, base)})
		case "properties", "patternProperties":
			to[keyword] = t.below(value, base)
		case "additionalProperties":
			to[keyword] = t.schema(value, base)
		case "items":
			if _, tuple := value.([]any); !tuple && from["prefixItems"] == nil {
				to[keyword] = t.schema(value, base)
			}
		default:
			maps.Copy(to, plain(keyword, value))
		}
	}
	return combined(to, all)
}

// combined returns a schema that others hold as well. A reference stands alone, since draft-07 reads nothing beside it.
func combined(schema map[string]any, all []any) any {
	switch {
	case len(all) == 0:
		return schema
	case len(all) == 1 && len(schema) == 0:
		return all[0]
	}
	schema["allOf"] = all
	return schema
}

func (t *translator) each(value any, base *url.URL) []any {
	schemas := list(value)
	out := make([]any, len(schemas))
	for i, each := range schemas {
		out[i] = t.schema(each, base)
	}
	return out
}

func (t *translator) below(value any, base *url.URL) map[string]any {
	schemas, _ := value.(map[string]any)
	out := make(map[string]any, len(schemas))
	for key, each := range schemas {
		out[key] = t.schema(each, base)
	}
	return out
}

// plain translates a keyword without schemas in it; nothing for one that is left out.
func plain(keyword string, value any) map[string]any {
	switch keyword {
	case "type":
		if name, ok := value.(string); ok {
			value = []any{name}
		}
		return map[string]any{keyword: withNull(value, "null")}
	case "enum":
		return map[string]any{keyword: withNull(value, nil)}
	case "const":
		return map[string]any{"enum": withNull([]any{value}, nil)}
	case "exclusiveMinimum", "exclusiveMaximum":
		if _, old := value.(bool); old {
			return nil // Draft-04 says it of the keyword beside it.
		}
		return map[string]any{keyword: value}
	case "title", "description", "default", "examples", "format", "pattern", "minLength", "maxLength",
		"minimum", "maximum", "multipleOf", "minItems", "maxItems", "uniqueItems":
		return map[string]any{keyword: value}
	}
	return nil
}

func withNull(value, null any) []any {
	options := list(value)
	if slices.Contains(options, null) {
		return options
	}
	return append(slices.Clip(options), null)
}
