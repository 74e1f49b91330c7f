package build

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// ambiguousYAML lists values that YAML parsers may read differently.
var ambiguousYAML = []string{
	// Nulls and booleans.
	"", "~", "null", "Null", "yes", `"yes"`, "N", "Off", "true", "True",
	// Numbers and times.
	"0", "-0", "+1", "-7", "017", "0o17", "08", "0x1f", "0b1", "1_000", "1.0", "1e3", ".5", ".inf", "1:30",
	"9223372036854775808", "2001-01-01",
	// Quotes, special keys, tags and aliases.
	`"1"`, "''", "<<", `"<<"`, "=", "!!str 1", `!!int "1"`, "!x y", "*a ",
	// Collections.
	"[]", "{}", "[~]", "{k: }", "{k: 1}",
	// Strings and block scalars.
	`"\0"`, "é", "a b", "|\n      a\n       b", ">\n      a\n\n       b", ">-\n      a\n      b",
}

// directObject and directResource are fast paths. They may decline a document with nil, but must not misread it.
func TestDirectConversionAgreesWithKubectlAndKustomize(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))

	converted := 0
	for range 5000 {
		document := &file{text: randomAmbiguousDocument(random)}
		roots, err := parse(document.text)
		if err != nil {
			continue // Some combinations are not YAML.
		}

		if got := directObject(roots[0]); got != nil {
			if want := readAsKubectl(t, document.text); !reflect.DeepEqual(got, want) {
				t.Fatalf("directObject() = %#v, want %#v as kubectl reads:\n%s", got, want, document.text)
			}
		}

		if got := directResource(roots[0]); got != nil {
			converted++
			want, ok := document.readByKustomize(roots)
			if !ok {
				t.Fatalf("directResource() = %#v, want nil as Kustomize refuses:\n%s", got, document.text)
			}
			if !reflect.DeepEqual(got, want[0]) {
				t.Fatalf("directResource() = %#v, want %#v as Kustomize reads:\n%s", got, want[0], document.text)
			}
		}
	}

	if converted < 1000 {
		t.Errorf("%d documents took the fast path, want at least 1000", converted)
	}
}

// randomAmbiguousDocument returns a manifest in which about one key or value in six comes from ambiguousYAML.
func randomAmbiguousDocument(random *rand.Rand) []byte {
	words := make([]any, 9)
	for i := range words {
		words[i] = fmt.Sprint("w", random.IntN(9))
		if random.IntN(6) == 0 {
			words[i] = ambiguousYAML[random.IntN(len(ambiguousYAML))]
		}
	}

	return fmt.Appendf(nil, `apiVersion: &a v1
kind: K
metadata:
  name: %s
  annotations:
    a: %s
spec:
  %s: %s
  %s:
  - %s
  - {%s: %s, l: [%s]}
`, words...)
}

// readAsKubectl decodes YAML by way of JSON.
func readAsKubectl(t *testing.T, text []byte) map[string]any {
	t.Helper()

	data, err := values.YAMLToJSON(text)
	if err != nil {
		t.Fatalf("kubectl refuses the document: %v\n%s", err, text)
	}

	var decoded map[string]any
	if err := jsonnumbers.Unmarshal(data, &decoded); err != nil {
		t.Fatalf("decoding %s: %v", data, err)
	}

	return decoded
}
