package values_test

import (
	"fmt"
	"reflect"
	"testing"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestPlainObjectReadsAsTheConversionToJSONDoes(t *testing.T) {
	scalars := []string{
		"a", "b", "yes", "010", "0x1f", "1_000", "1.0", "1.10", "1e3", "1e30", "-0", "-0.0", ".inf", ".nan", "~", "2001-01-01", "18446744073709551615",
		"-9223372036854775808", "[]", "{}", "[1.0, {a: 1}]", "{<<: {b: 1}}", "!!binary /w==", "!!float 1", "!!timestamp 2001-01-01", `"\u2028<"`, "''",
	}
	read := 0
	for _, key := range scalars {
		for _, value := range scalars {
			text := fmt.Appendf(nil, "a: %s\n%s: {b: [%[1]s]}\n", value, key)
			got, ok := values.PlainObject(text)
			if !ok {
				continue
			}
			read++
			var want map[string]any
			data, err := values.YAMLToJSONStrict(text)
			if err != nil || jsonnumbers.Unmarshal(data, &want) != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s\ngot %#v, want %#v, %v", text, got, want, err)
			}
		}
	}
	if read < 50 {
		t.Errorf("only %d texts were compared", read)
	}
}
