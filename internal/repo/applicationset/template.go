package applicationset

import (
	"cmp"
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

// The limit on the output of all templates of one ApplicationSet.
const (
	maxOutputMiB   = 64
	maxOutputBytes = maxOutputMiB << 20
)

var (
	errUnclosedTag = errors.New(`has "{{" without "}}"`)

	// closedTag matches a complete tag, such as {{name}}.
	closedTag = regexp.MustCompile(`\{\{.*\}\}`)
	// templateErrorPrefix matches the position in an error of text/template: `template: :1:3: executing "" at `.
	templateErrorPrefix = regexp.MustCompile(`^template: :?[\d:]*( executing "" at )?(: )?`)
)

// renderer fills parameters into the strings of an ApplicationSet. An unknown parameter becomes a mark, a placeholder
// such as ⟦name⟧.
type renderer struct {
	// goTemplate selects Go templates ({{ .name }}) in place of plain substitution ({{name}}).
	goTemplate bool
	// missingKeyOption is the last of spec.goTemplateOptions, or empty.
	missingKeyOption string
	// budget stops a template that runs or prints without end.
	budget *budget.Budget
	// parsed caches templates by their source, because every Application renders the same strings.
	parsed map[string]parsedTemplate
	// functions is built when the first template is parsed.
	functions template.FuncMap
	// partial is set when a render drops a whole block that depends on an unknown parameter.
	partial bool
}

// parsedTemplate is the result of parsing one string.
type parsedTemplate struct {
	template *template.Template
	// originalRoot keeps the parse tree, because each render gives the template a rewritten one.
	originalRoot *parse.ListNode
	err          error
}

// templateOptions lists the options that text/template accepts. It panics on any other.
func templateOptions() []string {
	return []string{"missingkey=error", "missingkey=zero", "missingkey=default", "missingkey=invalid"}
}

// renderMap renders every string in a map, including the keys, and drops the entries that are null.
func (r *renderer) renderMap(
	entries map[string]any,
	field string,
	params parameters,
) (rendered map[string]any, failedField string, err error) {
	rendered = make(map[string]any, len(entries))
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		if entries[key] == nil {
			continue
		}

		renderedKey, err := r.render(key, params)
		if err != nil {
			return nil, field, err
		}
		renderedValue, failedField, err := r.renderValue(entries[key], field+"."+key, params)
		if err != nil {
			return nil, failedField, err
		}
		rendered[renderedKey] = renderedValue
	}
	return rendered, "", nil
}

func (r *renderer) renderValue(value any, field string, params parameters) (result any, failedField string, err error) {
	switch typed := value.(type) {
	case string:
		rendered, err := r.render(typed, params)
		return rendered, field, err
	case map[string]any:
		return r.renderMap(typed, field, params)
	case []any:
		items := make([]any, len(typed))
		for i, item := range typed {
			items[i], failedField, err = r.renderValue(item, fmt.Sprintf("%s[%d]", field, i), params)
			if err != nil {
				return nil, failedField, err
			}
		}
		return items, "", nil
	default:
		return value, "", nil
	}
}

// render fills the parameters into one string.
func (r *renderer) render(source string, params parameters) (string, error) {
	switch {
	case !strings.Contains(source, "{{"):
		return source, nil
	case r.goTemplate:
		return r.executeGoTemplate(source, params, r.missingKeyOption)
	case closedTag.MatchString(source):
		return substituteTags(source, params)
	default:
		return source, nil
	}
}

// substituteTags replaces tags such as {{name}} in an ApplicationSet without Go templates.
func substituteTags(source string, params parameters) (string, error) {
	var result strings.Builder
	for {
		before, rest, opened := strings.Cut(source, "{{")
		result.WriteString(before)
		if !opened {
			return result.String(), nil
		}

		tag, after, closed := strings.Cut(rest, "}}")
		if !closed {
			return "", errUnclosedTag
		}
		result.WriteString(resolveTag(tag, params))
		source = after
	}
}

// resolveTag returns the replacement for the content of a tag. As in Argo CD, a tag that names no parameter stays.
func resolveTag(tag string, params parameters) string {
	if name := strings.TrimSpace(tag); name != "" {
		if value, known := params.values[name].(string); known {
			return value
		}
		if params.isUnknownName(name, params.values) {
			return mark(name)
		}
	}
	return "{{" + tag + "}}"
}

// executeGoTemplate runs a Go template, after replacing the actions that need an unknown parameter with marks.
func (r *renderer) executeGoTemplate(source string, params parameters, missingKeyOption string) (string, error) {
	parsed := r.parseOnce(source)
	if parsed.err != nil {
		return "", parsed.err
	}
	if parsed.originalRoot == nil {
		return "", nil
	}

	const dotIsRoot = true
	rewriter := templateRewriter{params: params}
	parsed.template.Root = rewriter.rewriteBlock(parsed.originalRoot, dotIsRoot)
	if rewriter.taintedBy != "" {
		r.partial = true
		return mark(rewriter.taintedBy), nil
	}
	if rewriter.droppedBlock {
		r.partial = true
	}

	// The cached template still has the option of its last render.
	parsed.template.Option(cmp.Or(missingKeyOption, "missingkey=default"))

	rendered, err := r.budget.Execute(parsed.template, params.values)
	if err != nil && !errors.Is(err, budget.ErrLimit) {
		return "", withoutTemplatePosition(err)
	}
	return rendered, err
}

func (r *renderer) parseOnce(source string) parsedTemplate {
	if cached, found := r.parsed[source]; found {
		return cached
	}
	if r.functions == nil {
		r.functions = r.budget.Bound(templateFunctions())
	}

	var parsed parsedTemplate
	compiled, err := template.New("").Funcs(r.functions).Parse(source)
	if err != nil {
		parsed = parsedTemplate{err: withoutTemplatePosition(err)}
	} else if compiled.Tree != nil {
		budget.CountSteps(compiled)
		parsed = parsedTemplate{template: compiled, originalRoot: compiled.Root}
	}

	r.parsed[source] = parsed
	return parsed
}

// withoutTemplatePosition drops the position from an error. It is relative to one string, and not to the user's file.
func withoutTemplatePosition(err error) error {
	cause := templateErrorPrefix.ReplaceAllString(err.Error(), "")
	return errors.New(strings.TrimPrefix(cause, " "))
}
