package gitops

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/strvals"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	flagSetJSON = "--set-json"
	flagSetFile = "--set-file"
)

// SetFlags holds the arguments of Helm's --set flags. Helm applies them in the order of these fields.
type SetFlags struct {
	JSON    []string // --set-json
	Plain   []string // --set
	String  []string // --set-string
	File    []string // --set-file
	Literal []string // --set-literal
}

// IsEmpty reports whether no flag was given.
func (s SetFlags) IsEmpty() bool {
	return len(s.JSON)+len(s.Plain)+len(s.String)+len(s.File)+len(s.Literal) == 0
}

// setFlag describes one variant of --set.
type setFlag struct {
	name      string
	arguments []string
	// parse applies one argument to a tree of values.
	parse func(argument string, tree map[string]any) error
	// typeAdvice names the flag to use instead if a value has the wrong type.
	typeAdvice values.Typing
}

// addSetFlags adds the values of the command's --set flags to stack.
// Each argument becomes a layer of its own, so that a finding can name the flag that set a value.
func (c HelmCommand) addSetFlags(stack *layers) error {
	fileParser := &setFileParser{readFile: c.ReadFile}
	plainAdvice := values.Typing{ToText: "use --set-string", FromText: "use --set-json"}
	stringAdvice := values.Typing{FromText: "use --set"}
	flags := []setFlag{
		{name: flagSetJSON, arguments: c.Set.JSON, parse: parseSetJSON},
		{name: "--set", arguments: c.Set.Plain, parse: strvals.ParseInto, typeAdvice: plainAdvice},
		{name: "--set-string", arguments: c.Set.String, parse: strvals.ParseIntoString, typeAdvice: stringAdvice},
		{name: flagSetFile, arguments: c.Set.File, parse: fileParser.parse, typeAdvice: stringAdvice},
		{name: "--set-literal", arguments: c.Set.Literal, parse: strvals.ParseLiteralInto, typeAdvice: stringAdvice},
	}

	for _, flag := range flags {
		for i, argument := range flag.arguments {
			isSecret := flag.name == flagSetFile && c.readsSecretFile(argument)
			layer, err := stack.assigned(flag.name, "", isSecret, argument, flag.parse)
			if fileParser.readErr != nil {
				return fmt.Errorf("%s: %w", flag.name, fileParser.readErr)
			}
			if err != nil {
				return flag.invalidArgumentError(i, err)
			}

			if flag.name == flagSetJSON && !isJSONObject(argument) {
				stack.clearReplacedMaps(argument)
			}
			stack.add(layer.Typed(flag.typeAdvice))
		}
	}

	return nil
}

// invalidArgumentError explains why an argument failed to parse. It omits Helm's message, which can quote a password.
func (f setFlag) invalidArgumentError(index int, err error) error {
	if nestingErr, ok := errors.AsType[*values.NestingError](err); ok {
		return fmt.Errorf("%s %w", f.name, nestingErr)
	}
	if errors.Is(err, errItems) {
		return fmt.Errorf("%s %w", f.name, err)
	}

	const format = `%s number %d is not valid for Helm; ` +
		`write KEY=VALUE, a comma in a value as "\,", and no key below a single value`
	return fmt.Errorf(format, f.name, index+1)
}

// setFileParser parses the KEY=FILE arguments of --set-file.
type setFileParser struct {
	readFile func(name string) ([]byte, error)
	// readErr is the last error from readFile. Unlike Helm's parse errors, it is safe to show.
	readErr error
}

func (p *setFileParser) parse(argument string, tree map[string]any) error {
	return strvals.ParseIntoFile(argument, tree, p.read) //nolint:wrapcheck // addSetFlags replaces the error
}

func (p *setFileParser) read(name []rune) (any, error) {
	text, err := p.readFile(string(name))
	if err != nil {
		p.readErr = err
	}
	return string(text), err
}

// readsSecretFile reports whether an argument of --set-file names a secret file.
func (c HelmCommand) readsSecretFile(argument string) bool {
	if c.IsSecret == nil {
		return false
	}

	// Helm's parser is only used to list the file names. addSetFlags reports its error.
	var names []string
	_, _ = strvals.ParseFile(argument, func(name []rune) (any, error) {
		names = append(names, string(name))
		return "", nil
	})

	return slices.ContainsFunc(names, c.IsSecret)
}

// parseSetJSON applies an argument of --set-json: an assignment such as a={"z":2}, or an object such as {"a":{"z":2}}.
func parseSetJSON(argument string, tree map[string]any) error {
	var err error
	if isJSONObject(argument) {
		err = json.Unmarshal([]byte(argument), &tree)
	} else {
		err = strvals.ParseJSON(argument, tree)
	}
	if err != nil {
		return fmt.Errorf("parse JSON: %w", err)
	}

	if values.NestsTooDeep(tree) {
		return &values.NestingError{Limit: values.NestingLimit}
	}
	return nil
}

func isJSONObject(argument string) bool {
	return strings.HasPrefix(strings.TrimSpace(argument), "{")
}

// clearReplacedMaps adds a layer with a null for each map that a --set-json assignment replaces.
// Helm drops a.b when it applies a={"z":2}, whereas merging the assignment's layer alone would keep a.b.
func (l *layers) clearReplacedMaps(assignment string) {
	before := values.Merge(l.list...)
	after := before.Values()
	_ = strvals.ParseJSON(assignment, after) // The caller has already parsed the assignment successfully.

	nulls := map[string]any{}
	for _, leaf := range before.Leaves() {
		_, remainingDepth := values.Nearest(after, leaf.Path)
		if remainingDepth > 0 && remainingDepth < len(leaf.Path) {
			// This fails only below a map that is already cleared.
			_ = unstructured.SetNestedField(nulls, nil, leaf.Path[:remainingDepth]...)
		}
	}

	l.add(values.ReferenceTree(flagSetJSON, "", notSensitive, nulls))
}
