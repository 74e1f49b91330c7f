package config

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/docs"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxSize bounds the file, and maxKeys a map in it: the decoder compares all keys of a map with each other.
const (
	maxSize = 1 << 20
	maxKeys = 5000
)

// Find reads the nearest configuration at or above a path of a repository. Without one, it returns the zero Config.
func Find(files fs.FS, at repo.Location, start string) (*Config, error) {
	dir, ok := at.Inside(start)
	if !ok {
		dir = "."
	}

	for ; ; dir = path.Dir(dir) {
		for _, name := range []string{path.Join(dir, FileName), path.Join(dir, ".portcullis.yml")} {
			if _, err := fs.Lstat(files, name); err == nil {
				return Read(files, name, at.DisplayPath(name), files, dir)
			}
		}
		if dir == "." {
			return &Config{}, nil
		}
	}
}

// Read reads a configuration, which messages call display. Its paths start from the folder dir of the repository.
// The error has a line for each problem.
func Read(from fs.FS, name, display string, repository fs.FS, dir string) (*Config, error) {
	if info, err := fs.Stat(from, name); err == nil && info.Size() > maxSize {
		return nil, fmt.Errorf("%s: larger than the limit of %d MiB", display, maxSize>>20)
	}

	text, err := fs.ReadFile(from, name)
	if err != nil {
		return nil, fmt.Errorf("read the configuration %s: %w", display, err)
	}

	root, err := document(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", display, err)
	}

	p := &parser{
		Config: &Config{file: display, dir: dir, lines: map[string]int{"": 1}},
		codes:  docs.Codes(),
		files:  repository,
	}
	if root == nil {
		return p.Config, nil
	}

	p.version(root)
	if len(p.problems) == 0 {
		p.walk(root, reflect.TypeFor[Config](), "")
	}
	if len(p.problems) == 0 {
		if err := root.Decode(p.Config); err != nil {
			return nil, fmt.Errorf("%s: %w", display, err)
		}
		p.validate()
	}

	return p.Config, errors.Join(p.problems...)
}

// At returns the configuration for another revision of the repository: its own clusters and
// versions, if it has a valid file. Exclusions stay the same, since a path that is excluded on one
// side only would look added or deleted.
func (c *Config) At(files fs.FS, at repo.Location) *Config {
	name, _ := at.Inside(cmp.Or(c.file, at.DisplayPath(FileName)))
	other, err := Read(files, name, c.file, files, c.dir)
	if err != nil {
		return c
	}
	other.Exclude = c.Exclude
	return other
}

// document returns the one document of a text, nil if it has none.
func document(text []byte) (found *nodes.Node, err error) {
	decoder, err := values.YAMLNodes(text)
	for err == nil {
		var next nodes.Node
		if err = decoder.Decode(&next); err != nil || len(next.Content) == 0 || isNull(next.Content[0]) {
			continue
		}
		if found != nil {
			return nil, fmt.Errorf("line %d: only one YAML document is allowed", next.Line)
		}
		found = next.Content[0]
	}

	if errors.Is(err, io.EOF) {
		return found, nil
	}

	return nil, fmt.Errorf("invalid YAML: %w", err)
}

// mayBeEmpty matches the fields whose values may be empty strings.
var mayBeEmpty = regexp.MustCompile(`\.(variables|labels|annotations)\b`)

func isNull(n *nodes.Node) bool { return n.ShortTag() == "!!null" }

type parser struct {
	*Config
	codes    []string
	files    fs.FS
	problems []error
	// merging are the anchors whose merge is being checked.
	merging []*nodes.Node
}

func (p *parser) problem(field, format string, args ...any) {
	const maxProblems = 20
	if len(p.problems) < maxProblems {
		p.problems = append(
			p.problems,
			fmt.Errorf(
				"%s:%d: %s",
				p.file,
				p.lines[field],
				strings.TrimPrefix(field+": "+fmt.Sprintf(format, args...), ": "),
			),
		)
	}
}

// version refuses another format first, since its keys would all be unknown.
func (p *parser) version(root *nodes.Node) {
	for i := 0; i+1 < len(root.Content); i += 2 {
		if key, value := root.Content[i], root.Content[i+1]; key.Value == "version" {
			p.lines[key.Value], value.Tag, value.Style = key.Line, "!!int", 0
			if value.Value != strconv.Itoa(Version) {
				p.problem(key.Value, "format %q is not supported; this build reads version %d", value.Value, Version)
			}
		}
	}
}

// walk checks a node against the type that it is decoded into, and records the line of each field.
func (p *parser) walk(n *nodes.Node, t reflect.Type, field string) {
	n = cmp.Or(n.Alias, n)
	isMap := t.Kind() == reflect.Struct || t.Kind() == reflect.Map
	isList := t.Kind() == reflect.Slice
	switch {
	case t.Kind() == reflect.Interface, isNull(n) && (isList || t.Kind() == reflect.Map):
	case isMap && n.Kind != nodes.MappingNode:
		p.problem(field, "must be a map")
	case isMap:
		p.keys(n, t, field)
		for _, f := range fieldsOf(t) {
			if f.required && p.lines[values.Path{f.name}.Under(field)] == 0 {
				p.problem(field, "%s is required", strings.Replace(f.name, "version", `"version: 1"`, 1))
			}
		}
	case isList && n.Kind != nodes.SequenceNode:
		p.problem(field, "must be a list")
	case isList:
		for i, child := range n.Content {
			p.lines[item(field, i)] = child.Line
			p.walk(child, t.Elem(), item(field, i))
		}
	case n.Kind != nodes.ScalarNode:
		p.problem(field, "must be a string")
	case isNull(n) || (strings.TrimSpace(n.Value) == "" && !mayBeEmpty.MatchString(field)):
		p.problem(field, "must not be empty")
	default:
		p.word(n.Value, t, field)
	}
}

func (p *parser) keys(n *nodes.Node, t reflect.Type, field string) {
	if len(n.Content) > 2*maxKeys {
		p.problem(field, "has more than the limit of %d keys", maxKeys)
		return
	}

	known := map[string]reflect.Type{}
	for _, f := range fieldsOf(t) {
		known[f.name] = f.Type
	}

	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0].Value
		below := values.Path{pair[0].Value}.Under(field)
		p.lines[below] = pair[0].Line
		switch {
		case pair[0].ShortTag() == "!!merge":
			p.merge(pair[1], t, field)
		case t.Kind() == reflect.Map:
			p.word(key, t.Key(), below)
			p.walk(pair[1], t.Elem(), below)
		case known[key] != nil:
			p.walk(pair[1], known[key], below)
		default:
			names := slices.Sorted(maps.Keys(known))
			p.problem(below, "unknown key; %s", suggestion(key, names, "known keys: "+strings.Join(names, ", ")))
		}
	}
}

// merge checks the maps behind "<<". The decoder refuses anything else, and cycles.
func (p *parser) merge(n *nodes.Node, t reflect.Type, field string) {
	n = cmp.Or(n.Alias, n)
	if slices.Contains(p.merging, n) {
		return
	}
	p.merging = append(p.merging, n)
	if n.Kind == nodes.MappingNode {
		p.keys(n, t, field)
	} else {
		for _, child := range n.Content {
			p.merge(child, t, field)
		}
	}
	p.merging = p.merging[:len(p.merging)-1]
}

// word checks a code or a level.
func (p *parser) word(text string, t reflect.Type, field string) {
	switch {
	case t == reflect.TypeFor[finding.Code]() && !slices.Contains(p.codes, text):
		p.problem(field, "%s", UnknownCode(text))
	case t == reflect.TypeFor[Level]() && !slices.Contains(levels(), text):
		p.problem(field, "must be error, warning or off, not %q", text)
	}
}

// UnknownCode returns the message for a word that is not a finding code.
func UnknownCode(word string) string {
	return fmt.Sprintf(
		"unknown code %q; %s",
		word,
		suggestion(word, docs.Codes(), `"portcullis explain" lists the codes`),
	)
}

func suggestion(word string, known []string, otherwise string) string {
	if near := schemas.Nearest(word, known); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return otherwise
}

func item(field string, i int) string { return field + "[" + strconv.Itoa(i) + "]" }
