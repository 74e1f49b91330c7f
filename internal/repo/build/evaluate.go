package build

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxMissing is how many undefined variables of a resource are named. Each costs another evaluation.
	maxMissing = 50
	// maxCost bounds the characters that an evaluation may write or compare.
	maxCost = 1 << 30
)

// evaluation replaces the variables in the text of one resource.
type evaluation struct {
	variables

	text string
	// missing are the variables without a value and a default. They are treated as unknown.
	missing map[string]bool
	// guessed says that the text needs an unknown variable.
	guessed bool
}

// run returns the resource with a guess in place of every unknown variable.
func (e *evaluation) run(guess func(name string) string) (map[string]any, error) {
	if e.cost() > maxCost {
		return nil, fmt.Errorf("%w: the result %w: it exceeds the limit of %d characters to write or compare", errSubstitute, errTooLarge, maxCost)
	}
	var last string
	lookup := func(name string) (string, bool) {
		last = name
		if value, ok := e.known[name]; ok {
			return value, true
		}
		if e.unknown[name] || e.missing[name] || len(e.missing) >= maxMissing {
			e.guessed = true
			return guess(name), true
		}
		return "", false
	}
	result, err := envsubst.Eval(e.text, lookup)
	for err != nil && last != "" && !e.missing[last] { // a text that cannot be parsed fails before it looks anything up
		e.missing[last], last = true, ""
		result, err = envsubst.Eval(e.text, lookup)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errSubstitute, err)
	}
	if object, ok := values.PlainObject([]byte(result)); ok {
		return object, nil
	}
	data, err := values.YAMLToJSON([]byte(result))
	if err != nil {
		return nil, fmt.Errorf("%w: the result is not valid YAML", errSubstitute)
	}
	var object map[string]any
	if err := jsonnumbers.Unmarshal(data, &object); err != nil || object == nil {
		return nil, fmt.Errorf("%w: the result is not an object", errSubstitute)
	}
	return object, nil
}

// cost estimates how much an evaluation writes. To replace or trim a part of a variable takes the square of its length.
func (e *evaluation) cost() int {
	longest := 0
	for name, value := range e.known {
		if strings.Contains(e.text, name) {
			longest = max(longest, len(value))
		}
	}
	cost := strings.Count(e.text, "${") * longest
	if regexp.MustCompile(`\$\{[A-Za-z0-9_]+[/#%]`).MatchString(e.text) {
		cost = cost*longest + len(e.text)*longest
	}
	return cost
}
