package values_test

import (
	"fmt"
	"reflect"
	"testing"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PlainObject is a fast path. It may decline a document, but must decode those that it accepts as the slow path does.
func TestPlainObjectAgreesWithDecodingThroughJSON(t *testing.T) {
	// Each of these is tried as a key, with each as a value.
	nodes := []string{
		// Strings. The key "a" makes a duplicate.
		"a", "b", "''", `"\u2028<"`,
		// A boolean, null and a date.
		"yes", "~", "2001-01-01",
		// Integers.
		"010", "0x1f", "1_000", "-0", "18446744073709551615", "-9223372036854775808",
		// Floats.
		"1.0", "1.10", "1e3", "1e30", "-0.0", ".inf", ".nan",
		// Collections.
		"[]", "{}", "[1.0, {a: 1}]", "{<<: {b: 1}}",
		// Explicit tags.
		"!!binary /w==", "!!float 1", "!!timestamp 2001-01-01",
	}

	accepted := 0
	for _, key := range nodes {
		for _, value := range nodes {
			document := fmt.Appendf(nil, "a: %s\n%s: {b: [%s]}\n", value, key, value)

			got, ok := values.PlainObject(document)
			if !ok {
				continue
			}

			accepted++
			if want := decodeThroughJSON(t, document); !reflect.DeepEqual(got, want) {
				t.Errorf("PlainObject(%q) = %#v, want %#v", document, got, want)
			}
		}
	}

	if accepted < 50 {
		t.Errorf("PlainObject() accepted %d documents, want at least 50 to compare", accepted)
	}
}

// decodeThroughJSON is the slow path: it converts YAML to JSON, and decodes that as Kubernetes does.
func decodeThroughJSON(t *testing.T, document []byte) map[string]any {
	t.Helper()

	data, err := values.YAMLToJSONStrict(document)
	if err != nil {
		t.Fatalf("PlainObject() accepted %q, which the slow path refuses: %v", document, err)
	}
	var object map[string]any
	if err := jsonnumbers.Unmarshal(data, &object); err != nil {
		t.Fatalf("decoding %s: %v", data, err)
	}
	return object
}
