package build

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"sync"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// originKey is a field of the marked copy of a resource; its mark tells the document that the resource began as.
const originKey = "portcullisOrigin"

const markPrefix = "portcullis-mark-"

// marks are those of one text of the copy. A mark takes the place of a value while Kustomize moves it.
type marks struct {
	// id follows from the path in the copy, so that builds of the same files have the same marked copy.
	id string
	// order is the place of the text among all that were read.
	order int
	// origins has one for each mark, by its number.
	origins func() []*origin
	// source is nil for a text that is no YAML file or inline patch.
	source *markedSource
}

// markedSource is a text as it was written.
type markedSource struct {
	as    role
	roots func() []*nodes.Node
	place func() (place, bool)
}

func (c copied) hasSource() bool { return c.marks != nil && c.marks.source != nil }

func (p *planner) newMarks(target string) *marks {
	sum := sha256.Sum256([]byte(target))
	p.texts++
	return &marks{id: hex.EncodeToString(sum[:6]), order: p.texts}
}

// marker marks the values of one text.
type marker struct {
	id      string
	origins []*origin
}

func (m *marker) add(o *origin) string {
	m.origins = append(m.origins, o)
	return markPrefix + m.id + "-" + strconv.Itoa(len(m.origins)-1) + "-"
}

// markable returns a text whose marked form is made when a position is first needed. Its place is asked for even later, when a
// position lies in it, because the place of an inline patch takes another marked build.
func (p *planner) markable(target string, text []byte, as role, roots func() []*nodes.Node, at func() (place, bool)) copied {
	own := p.newMarks(target)
	own.source = &markedSource{as, roots, at}
	own.origins = sync.OnceValue(func() []*origin {
		m := &marker{id: own.id}
		if written, known := at(); known {
			m.documents(roots(), written, as)
		}
		return m.origins
	})
	return copied{text: text, marks: own, marked: sync.OnceValue(func() []byte {
		return p.repository.cache.marked.Get(memo.Sum(own.id, as == asPatch, text), func() []byte {
			documents, _ := parse(text) // It was checked when it was added.
			if marked, err := encode((&marker{id: own.id}).documents(documents, place{}, as)); err == nil {
				return marked
			}
			return text
		})
	})}
}

// mark is one that a marked build gave.
type mark struct {
	*marks
	number int
}

func (m mark) origin() *origin {
	if origins := m.origins(); m.number < len(origins) {
		return origins[m.number]
	}
	return nil
}

func compareMarks(a, b mark) int { return cmp.Or(a.order-b.order, a.number-b.number) }

// findMark returns the mark in a text. A Secret holds it in base64.
func findMark(text string, known map[string]*marks) (mark, bool) {
	_, rest, found := strings.Cut(text, markPrefix)
	if !found {
		decoded, err := base64.StdEncoding.DecodeString(text)
		if _, rest, found = strings.Cut(string(decoded), markPrefix); err != nil || !found {
			return mark{}, false
		}
	}
	id, rest, _ := strings.Cut(rest, "-")
	digits, _, _ := strings.Cut(rest, "-")
	number, err := strconv.Atoi(digits)
	return mark{known[id], number}, err == nil && known[id] != nil
}

// role is what Kustomize reads a text as.
type role int

const (
	asResource role = iota
	asPatch
)

// documents returns copies with a mark in place of every value that Kustomize does not need itself.
func (m *marker) documents(roots []*nodes.Node, at place, as role) []*nodes.Node {
	out := make([]*nodes.Node, len(roots))
	for i, root := range roots {
		o := &origin{place: at, at: root, value: root}
		if as == asPatch && root.Kind == nodes.SequenceNode {
			out[i] = m.operations(o)
		} else {
			out[i] = m.document(o, as)
		}
	}
	return out
}

func encode(roots []*nodes.Node) ([]byte, error) {
	var out bytes.Buffer
	encoder := nodes.NewEncoder(&out)
	for _, root := range roots {
		if err := encoder.Encode(root); err != nil {
			return nil, fmt.Errorf("write a marked document: %w", err)
		}
	}
	if err := encoder.Close(); err != nil {
		return nil, fmt.Errorf("write the marked documents: %w", err)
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
