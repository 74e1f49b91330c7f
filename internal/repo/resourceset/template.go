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
	var out []map[string]any
	separator := regexp.MustCompile(`(?m)^---.*$`)
	for _, current = range inputs {
		rendered := &boundedWriter{spend: e.spend}
		if err := parsed.Execute(rendered, nil); err != nil {
			return nil, fmt.Errorf("cannot render: %w", err)
		}
		for _, document := range separator.Split(string(rendered.text), -1) {
			var object map[string]any
			data, err := values.YAMLToJSON([]byte(document))
			if err != nil || jsonnumbers.Unmarshal(data, &object) != nil {
				return nil, errors.New("the rendered template is not a valid YAML object") // The parser's message may quote a Secret.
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
	until, _ := out["until"].(func(int) []int)
	out["until"] = func(count int) ([]int, error) {
		if err := e.spend(max(count, -count)); err != nil {
			return nil, err
		}
		return until(count), nil
	}
	out["repeat"] = func(count int, text string) (string, error) {
		if err := e.spend(min(count, maxOutput+1) * len(text)); err != nil {
			return "", err
		}
		return strings.Repeat(text, count), nil
	}
	return out
}

func (e *expansion) spend(amount int) error {
	if amount > e.budget {
		return errLimit
	}
	e.budget -= max(amount, 0)
	return nil
}

type boundedWriter struct {
	text  []byte
	spend func(int) error
}

func (w *boundedWriter) Write(p []byte) (int, error) {
	if err := w.spend(len(p)); err != nil {
		return 0, err
	}
	w.text = append(w.text, p...)
	return len(p), nil
}

// slugify makes a label value of a string. The operator also transliterates letters outside ASCII.
func slugify(text string) string {
	text = strings.Trim(regexp.MustCompile(`[^a-z0-9_]+`).ReplaceAllString(strings.ToLower(text), "-"), "-_")
	return strings.TrimRight(text[:min(len(text), 63)], "-_")
}
