package config

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxMapKeys limits the size of a map, because the YAML decoder compares all of its keys with each other.
	maxMapKeys = 5000
	// maxErrors limits how many mistakes are reported for one file.
	maxErrors = 20
)

// mayBeEmpty matches the fields that accept an empty string, such as "clusters[0].variables.suffix".
var mayBeEmpty = regexp.MustCompile(`\.(variables|labels|annotations)\b`)

// parser turns a YAML document into a Config. Before decoding, it compares the document with the Go types,
// so that it can report each mistake with its line, its field and a suggestion.
type parser struct {
	config     *Config
	knownCodes []string
	// repository is used to check that the configured paths exist.
	repository fs.FS
	errs       []error
	// mergeStack holds the nodes whose merge with "<<" is being checked, to detect cycles.
	mergeStack []*nodes.Node
}

// parse checks the format version, the structure and the values. It stops after the first stage that has errors.
func (p *parser) parse(root *nodes.Node) (*Config, error) {
	// In another format version every key might be unknown, so the version comes first.
	p.checkFormatVersion(root)
	if len(p.errs) > 0 {
		return p.config, errors.Join(p.errs...)
	}

	p.checkNode(root, reflect.TypeFor[Config](), "")
	p.checkDuplicates(root)
	if len(p.errs) > 0 {
		return p.config, errors.Join(p.errs...)
	}

	if err := root.Decode(p.config); err != nil {
		return nil, fmt.Errorf("%s: %w", p.config.file, err)
	}

	p.validate()
	return p.config, errors.Join(p.errs...)
}

// addError records a mistake as "FILE:LINE: FIELD: MESSAGE". An empty field stands for the whole file.
func (p *parser) addError(field, format string, args ...any) {
	if len(p.errs) >= maxErrors {
		return
	}

	message := field + ": " + fmt.Sprintf(format, args...)
	message = strings.TrimPrefix(message, ": ")
	p.errs = append(p.errs, fmt.Errorf("%s:%d: %s", p.config.file, p.config.fieldLines[field], message))
}

// checkFormatVersion rejects a "version" that this build cannot read.
func (p *parser) checkFormatVersion(root *nodes.Node) {
	for i := 0; i+1 < len(root.Content); i += 2 {
		key := root.Content[i]
		value := root.Content[i+1]
		if key.Value != "version" {
			continue
		}
		p.config.fieldLines[key.Value] = key.Line

		// Let a quoted "1" decode as a number too.
		value.Tag = "!!int"
		value.Style = 0

		if value.Value != strconv.Itoa(Version) {
			p.addError(key.Value, "format %q is not supported; this build reads version %d", value.Value, Version)
		}
	}
}

// checkDuplicates rejects a key that a map has more than once.
func (p *parser) checkDuplicates(root *nodes.Node) {
	for _, duplicate := range values.DuplicatesBelow(root) {
		field := duplicate.Path.String()
		p.config.fieldLines[field] = duplicate.Line
		p.addError(field, "duplicate key, first set on line %d; merge the two, or remove one", duplicate.FirstLine)
	}
}

// checkNode checks a node against the type that it will be decoded into, and records the line of each nested field.
func (p *parser) checkNode(node *nodes.Node, target reflect.Type, field string) {
	node = resolveAlias(node)
	kind := target.Kind()
	isCollection := kind == reflect.Slice || kind == reflect.Map

	switch {
	case kind == reflect.Interface:
		// Helm values can have any shape.
	case isCollection && isNull(node):
		// A key without a value is an empty list or map.
	case kind == reflect.Struct || kind == reflect.Map:
		p.checkMap(node, target, field)
	case kind == reflect.Slice:
		p.checkList(node, target, field)
	default:
		p.checkScalar(node, target, field)
	}
}

func (p *parser) checkMap(node *nodes.Node, target reflect.Type, field string) {
	if node.Kind != nodes.MappingNode {
		p.addError(field, "must be a map")
		return
	}

	p.checkKeys(node, target, field)

	for _, expected := range yamlFields(target) {
		childField := values.Path{expected.key}.Under(field)
		isPresent := p.config.fieldLines[childField] != 0
		if expected.required && !isPresent {
			// For the version, show the whole line that the user has to add.
			missing := strings.Replace(expected.key, "version", `"version: 1"`, 1)
			p.addError(field, "%s is required", missing)
		}
	}
}

func (p *parser) checkList(node *nodes.Node, target reflect.Type, field string) {
	if node.Kind != nodes.SequenceNode {
		p.addError(field, "must be a list")
		return
	}

	for i, child := range node.Content {
		childField := itemField(field, i)
		p.config.fieldLines[childField] = child.Line
		p.checkNode(child, target.Elem(), childField)
	}
}

func (p *parser) checkScalar(node *nodes.Node, target reflect.Type, field string) {
	isBlank := strings.TrimSpace(node.Value) == ""

	switch {
	case node.Kind != nodes.ScalarNode:
		p.addError(field, "must be a string")
	case isNull(node), isBlank && !mayBeEmpty.MatchString(field):
		p.addError(field, "must not be empty")
	default:
		p.checkEnum(node.Value, target, field)
	}
}

// checkKeys checks the keys and values of a mapping node, whose Content alternates between the two.
func (p *parser) checkKeys(node *nodes.Node, target reflect.Type, field string) {
	if len(node.Content) > 2*maxMapKeys {
		p.addError(field, "has more than the limit of %d keys", maxMapKeys)
		return
	}

	typeByKey := map[string]reflect.Type{}
	for _, known := range yamlFields(target) {
		typeByKey[known.key] = known.Type
	}

	for pair := range slices.Chunk(node.Content, 2) {
		key := pair[0]
		value := pair[1]
		childField := values.Path{key.Value}.Under(field)
		p.config.fieldLines[childField] = key.Line

		switch {
		case key.ShortTag() == "!!merge":
			p.checkMerge(value, target, field)
		case target.Kind() == reflect.Map:
			p.checkEnum(key.Value, target.Key(), childField)
			p.checkNode(value, target.Elem(), childField)
		case typeByKey[key.Value] != nil:
			p.checkNode(value, typeByKey[key.Value], childField)
		default:
			knownKeys := slices.Sorted(maps.Keys(typeByKey))
			hint := suggest(key.Value, knownKeys, "known keys: "+strings.Join(knownKeys, ", "))
			p.addError(childField, "unknown key; %s", hint)
		}
	}
}

// checkMerge checks the map, or list of maps, that a merge key includes, as in "<<: *prod".
// Cycles and other values are skipped, because the decoder rejects them.
func (p *parser) checkMerge(node *nodes.Node, target reflect.Type, field string) {
	node = resolveAlias(node)
	if slices.Contains(p.mergeStack, node) {
		return
	}

	p.mergeStack = append(p.mergeStack, node)
	if node.Kind == nodes.MappingNode {
		p.checkKeys(node, target, field)
	} else {
		for _, child := range node.Content {
			p.checkMerge(child, target, field)
		}
	}
	p.mergeStack = p.mergeStack[:len(p.mergeStack)-1]
}

// checkEnum rejects an unknown finding code or severity level. Other types accept any text.
func (p *parser) checkEnum(text string, target reflect.Type, field string) {
	switch {
	case target == reflect.TypeFor[finding.Code]() && !slices.Contains(p.knownCodes, text):
		p.addError(field, "%s", UnknownCode(text))
	case target == reflect.TypeFor[Level]() && !slices.Contains(levelNames(), text):
		p.addError(field, "must be error, warning or off, not %q", text)
	}
}

// UnknownCode returns the message for a word that is not a finding code.
func UnknownCode(word string) string {
	hint := suggest(word, docs.Codes(), `"portcullis explain" lists the codes`)
	return fmt.Sprintf("unknown code %q; %s", word, hint)
}

// suggest proposes the known word that is closest to a misspelled word, or returns fallback if none is close.
func suggest(word string, known []string, fallback string) string {
	if nearest := finding.Nearest(word, known); nearest != "" {
		return fmt.Sprintf("did you mean %q?", nearest)
	}
	return fallback
}

// itemField returns the field of a list item, such as "clusters[0]".
func itemField(listField string, index int) string {
	return listField + "[" + strconv.Itoa(index) + "]"
}

func resolveAlias(node *nodes.Node) *nodes.Node {
	if node.Alias != nil {
		return node.Alias
	}
	return node
}

func isNull(node *nodes.Node) bool {
	return node.ShortTag() == "!!null"
}
