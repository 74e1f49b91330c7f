package applicationset

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"

	"github.com/Masterminds/sprig/v3"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A mark stands for a parameter that only Argo CD knows.
const markStart, markEnd = values.MarkStart, values.MarkEnd

func mark(name string) string { return markStart + strings.TrimSpace(name) + markEnd }

// HasMark reports whether a text has the mark of a parameter that is not known.
func HasMark(text string) bool { return strings.Contains(text, markStart) }

// Unmarked returns a text that a person wrote without what would pass for a mark.
func Unmarked(text []byte) []byte { return bytes.ReplaceAll(text, []byte(markStart), []byte("[")) }

// Example returns a name that a text may have once its marks are known.
func Example(text string) string {
	if !HasMark(text) {
		return text
	}
	return normalize(strings.NewReplacer(markStart, "", markEnd, "").Replace(text))
}

// Pattern returns a path.Match pattern of the names that a text may have once its marks are known.
func Pattern(text string) string {
	return regexp.MustCompile(markStart+"[^"+markEnd+"]*"+markEnd).ReplaceAllLiteralString(text, "*")
}

// renderer puts parameters into texts.
type renderer struct {
	goTemplate bool
	options    []string
}

func newRenderer(spec map[string]any) renderer {
	r := renderer{goTemplate: spec["goTemplate"] == true}
	for _, option := range list(spec["goTemplateOptions"]) {
		r.options = append(r.options, text(option))
	}
	return r
}

// renderTree renders every text of a tree, keys too. An error comes with its field.
func (r renderer) renderTree(tree map[string]any, field string, p parameters) (out map[string]any, at string, err error) {
	out = make(map[string]any, len(tree))
	for _, key := range slices.Sorted(maps.Keys(tree)) {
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

func (r renderer) renderValue(value any, field string, p parameters) (out any, at string, err error) {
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
func (r renderer) render(text string, p parameters) (string, error) {
	switch {
	case !strings.Contains(text, "{{"):
		return text, nil
	case r.goTemplate:
		return r.execute(text, p)
	}
	return regexp.MustCompile(`\{\{[^{}]*\}\}`).ReplaceAllStringFunc(text, func(found string) string {
		name := strings.TrimSpace(found[2 : len(found)-2])
		if value, known := p.values[name].(string); known {
			return value
		}
		if p.open {
			return mark(name)
		}
		return found
	}), nil
}

// execute runs a Go template.
func (r renderer) execute(text string, p parameters) (string, error) {
	parsed, err := template.New("").Funcs(functions()).Option(r.options...).Parse(text)
	if err != nil {
		return "", templateError(err)
	}
	if p.open {
		if name := hide(parsed.Root, p.values); name != "" {
			return mark(name), nil
		}
	}
	var out strings.Builder
	if err := parsed.Execute(&out, p.values); err != nil {
		return "", templateError(err)
	}
	return out.String(), nil
}

// templateError returns what is wrong without the name that the template package gives a text.
func templateError(err error) error {
	message := regexp.MustCompile(`^template: :?[\d:]*( executing "" at )?(: )?`).ReplaceAllString(err.Error(), "")
	return errors.New(strings.TrimPrefix(message, " ")) //nolint:err113 // it is what a person reads
}

// hide puts a mark in place of each part of a template that depends on a parameter which is not known. It returns the parameter where all
// of the template depends on it, by a variable.
func hide(in *parse.ListNode, known map[string]any) (whole string) {
	if in == nil {
		return ""
	}
	for i, node := range in.Nodes {
		var pipe *parse.PipeNode
		var block *parse.ListNode
		switch n := node.(type) {
		case *parse.ActionNode:
			pipe = n.Pipe
		case *parse.IfNode:
			pipe, block = n.Pipe, n.List
			whole = cmp.Or(whole, hide(n.List, known), hide(n.ElseList, known))
		case *parse.RangeNode: // What is below an item counts as not known either.
			pipe, block = n.Pipe, n.List
			whole = cmp.Or(whole, hide(n.List, known), hide(n.ElseList, known))
		case *parse.WithNode:
			pipe, block = n.Pipe, n.List
			whole = cmp.Or(whole, hide(n.List, known), hide(n.ElseList, known))
		default:
			continue
		}
		if name := unknownIn(pipe, known); name != "" {
			if len(pipe.Decl) > 0 {
				whole = name
			}
			in.Nodes[i] = &parse.TextNode{NodeType: parse.NodeText, Pos: node.Position(), Text: []byte(markOf(name, block))}
		}
	}
	return whole
}

// markOf returns the mark for a part of a template. Lines that a condition decides are left out, with a mark behind them.
func markOf(name string, block *parse.ListNode) string {
	if block == nil || len(block.Nodes) == 0 {
		return mark(name)
	}
	if first, ok := block.Nodes[0].(*parse.TextNode); !ok || !bytes.HasPrefix(bytes.TrimLeft(first.Text, " \t"), []byte("\n")) {
		return mark(name)
	}
	return gap + mark(name)
}

// gap starts a comment of YAML.
const gap = " # "

// HasGap reports whether lines of a text are left out, since only Argo CD knows whether they are there.
func HasGap(text string) bool { return strings.Contains(text, gap+markStart) }

// unknownIn returns the first parameter of a pipeline that is not known, empty for none.
func unknownIn(node parse.Node, known map[string]any) string {
	var path []string
	switch n := node.(type) {
	case *parse.PipeNode:
		for _, command := range n.Cmds {
			for _, argument := range command.Args {
				if name := unknownIn(argument, known); name != "" {
					return name
				}
			}
		}
		return ""
	case *parse.ChainNode:
		return unknownIn(n.Node, known)
	case *parse.DotNode:
		return "parameters"
	case *parse.FieldNode:
		path = n.Ident
	case *parse.VariableNode:
		if n.Ident[0] != "$" {
			return ""
		}
		if path = n.Ident[1:]; len(path) == 0 {
			return "parameters"
		}
	}
	if len(path) == 0 || known[path[0]] != nil {
		return ""
	}
	return strings.Join(path, ".")
}

// functions are those of a template: Sprig's without the ones that read the machine, and four of Argo CD's own.
func functions() template.FuncMap {
	out := sprig.TxtFuncMap()
	for _, name := range []string{"env", "expandenv", "getHostByName"} {
		delete(out, name)
	}
	out["normalize"] = normalize
	out["slugify"] = func(...any) string { return mark("slugify") }
	out["toYaml"] = func(value any) (string, error) {
		written, err := yaml.Marshal(value)
		return strings.TrimSuffix(string(written), "\n"), err
	}
	out["fromYaml"] = func(text string) (map[string]any, error) {
		value, err := readYAML([]byte(text))
		return table(value), err
	}
	out["fromYamlArray"] = func(text string) ([]any, error) {
		value, err := readYAML([]byte(text))
		return list(value), err
	}
	return out
}

// normalize returns a text as a DNS name.
func normalize(name string) string {
	name = regexp.MustCompile(`[^-a-z0-9.]`).ReplaceAllString(strings.ToLower(name), "-")
	return strings.Trim(name[:min(len(name), 253)], "-.")
}

// AsVariables returns a text with a variable in place of each mark.
func AsVariables(text string) string {
	if !HasMark(text) {
		return text
	}
	return regexp.MustCompile(markStart+"[^"+markEnd+"]*"+markEnd).ReplaceAllLiteralString(text, "${parameter}")
}

// Bind returns an Application whose marks have the values that make a text equal to a name, nil if there are none.
func Bind(application map[string]any, text, name string) map[string]any {
	marks := regexp.MustCompile(markStart + "[^" + markEnd + "]*" + markEnd)
	matcher, err := regexp.Compile("^" + marks.ReplaceAllLiteralString(regexp.QuoteMeta(text), "([^/]+)") + "$")
	if err != nil || !matcher.MatchString(name) {
		return nil
	}
	found := matcher.FindStringSubmatch(name)
	pairs := make([]string, 0, 2*len(found))
	for i, one := range marks.FindAllString(text, -1) {
		pairs = append(pairs, gap+one, gap+one, one, found[i+1])
	}
	return table(replaced(application, strings.NewReplacer(pairs...)))
}
