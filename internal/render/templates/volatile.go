package templates

import (
	"reflect"
	"strings"
	"text/template"
	"time"

	"github.com/portcullis-operator/portcullis/internal/budget"
)

func (r *run) watchVolatile(all template.FuncMap) {
	if now, ok := all["now"].(func() time.Time); ok && r.options.ClockOffset != 0 {
		all["now"] = func() time.Time { return now().Add(r.options.ClockOffset) }
	}
	for name := range strings.FieldsSeq(budget.Volatile) {
		all[name] = budget.Preceded(all[name], func([]reflect.Value) { r.out.Volatile = true })
	}
}

// makeComparable replaces the volatile functions by constant ones. Checksums too: charts take them
// of all values, used or not.
func makeComparable(all template.FuncMap, toYAML func(any) string) {
	constant := strings.Repeat("0", 64)
	for name := range strings.FieldsSeq(budget.RandomOfLength + " sha1sum sha256sum sha512sum adler32sum") {
		all[name] = func(any) string { return constant }
	}

	for name := range strings.FieldsSeq(budget.RandomStrings) {
		all[name] = func(arguments ...any) string { return constant + toYAML(arguments) }
	}

	for name := range strings.FieldsSeq(budget.Certificates + " buildCustomCert") {
		all[name] = func(arguments ...any) map[string]any {
			return map[string]any{"Cert": toYAML(arguments), "Key": constant}
		}
	}

	all["randInt"] = func(lowest, _ int) int { return lowest }
	all["now"] = func() time.Time { return time.Unix(0, 0) }
}
