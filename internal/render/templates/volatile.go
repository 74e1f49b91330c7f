package templates

import (
	"reflect"
	"strings"
	"text/template"
	"time"

	"github.com/portcullis-operator/portcullis/internal/budget"
)

// recordVolatileCalls wraps the volatile template functions, so that calling any of them sets Output.Volatile.
// A function is volatile if it depends on randomness or on the clock, like randAlpha and now.
func (r *run) recordVolatileCalls(functions template.FuncMap) {
	markVolatile := func([]reflect.Value) { r.output.Volatile = true }
	for name := range strings.FieldsSeq(budget.Volatile) {
		functions[name] = budget.WithBeforeCall(functions[name], markVolatile)
	}
}

// shiftClock adds an offset to the result of the template function now.
func shiftClock(functions template.FuncMap, offset time.Duration) {
	now, ok := functions["now"].(func() time.Time)
	if ok && offset != 0 {
		functions["now"] = func() time.Time { return now().Add(offset) }
	}
}

// makeComparable replaces the volatile functions with deterministic ones, so that two renders differ only where
// the chart uses a changed value. Checksums become constant too: charts take a checksum of all their values,
// which would make every value look used.
func makeComparable(functions template.FuncMap, toYAML func(any) string) {
	const sha256HexLength = 64
	placeholder := strings.Repeat("0", sha256HexLength)

	for name := range strings.FieldsSeq(budget.RandomOfLength + " sha1sum sha256sum sha512sum adler32sum") {
		functions[name] = func(any) string { return placeholder }
	}

	// These results include the arguments, so that a value such as the password for htpasswd still counts as used.
	for name := range strings.FieldsSeq(budget.RandomStrings) {
		functions[name] = func(args ...any) string { return placeholder + toYAML(args) }
	}
	for name := range strings.FieldsSeq(budget.Certificates + " buildCustomCert") {
		functions[name] = func(args ...any) map[string]any {
			return map[string]any{"Cert": toYAML(args), "Key": placeholder}
		}
	}

	functions["randInt"] = func(lowest, _ int) int { return lowest }
	functions["now"] = func() time.Time { return time.Unix(0, 0) }
}
