package build

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"

	nodes "go.yaml.in/yaml/v3"
)

// originKey is a field of the marked copy of a resource; its mark tells the document that the resource began as.
const originKey = "portcullisOrigin"

const markPrefix = "portcullis-mark-"

// marks knows the origin behind each mark. A mark is a text that takes the place of a value while Kustomize moves it.
type marks struct {
	// markers has one for each text, in the order in which they were read, however late each is marked.
	markers []*marker
	pattern *regexp.Regexp
}

// marker marks the values of one text.
type marker struct {
	first   int64
	origins []*origin
}

// marksPerText is more than a text of maxFileSize has values.
const marksPerText = 100_000_000

func (m *marks) marker() *marker {
	next := &marker{first: int64(len(m.markers)) * marksPerText}
	m.markers = append(m.markers, next)
	return next
}

// copied returns a text whose marked form is made when a position is first needed.
func (m *marks) copied(text []byte, roots []*nodes.Node, at place, as role) copied {
	reserved := m.marker()
	return copied{text, sync.OnceValue(func() []byte {
		if marked, err := reserved.copyOf(roots, at, as); err == nil {
			return marked
		}
		return text
	})}
}

func (m *marks) origin(number int64) *origin {
	if text := number / marksPerText; text < int64(len(m.markers)) && number%marksPerText < int64(len(m.markers[text].origins)) {
		return m.markers[text].origins[number%marksPerText]
	}
	return nil
}

func newMarks() *marks { return &marks{pattern: regexp.MustCompile(markPrefix + `(\d+)-`)} }

func (m *marker) add(o *origin) string {
	m.origins = append(m.origins, o)
	return markPrefix + strconv.FormatInt(m.first+int64(len(m.origins)-1), 10) + "-"
}

// find returns the number of the mark in a text. A Secret holds it in base64.
func (m *marks) find(text string) (int64, bool) {
	if !strings.Contains(text, markPrefix) {
		decoded, err := base64.StdEncoding.DecodeString(text)
		if err != nil || !bytes.Contains(decoded, []byte(markPrefix)) {
			return 0, false
		}
		text = string(decoded)
	}
	found := m.pattern.FindStringSubmatch(text)
	if found == nil {
		return 0, false
	}
	number, err := strconv.ParseInt(found[1], 10, 64)
	return number, err == nil && m.origin(number) != nil
}

// role is what Kustomize reads a text as.
type role int

const (
	asResource role = iota
	asPatch
)

// copyOf returns a text with a mark in place of every value that Kustomize does not need itself.
func (m *marker) copyOf(roots []*nodes.Node, at place, as role) ([]byte, error) {
	var out bytes.Buffer
	encoder := nodes.NewEncoder(&out)
	for _, root := range roots {
		o := &origin{place: at, at: root, value: root}
		marked := m.document(o, as)
		if as == asPatch && root.Kind == nodes.SequenceNode {
			marked = m.operations(o)
		}
		if err := encoder.Encode(marked); err != nil {
			return nil, fmt.Errorf("mark a document of %s: %w", at.file, err)
		}
	}
	if err := encoder.Close(); err != nil {
		return nil, fmt.Errorf("mark the documents of %s: %w", at.file, err)
	}
	return out.Bytes(), nil
}

// document marks a resource or a strategic merge patch. The items of a List are resources of their own.
func (m *marker) document(o *origin, as role) *nodes.Node {
	root := o.value
	if root.Kind != nodes.MappingNode {
		return bare(root)
	}
	out := &nodes.Node{Kind: root.Kind, Tag: root.Tag, Anchor: root.Anchor}
	list := strings.HasSuffix(text(root, "kind"), "List")
	keep := keptKeys(text(root, "apiVersion"), text(root, "kind"))
	for i := 0; i+1 < len(root.Content); i += 2 {
		key, value := root.Content[i], root.Content[i+1]
		below := o.child(key.Value, key, value)
		switch {
		case key.Value == "apiVersion" || key.Value == "kind" || key.Value == "metadata" || keep == nil:
			value = bare(value)
		case list && key.Value == "items" && value.Kind == nodes.SequenceNode:
			value = m.items(below, as)
		default:
			value = m.value(below, keep)
		}
		out.Content = append(out.Content, bare(key), value)
	}
	if as == asResource && !list {
		out.Content = append(out.Content, scalar(originKey), scalar(m.add(o)))
	}
	return out
}

func (m *marker) items(o *origin, as role) *nodes.Node {
	out := &nodes.Node{Kind: nodes.SequenceNode, Anchor: o.value.Anchor}
	for _, item := range o.value.Content {
		out.Content = append(out.Content, m.document(&origin{place: o.place, at: item, value: item}, as))
	}
	return out
}

// value marks the scalars below a value. A null stays, since a patch deletes with it.
func (m *marker) value(o *origin, keep map[string]bool) *nodes.Node {
	v := o.value
	switch v.Kind {
	case nodes.ScalarNode:
		if v.Tag == "!!null" || v.Value == "" && v.Style == 0 {
			return bare(v)
		}
		marked := scalar(m.add(o))
		marked.Anchor = v.Anchor
		return marked
	case nodes.MappingNode:
		inList := o.key == ""
		out := &nodes.Node{Kind: v.Kind, Anchor: v.Anchor}
		for i := 0; i+1 < len(v.Content); i += 2 {
			key, below := v.Content[i], v.Content[i+1]
			if key.Value == "<<" || strings.HasPrefix(key.Value, "$") || inList && keep[key.Value] {
				out.Content = append(out.Content, bare(key), bare(below))
				continue
			}
			out.Content = append(out.Content, bare(key), m.value(o.child(key.Value, key, below), keep))
		}
		return out
	case nodes.SequenceNode:
		out := &nodes.Node{Kind: v.Kind, Anchor: v.Anchor}
		for _, item := range v.Content {
			out.Content = append(out.Content, m.value(o.child("", item, item), keep))
		}
		return out
	default:
		return bare(v)
	}
}

// operations marks the values of a JSON patch. Tests are left out: they would compare marks with values.
func (m *marker) operations(o *origin) *nodes.Node {
	out := &nodes.Node{Kind: nodes.SequenceNode}
	for _, operation := range o.value.Content {
		path := text(operation, "path")
		if text(operation, "op") == "test" {
			continue
		}
		key, value, ok := child(operation, "value")
		if !ok || strings.HasPrefix(path, "/metadata") || path == "/kind" || path == "/apiVersion" {
			out.Content = append(out.Content, bare(operation))
			continue
		}
		marked := &nodes.Node{Kind: nodes.MappingNode}
		for i := 0; i+1 < len(operation.Content); i += 2 {
			if operation.Content[i].Value != "value" {
				marked.Content = append(marked.Content, bare(operation.Content[i]), bare(operation.Content[i+1]))
			}
		}
		written := &origin{place: o.place, key: lastKey(path), at: key, value: value}
		marked.Content = append(marked.Content, scalar("value"), m.value(written, map[string]bool{}))
		out.Content = append(out.Content, marked)
	}
	return out
}

// lastKey returns the key a JSON pointer ends with, empty for an item of a list.
func lastKey(pointer string) string {
	key := pointer[strings.LastIndex(pointer, "/")+1:]
	if _, err := strconv.Atoi(key); err == nil || key == "-" {
		return ""
	}
	return strings.NewReplacer("~1", "/", "~0", "~").Replace(key)
}

// keptKeys are the keys by which Kustomize merges the lists of a built-in kind; a custom resource has none. It is nil for a
// definition, whose schema has thousands of values.
func keptKeys(apiVersion, kind string) map[string]bool {
	if kind == "CustomResourceDefinition" {
		return nil
	}
	group, _, grouped := strings.Cut(apiVersion, "/")
	if grouped && strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
		return map[string]bool{}
	}
	kept := map[string]bool{}
	for _, key := range []string{
		"name", "containerPort", "protocol", "port", "mountPath", "devicePath", "ip", "key", "topologyKey", "type", "uid",
		"whenUnsatisfiable", "resourceClaimName", "request",
	} {
		kept[key] = true
	}
	return kept
}

// bare copies a node without its comments, which cost time and matter to no build.
func bare(n *nodes.Node) *nodes.Node {
	out := &nodes.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value, Anchor: n.Anchor, Alias: n.Alias}
	for _, child := range n.Content {
		out.Content = append(out.Content, bare(child))
	}
	return out
}

func scalar(value string) *nodes.Node {
	return &nodes.Node{Kind: nodes.ScalarNode, Tag: "!!str", Value: value}
}
