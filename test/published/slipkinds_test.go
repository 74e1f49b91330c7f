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

// slipKind is a mistake that people make in a values file. TestASlipIsReportedAtItsLine tries each kind in turn.
type slipKind struct {
	name string
	// apply makes the mistake in an entry. It reports false if the entry does not suit it.
	apply func(*entry, *rand.Rand) bool
	// movesValue says that the value stays intact, so that the slip matters only if the chart no longer finds it.
	movesValue bool
}

// slipKinds returns all kinds. Their order decides which slip a seed gives.
func slipKinds() []slipKind {
	return []slipKind{
		{name: "misspelt key", apply: misspellKey, movesValue: true},
		{name: "wrong name", apply: guessName, movesValue: true},
		{name: "wrong level", apply: outdent, movesValue: true},
		{name: "wrong type", apply: changeType},
		{name: "repeated key", apply: repeatKey},
		{name: "bad indentation", apply: indentLine},
	}
}

// misspellKey makes a typo in the key.
func misspellKey(target *entry, random *rand.Rand) bool {
	key := target.key.Value
	at := 1 + random.IntN(len(key)-1)
	typos := []string{
		key[:at] + key[at+1:], // A letter is missing.
		key[:at] + key[at-1:], // A letter is doubled.
		key[:at-1] + key[at:at+1] + key[at-1:at] + key[at+1:], // Two letters are swapped.
		strings.ToLower(key),
	}
	target.key.Value = typos[random.IntN(len(typos))]
	return target.key.Value != key
}

// namesInOtherCharts has, for keys of GitLab's chart, what other charts call the same thing.
var namesInOtherCharts = map[string][]string{
	"address":      {"host", "server"},
	"auth":         {"credentials"},
	"bucket":       {"bucketName"},
	"class":        {"className", "ingressClassName"},
	"concurrency":  {"threads"},
	"database":     {"dbname", "db"},
	"domain":       {"baseDomain"},
	"from":         {"sender"},
	"host":         {"hostname", "server"},
	"install":      {"enabled"},
	"key":          {"secretKey", "passwordKey"},
	"minReplicas":  {"replicas"},
	"psql":         {"postgresql"},
	"schedule":     {"cron"},
	"scheme":       {"tls", "protocol"},
	"secret":       {"existingSecret", "secretName"},
	"secretName":   {"existingSecret"},
	"size":         {"storage"},
	"storageClass": {"storageClassName"},
	"time_zone":    {"timezone"},
	"user_name":    {"username", "user"},
	"username":     {"user", "login"},
}

// guessName writes the name that another chart has for the same thing.
func guessName(target *entry, random *rand.Rand) bool {
	guesses := namesInOtherCharts[target.key.Value]
	if len(guesses) == 0 {
		return false
	}
	target.key.Value = guesses[random.IntN(len(guesses))]
	return true
}

// outdent moves the entry one level up, unless its key is taken there.
func outdent(target *entry, _ *rand.Rand) bool {
	if target.parent == nil || hasKey(target.parent.table, target.key.Value) {
		return false
	}
	target.remove()
	target.table = target.parent.table
	target.table.Content = append(target.table.Content, target.key, target.value)
	return true
}

// changeType gives the value another YAML type.
func changeType(target *entry, random *rand.Rand) bool {
	original := *target.value
	wrapInList := random.IntN(2) == 0

	switch {
	case original.Kind == nodes.SequenceNode: // [a, b] becomes a.
		*target.value = *original.Content[0]
	case original.Tag == "!!bool": // true becomes "true".
		*target.value = *stringNode(original.Value)
	case wrapInList: // a becomes [a].
		*target.value = nodes.Node{Kind: nodes.SequenceNode, Content: []*nodes.Node{&original}}
	case original.Kind == nodes.MappingNode: // {a: b} becomes some-name.
		*target.value = *stringNode("some-name")
	default: // a becomes {value: a}.
		*target.value = nodes.Node{Kind: nodes.MappingNode, Content: []*nodes.Node{stringNode("value"), &original}}
	}
	return true
}

// repeatKey moves the last entry of a map into a second block, as a pasted snippet does.
func repeatKey(target *entry, _ *rand.Rand) bool {
	last := len(target.value.Content) - 2
	if target.value.Kind != nodes.MappingNode || last <= 0 {
		return false
	}
	pasted := &nodes.Node{Kind: nodes.MappingNode, Content: target.value.Content[last:]}
	target.value.Content = target.value.Content[:last]
	target.table.Content = append(target.table.Content, target.key, pasted)
	return true
}

// indentLine shifts one line of a multi-line string that holds YAML, so that its meaning changes.
func indentLine(target *entry, random *rand.Rand) bool {
	lines := strings.SplitAfter(target.value.Value, "\n")
	if len(lines) <= 2 {
		return false
	}

	at := 1 + random.IntN(len(lines)-2)
	shifted := []string{" " + lines[at], "  " + lines[at], strings.TrimPrefix(lines[at], " ")}
	lines[at] = shifted[random.IntN(len(shifted))]

	// Invalid YAML gives no JSON, which differs from any valid text.
	before, _ := yaml.YAMLToJSON([]byte(target.value.Value))
	target.value.Value = strings.Join(lines, "")
	after, _ := yaml.YAMLToJSON([]byte(target.value.Value))
	return !bytes.Equal(before, after)
}

// hasKey reports whether a map itself has a key.
func hasKey(table *nodes.Node, key string) bool {
	return slices.ContainsFunc(entriesOf(table, nil), func(target *entry) bool {
		return target.table == table && target.key.Value == key
	})
}

// stringNode returns a YAML string.
func stringNode(value string) *nodes.Node {
	return &nodes.Node{Kind: nodes.ScalarNode, Tag: "!!str", Value: value}
}
