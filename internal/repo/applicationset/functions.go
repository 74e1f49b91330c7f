package applicationset

import (
	"errors"
	"regexp"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"sigs.k8s.io/yaml"
)

var (
	errNotMap      = errors.New("the text is not YAML with a map")
	errNotList     = errors.New("the text is not YAML with a list")
	errSlugifyArgs = errors.New("the arguments are an optional length, an optional boolean and a string")
)

// functions are those of a template: Sprig's without the ones that read the machine, and five of Argo CD's own.
func functions() template.FuncMap {
	out := sprig.TxtFuncMap()
	for _, name := range []string{"env", "expandenv", "getHostByName"} {
		delete(out, name)
	}

	out["normalize"], out["slugify"] = normalize, slugify
	out["toYaml"] = func(value any) (string, error) {
		written, err := yaml.Marshal(value)
		return strings.TrimSuffix(string(written), "\n"), err
	}
	out["fromYaml"] = func(text string) (map[string]any, error) {
		value, err := readYAML([]byte(text))
		if err != nil || (value != nil && table(value) == nil) {
			return nil, errNotMap
		}
		return table(value), nil
	}
	out["fromYamlArray"] = func(text string) ([]any, error) {
		value, err := readYAML([]byte(text))
		if err != nil || (value != nil && list(value) == nil) {
			return nil, errNotList
		}
		return list(value), nil
	}
	return out
}

var (
	notInName  = regexp.MustCompile(`[^-a-z0-9.]`)
	separators = regexp.MustCompile(`[-.]+`)
)

// normalize returns a text as a DNS name.
func normalize(name string) string {
	name = notInName.ReplaceAllString(strings.ToLower(name), "-")
	return strings.Trim(name[:min(len(name), 253)], "-.")
}

// slugify returns its last argument as words between dashes. Before it may stand the length, and
// whether to cut between words.
func slugify(arguments ...any) (string, error) {
	length := 50
	wholeWords := true
	name := ""
	for i, argument := range arguments {
		ok := true
		switch i {
		case len(arguments) - 1:
			name, ok = argument.(string)
		case 0:
			length, ok = argument.(int)
		case 1:
			wholeWords, ok = argument.(bool)
		}
		if !ok {
			return "", errSlugifyArgs
		}
	}

	name = normalize(name)
	if !wholeWords {
		name = name[:max(0, min(len(name), length))]
	}

	name = strings.Trim(separators.ReplaceAllString(name, "-"), "-")
	if length <= 0 || len(name) <= length {
		return name, nil
	}
	if end := strings.LastIndexByte(name[:length+1], '-'); end >= 0 {
		return name[:end], nil
	}

	return name[:length], nil
}
