package report

import (
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	masked  = "[masked]"
	omitted = "…"
)

// leadingKey matches the indentation and the key of a line in block style.
var leadingKey = regexp.MustCompile(`^[\s-]*[\w./-]+:(\s|$)`)

// excerpts returns the lines of a file that may be printed, by their number. Whether a value is secret depends on the keys above
// it, so a line is printed only as far as the parser accounts for it, and ends at its first secret. With secret set, all values are.
func excerpts(text string, secret bool) map[int]string {
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")
	if strings.ContainsAny(text, "\r\u0085\u2028\u2029") {
		return nil // The parser counts these as line breaks, so its lines would not be ours.
	}
	out := map[int]string{}
	lines := strings.Split(text, "\n")
	for start := 0; start < len(lines); {
		end := start
		for end < len(lines) && !strings.HasPrefix(lines[end], "---") {
			end++
		}
		for number, line := range documentExcerpts(lines[start:end], nil, secret) {
			out[start+number] = line
		}
		start = end + 1
	}
	return out
}

// documentExcerpts is excerpts for one document, which stands at a path. Of one that is not valid YAML it returns only the keys.
func documentExcerpts(lines []string, at values.Path, secret bool) map[int]string {
	d := document{lines: lines, shown: map[int]string{}, settled: map[int]bool{}}
	var root nodes.Node
	decoder, err := values.YAMLNodes([]byte(strings.Join(lines, "\n")))
	if err != nil || decoder.Decode(&root) != nil {
		for i, line := range lines {
			if key := leadingKey.FindString(line); key == line && key != "" {
				d.shown[i+1] = key
			} else if key != "" {
				d.shown[i+1] = key + omitted
			}
		}
		return d.shown
	}
	for _, n := range root.Content {
		if n.Kind != nodes.ScalarNode { // Free text, such as an env file, has no keys to judge by.
			d.visit(n, at, secret)
		}
	}
	return d.shown
}

// document collects the printable lines of a YAML document.
type document struct {
	lines []string
	shown map[int]string
	// settled are the lines that are already cut or left out.
	settled map[int]bool
}

// visit goes through the nodes in the order of the text.
func (d *document) visit(n *nodes.Node, at values.Path, secret bool) {
	d.reach(n)
	switch n.Kind {
	case nodes.MappingNode:
		d.visitMapping(n, at, secret)
	case nodes.SequenceNode:
		for i, item := range n.Content {
			d.visit(item, at, secret || i > 0 && values.FollowsCredentialFlag([]any{n.Content[i-1].Value, item.Value}, 1))
		}
	case nodes.ScalarNode:
		d.visitScalar(n, at, secret)
	case nodes.DocumentNode, nodes.AliasNode: // Neither has a value of its own on its line.
	}
}

func (d *document) visitMapping(n *nodes.Node, at values.Path, secret bool) {
	fields := map[string]string{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		fields[n.Content[i].Value] += n.Content[i+1].Value
	}
	isSecret := strings.HasPrefix(strings.ToLower(fields["kind"]), "secret")
	patchesData := strings.HasPrefix(fields["path"], "/data") || strings.HasPrefix(fields["path"], "/stringData")
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		d.reach(key)
		below := append(slices.Clip(at), key.Value)
		hide := secret || isSecret && !slices.Contains([]string{"apiVersion", "kind", "name", "type"}, key.Value)
		if key.Value == "value" { // A variable, a Helm parameter and a JSON patch name their value beside it.
			below, hide = append(below, fields["name"], fields["path"]), hide || patchesData
		}
		d.visit(value, below, hide)
	}
}

func (d *document) visitScalar(n *nodes.Node, at values.Path, secret bool) {
	switch {
	case n.Style&nodes.LiteralStyle != 0:
		d.visitBlock(n, at, secret)
	case secret, n.Anchor != "": // An alias may put an anchored value under any key.
		d.cut(n)
	case n.Tag != "!!bool" && n.Tag != "!!null" && values.Concealed(at, n.Value) != n.Value:
		d.cut(n)
	}
}

// cut ends the line of a node before it.
func (d *document) cut(n *nodes.Node) {
	if before, ok := d.before(n); ok {
		d.shown[n.Line], d.settled[n.Line] = before+masked, true
	}
}

// visitBlock reads a literal block as YAML, which is how ConfigMaps and Applications hold values, and kustomizations patches.
func (d *document) visitBlock(n *nodes.Node, at values.Path, secret bool) {
	inner := strings.Split(n.Value, "\n")
	for number, line := range documentExcerpts(inner, at, secret) {
		if n.Line+number > len(d.lines) {
			continue
		}
		if indent, ok := strings.CutSuffix(d.lines[n.Line+number-1], inner[number-1]); ok && strings.TrimSpace(indent) == "" {
			d.shown[n.Line+number] = indent + line
		}
	}
}

// reach makes the line of a node printable, unless it starts with the end of a value from an earlier line.
func (d *document) reach(n *nodes.Node) {
	if _, known := d.shown[n.Line]; known || d.settled[n.Line] {
		return
	}
	if before, ok := d.before(n); ok && strings.Trim(before, " \t-") == "" {
		d.shown[n.Line] = d.lines[n.Line-1]
	} else {
		d.settled[n.Line] = true
	}
}

// before returns what stands before a node on its line, unless that line is settled.
func (d *document) before(n *nodes.Node) (string, bool) {
	if n.Line < 1 || n.Line > len(d.lines) || d.settled[n.Line] {
		return "", false
	}
	line := []rune(d.lines[n.Line-1])
	return string(line[:min(max(n.Column-1, 0), len(line))]), true
}
