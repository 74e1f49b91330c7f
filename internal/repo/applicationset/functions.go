package applicationset

import (
	"errors"
	"regexp"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"
)

var (
	errNotYAMLMap  = errors.New("the text is not YAML with a map")
	errNotYAMLList = errors.New("the text is not YAML with a list")
	errSlugifyArgs = errors.New("the arguments are an optional length, an optional boolean and a string")

	invalidDNSCharacter = regexp.MustCompile(`[^-a-z0-9.]`)
	wordSeparators      = regexp.MustCompile(`[-.]+`)
)

const defaultSlugLength = 50

// templateFunctions returns the functions that Argo CD offers to the Go templates of an ApplicationSet.
func templateFunctions() template.FuncMap {
	functions := sprig.TxtFuncMap()

	// A template must read neither the environment nor the network.
	delete(functions, "env")
	delete(functions, "expandenv")
	delete(functions, "getHostByName")

	functions["normalize"] = normalize
	functions["slugify"] = slugify
	functions["toYaml"] = toYAML
	functions["fromYaml"] = fromYAML
	functions["fromYamlArray"] = fromYAMLArray
	return functions
}

func toYAML(value any) (string, error) {
	encoded, err := yaml.Marshal(value)
	return strings.TrimSuffix(string(encoded), "\n"), err
}

// fromYAML parses a map. It drops the parser's error, which may quote a secret.
func fromYAML(source string) (map[string]any, error) {
	value, err := readYAML([]byte(source))
	if err != nil || !isMapOrNull(value) {
		return nil, errNotYAMLMap
	}
	return table(value), nil
}

// fromYAMLArray is like fromYAML, for a list.
func fromYAMLArray(source string) ([]any, error) {
	value, err := readYAML([]byte(source))
	if err != nil || !isListOrNull(value) {
		return nil, errNotYAMLList
	}
	return list(value), nil
}

// normalize turns a string into a DNS name: "Feat/one_two" becomes "feat-one-two".
func normalize(name string) string {
	name = invalidDNSCharacter.ReplaceAllString(strings.ToLower(name), "-")
	name = truncate(name, validation.DNS1123SubdomainMaxLength)
	return strings.Trim(name, "-.")
}

// slugify turns its last argument into words that are joined by dashes. Two optional arguments come before it: the
// maximum length, and whether to keep words whole.
//
//	slugify 9 "Feat/one_two"    gives "feat-one"
//	slugify 6 false "Feat/one"  gives "feat-o"
func slugify(arguments ...any) (string, error) {
	maxLength := defaultSlugLength
	wholeWords := true
	name := ""

	for i, argument := range arguments {
		hasRightType := true
		switch i {
		case len(arguments) - 1:
			name, hasRightType = argument.(string)
		case 0:
			maxLength, hasRightType = argument.(int)
		case 1:
			wholeWords, hasRightType = argument.(bool)
		}
		if !hasRightType {
			return "", errSlugifyArgs
		}
	}

	return makeSlug(name, maxLength, wholeWords), nil
}

func makeSlug(name string, maxLength int, wholeWords bool) string {
	slug := normalize(name)
	if !wholeWords {
		slug = truncate(slug, max(0, maxLength))
	}

	slug = strings.Trim(wordSeparators.ReplaceAllString(slug, "-"), "-")
	if maxLength <= 0 || len(slug) <= maxLength {
		return slug
	}

	// A dash right after the limit also ends a word that fits.
	if wordEnd := strings.LastIndexByte(slug[:maxLength+1], '-'); wordEnd >= 0 {
		return slug[:wordEnd]
	}
	return slug[:maxLength]
}

func truncate(name string, maxLength int) string {
	return name[:min(len(name), maxLength)]
}
