//go:build bridge

package published_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"
)

// entry is a key of a values file with its value.
type entry struct {
	table, key, value *nodes.Node
	// parent is the entry around the table, nil at the top.
	parent *entry
}

func entriesOf(n *nodes.Node, parent *entry) []*entry {
	var out []*entry
	for i, child := range n.Content {
		switch {
		case n.Kind != nodes.MappingNode:
			out = append(out, entriesOf(child, parent)...)
		case i%2 == 1:
			e := &entry{table: n, key: n.Content[i-1], value: child, parent: parent}
			out = append(append(out, e), entriesOf(child, e)...)
		}
	}
	return out
}

func (e *entry) String() string {
	if e.parent == nil {
		return e.key.Value
	}
	return e.parent.String() + "." + e.key.Value
}

func (e *entry) remove() {
	at := slices.Index(e.table.Content, e.key)
	e.table.Content = slices.Delete(e.table.Content, at, at+2)
}

func hasKey(table *nodes.Node, key string) bool {
	return slices.ContainsFunc(entriesOf(table, nil), func(e *entry) bool { return e.table == table && e.key.Value == key })
}

// slipKind is a mistake that people make. Make reports false if the entry does not suit it.
type slipKind struct {
	name string
	make func(*entry, *rand.Rand) bool
	// movesValue says that the value stays intact, so that the slip matters only if the chart no longer finds it.
	movesValue bool
}

func slipKinds() []slipKind {
	return []slipKind{
		{"misspelt key", misspellKey, true}, {"wrong name", guessName, true}, {"wrong level", outdent, true},
		{"wrong type", changeType, false}, {"repeated key", repeatKey, false}, {"bad indentation", indentLine, false},
	}
}

func misspellKey(e *entry, random *rand.Rand) bool {
	key := e.key.Value
	at := 1 + random.IntN(len(key)-1)
	e.key.Value = []string{
		key[:at] + key[at+1:], key[:at] + key[at-1:], key[:at-1] + key[at:at+1] + key[at-1:at] + key[at+1:], strings.ToLower(key),
	}[random.IntN(4)]
	return e.key.Value != key
}

// guessName writes the name that another chart has for the same thing.
func guessName(e *entry, random *rand.Rand) bool {
	guesses := strings.Fields(map[string]string{
		"host": "hostname server", "database": "dbname db", "username": "user login", "user_name": "username user",
		"secret": "existingSecret secretName", "key": "secretKey passwordKey", "secretName": "existingSecret", "scheme": "tls protocol",
		"class": "className ingressClassName", "address": "host server", "bucket": "bucketName", "time_zone": "timezone",
		"storageClass": "storageClassName", "size": "storage", "minReplicas": "replicas", "install": "enabled", "from": "sender",
		"psql": "postgresql", "auth": "credentials", "schedule": "cron", "concurrency": "threads", "domain": "baseDomain",
	}[e.key.Value])
	if len(guesses) > 0 {
		e.key.Value = guesses[random.IntN(len(guesses))]
	}
	return len(guesses) > 0
}

func outdent(e *entry, _ *rand.Rand) bool {
	if e.parent == nil || hasKey(e.parent.table, e.key.Value) {
		return false
	}
	e.remove()
	e.table = e.parent.table
	e.table.Content = append(e.table.Content, e.key, e.value)
	return true
}

func changeType(e *entry, random *rand.Rand) bool {
	old := *e.value
	text := func(value string) *nodes.Node { return &nodes.Node{Kind: nodes.ScalarNode, Tag: "!!str", Value: value} }
	switch first := random.IntN(2) == 0; {
	case old.Kind == nodes.SequenceNode:
		*e.value = *old.Content[0]
	case old.Tag == "!!bool":
		*e.value = *text(old.Value)
	case first:
		*e.value = nodes.Node{Kind: nodes.SequenceNode, Content: []*nodes.Node{&old}}
	case old.Kind == nodes.MappingNode:
		*e.value = *text("some-name")
	default:
		*e.value = nodes.Node{Kind: nodes.MappingNode, Content: []*nodes.Node{text("value"), &old}}
	}
	return true
}

// repeatKey moves the last entry of a map into a second block, as a pasted snippet does.
func repeatKey(e *entry, _ *rand.Rand) bool {
	last := len(e.value.Content) - 2
	if e.value.Kind != nodes.MappingNode || last <= 0 {
		return false
	}
	pasted := &nodes.Node{Kind: nodes.MappingNode, Content: e.value.Content[last:]}
	e.value.Content = e.value.Content[:last]
	e.table.Content = append(e.table.Content, e.key, pasted)
	return true
}

func indentLine(e *entry, random *rand.Rand) bool {
	lines := strings.SplitAfter(e.value.Value, "\n")
	if len(lines) <= 2 {
		return false
	}
	at := 1 + random.IntN(len(lines)-2)
	lines[at] = []string{" " + lines[at], "  " + lines[at], strings.TrimPrefix(lines[at], " ")}[random.IntN(3)]
	before, _ := yaml.YAMLToJSON([]byte(e.value.Value))
	e.value.Value = strings.Join(lines, "")
	after, _ := yaml.YAMLToJSON([]byte(e.value.Value)) // An invalid text gives none.
	return !bytes.Equal(before, after)
}
