package templates

import (
	"reflect"
	"strings"
	"text/template"
	"time"
)

// The functions whose result differs between two calls, by what they return.
const (
	randomOfLength = "randAlpha randAlphaNum randAscii randNumeric randBytes"
	randomStrings  = "uuidv4 shuffle bcrypt htpasswd encryptAES genPrivateKey ago"
	certificates   = "genCA genCAWithKey genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey"
)

func (r *run) watchVolatile(all template.FuncMap) {
	if now, ok := all["now"].(func() time.Time); ok && r.options.ClockOffset != 0 {
		all["now"] = func() time.Time { return now().Add(r.options.ClockOffset) }
	}
	for name := range strings.FieldsSeq(randomOfLength + " " + randomStrings + " " + certificates + " randInt now") {
		all[name] = preceded(all[name], func([]reflect.Value) { r.out.Volatile = true })
	}
}

// makeComparable replaces the volatile functions by constant ones. Checksums too: charts take them of all values, used or not.
func makeComparable(all template.FuncMap, toYAML func(any) string) {
	constant := strings.Repeat("0", 64)
	for name := range strings.FieldsSeq(randomOfLength + " sha1sum sha256sum sha512sum adler32sum") {
		all[name] = func(any) string { return constant }
	}
	for name := range strings.FieldsSeq(randomStrings) {
		all[name] = func(arguments ...any) string { return constant + toYAML(arguments) }
	}
	for name := range strings.FieldsSeq(certificates + " buildCustomCert") {
		all[name] = func(arguments ...any) map[string]any {
			return map[string]any{"Cert": toYAML(arguments), "Key": constant}
		}
	}
	all["randInt"] = func(lowest, _ int) int { return lowest }
	all["now"] = func() time.Time { return time.Unix(0, 0) }
}
