package resourceset

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const maxOutput = 16 << 20

var errLimit = errors.New("its templates produce more than 16 MiB")

// render executes a template once per input.
func (e *expansion) render(text string, inputs []input) ([]map[string]any, error) {
	var current input
	functions := e.functions()
	functions["inputs"] = func() input { return current }
	parsed, err := template.New("resources").Delims("<<", ">>").Funcs(functions).Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, fmt.Errorf("invalid %w", err)
	}

	budget.CountSteps(parsed)
	var out []map[string]any
	separator := regexp.MustCompile(`(?m)^---.*$`)
	for _, current = range inputs {
		rendered, err := e.budget.Execute(parsed, nil)
		if errors.Is(err, budget.ErrLimit) {
			return nil, fmt.Errorf("cannot render: %w", errLimit)
		} else if err != nil {
			return nil, fmt.Errorf("cannot render: %w", err)
		}

		for _, document := range separator.Split(rendered, -1) {
			var object map[string]any
			data, err := values.YAMLToJSON([]byte(document))
			if err != nil || jsonnumbers.Unmarshal(data, &object) != nil {
				return nil, errors.New(
					"the rendered template is not a valid YAML object",
				) // The parser's message may quote a Secret.
			}
			if object != nil {
				out = append(out, object)
			}
		}
	}

	return out, nil
}

func (e *expansion) functions() template.FuncMap {
	out := sprig.HermeticTxtFuncMap()
	toYAML := func(value any) (string, error) {
		text, err := yaml.Marshal(value)
		return string(text), err
	}
	out["slugify"], out["toYaml"], out["mustToYaml"] = slugify, toYAML, toYAML
	return e.budget.Bound(out)
}

// slugify makes a label value of a string. The operator also transliterates letters outside ASCII.
func slugify(text string) string {
	text = strings.Trim(regexp.MustCompile(`[^a-z0-9_]+`).ReplaceAllString(strings.ToLower(text), "-"), "-_")
	return strings.TrimRight(text[:min(len(text), 63)], "-_")
}
