package resourceset

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	k8sjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxOutputBytes limits the output of all templates of one ResourceSet.
const maxOutputBytes = 16 << 20

var (
	errOutputLimit = errors.New("its templates produce more than 16 MiB")
	// errInvalidYAML replaces the parser's error, which may quote a Secret.
	errInvalidYAML = errors.New("the rendered template is not a valid YAML object")

	documentSeparator = regexp.MustCompile(`(?m)^---.*$`)
	nonSlugCharacters = regexp.MustCompile(`[^a-z0-9_]+`)
)

// render executes a ResourceSet's template once for each input, and returns the objects of all runs.
func (e *expander) render(source string, inputs []input) ([]map[string]any, error) {
	// A template gets its input from a function, as in << inputs.team >>, and not from the dot.
	var currentInput input
	functions := e.budget.Bound(templateFunctions())
	functions["inputs"] = func() input { return currentInput }

	parser := template.New("resources").Delims("<<", ">>").Funcs(functions).Option("missingkey=error")
	parsed, err := parser.Parse(source)
	if err != nil {
		return nil, fmt.Errorf("invalid %w", err) // The error begins with "template:".
	}
	budget.CountSteps(parsed)

	var objects []map[string]any
	for _, currentInput = range inputs {
		rendered, err := e.budget.Execute(parsed, nil)
		if errors.Is(err, budget.ErrLimit) {
			return nil, fmt.Errorf("cannot render: %w", errOutputLimit)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot render: %w", err)
		}

		decoded, err := decodeObjects(rendered)
		if err != nil {
			return nil, err
		}
		objects = append(objects, decoded...)
	}
	return objects, nil
}

// decodeObjects parses a stream of YAML documents, and skips the empty documents.
func decodeObjects(stream string) ([]map[string]any, error) {
	var objects []map[string]any
	for _, document := range documentSeparator.Split(stream, -1) {
		encoded, err := values.YAMLToJSON([]byte(document))
		if err != nil {
			return nil, errInvalidYAML
		}

		// Unlike encoding/json, the decoder of Kubernetes keeps integers as int64.
		var object map[string]any
		if err := k8sjson.Unmarshal(encoded, &object); err != nil {
			return nil, errInvalidYAML
		}
		if object != nil {
			objects = append(objects, object)
		}
	}
	return objects, nil
}

// templateFunctions returns the functions that Flux Operator offers to templates.
func templateFunctions() template.FuncMap {
	functions := sprig.HermeticTxtFuncMap()
	functions["slugify"] = slugify
	functions["toYaml"] = toYAML
	functions["mustToYaml"] = toYAML
	return functions
}

func toYAML(value any) (string, error) {
	encoded, err := yaml.Marshal(value)
	return string(encoded), err
}

// slugify turns a string into a label value: "A B" becomes "a-b".
// Unlike Flux Operator, it does not transliterate letters outside ASCII.
func slugify(text string) string {
	slug := nonSlugCharacters.ReplaceAllString(strings.ToLower(text), "-")
	slug = strings.Trim(slug, "-_")

	slug = slug[:min(len(slug), validation.DNS1123LabelMaxLength)]
	return strings.TrimRight(slug, "-_")
}
