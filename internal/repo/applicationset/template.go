package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"

	"github.com/portcullis-operator/portcullis/internal/budget"
)

// maxOutput is how many bytes all templates of a set may produce.
const maxOutput = 64 << 20

// renderer puts parameters into texts.
type renderer struct {
	goTemplate bool
	// missingKey is the last option of the set, empty for none.
	missingKey string
	budget     *budget.Budget
	// parsed has each text once, since every Application renders the same ones.
	parsed    map[string]parsedTemplate
	functions template.FuncMap
	// partial is set when a render leaves out more than values.
	partial bool
}

type parsedTemplate struct {
	template *template.Template
	root     *parse.ListNode
	err      error
}

// templateOptions are those that text/template takes. It panics on any other.
func templateOptions() []string {
	return []string{"missingkey=error", "missingkey=zero", "missingkey=default", "missingkey=invalid"}
}

// renderTree renders every text of a tree, keys too, and drops the keys that are null. An error comes with its field.
func (r *renderer) renderTree(
	tree map[string]any,
	field string,
	p parameters,
) (out map[string]any, at string, err error) {
	out = make(map[string]any, len(tree))
	for _, key := range slices.Sorted(maps.Keys(tree)) {
		if tree[key] == nil {
			continue
		}
		name, err := r.render(key, p)
		if err != nil {
			return nil, field, err
		}
		if out[name], at, err = r.renderValue(tree[key], field+"."+key, p); err != nil {
			return nil, at, err
		}
	}

	return out, "", nil
}

func (r *renderer) renderValue(value any, field string, p parameters) (out any, at string, err error) {
	switch v := value.(type) {
	case string:
		rendered, err := r.render(v, p)
		return rendered, field, err
	case map[string]any:
		return r.renderTree(v, field, p)
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			if items[i], at, err = r.renderValue(item, fmt.Sprintf("%s[%d]", field, i), p); err != nil {
				return nil, at, err
			}
		}
		return items, "", nil
	default:
		return value, "", nil
	}
}

// render puts parameters into a text. One that is not known becomes a mark, and so does what a condition on it decides.
func (r *renderer) render(text string, p parameters) (string, error) {
	switch {
	case !strings.Contains(text, "{{"):
		return text, nil
	case r.goTemplate:
		return r.execute(text, p, r.missingKey)
	case !closedTag.MatchString(text):
		return text, nil
	}
	return substitute(text, p)
}

var (
	closedTag   = regexp.MustCompile(`\{\{.*\}\}`)
	errOpenTag  = errors.New(`has "{{" without "}}"`)
	errorPrefix = regexp.MustCompile(`^template: :?[\d:]*( executing "" at )?(: )?`)
)

// substitute replaces the tags of a set without Go templates. One that names no parameter stays.
func substitute(text string, p parameters) (string, error) {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, "{{")
		out.WriteString(before)
		if !found {
			return out.String(), nil
		}

		tag, after, closed := strings.Cut(rest, "}}")
		if !closed {
			return "", errOpenTag
		}

		name := strings.TrimSpace(tag)
		if value, known := p.values[name].(string); known && name != "" {
			out.WriteString(value)
		} else if name != "" && p.unknownFlat(name, p.values) {
			out.WriteString(mark(name))
		} else {
			out.WriteString("{{" + tag + "}}")
		}

		text = after
	}
}

// execute runs a Go template.
func (r *renderer) execute(text string, p parameters, missingKey string) (string, error) {
	parsed := r.parse(text)
	if parsed.err != nil || parsed.root == nil {
		return "", parsed.err
	}

	h := hider{parameters: p}
	parsed.template.Root = h.hide(parsed.root, true)
	r.partial = r.partial || h.partial || h.whole != ""
	if h.whole != "" {
		return mark(h.whole), nil
	}
	if missingKey == "" {
		missingKey = "missingkey=default"
	}

	out, err := r.budget.Execute(parsed.template.Option(missingKey), p.values)
	if err != nil && !errors.Is(err, budget.ErrLimit) {
		return "", templateError(err)
	}

	return out, err
}

func (r *renderer) parse(text string) parsedTemplate {
	out, known := r.parsed[text]
	if known {
		return out
	}
	if r.functions == nil {
		r.functions = r.budget.Bound(functions())
	}

	out.template, out.err = template.New("").Funcs(r.functions).Parse(text)
	if out.err != nil {
		out.err = templateError(out.err)
	} else if out.template.Tree != nil {
		budget.CountSteps(out.template)
		out.root = out.template.Root
	}

	r.parsed[text] = out
	return out
}

// templateError returns what is wrong without the name that the template package gives a text.
func templateError(err error) error {
	return errors.New(strings.TrimPrefix(errorPrefix.ReplaceAllString(err.Error(), ""), " "))
}
