package definition

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fieldValue is what a person wrote at a field.
type fieldValue struct {
	value   any
	present bool
	digest  string
}

func (t *teller) valueAt(name string) fieldValue {
	if p, ok := t.values[name]; ok {
		return p
	}
	var p fieldValue
	p.value, p.present = values.LookupField(t.written, name)
	p.digest = digest(p.value)
	t.values[name] = p
	return p
}

// fault makes an error at a field.
func (p fieldValue) fault(code finding.Code, name, text string) finding.Fault {
	return finding.Fault{Severity: finding.Error, Code: code, Field: name, Message: text, Value: p.digest}
}

// entriesOf returns the entries an error speaks of: the one of that key, or those of that value.
func (t *teller) entriesOf(name, text, detail string) []string {
	table, _ := t.valueAt(name).value.(map[string]any)
	if _, isKey := table[text]; isKey && slices.Contains(validation.IsQualifiedName(strings.ToLower(text)), detail) {
		return []string{text}
	}
	if t.entries[name] == nil {
		keys := map[string][]string{}
		for _, key := range slices.Sorted(maps.Keys(table)) {
			if value, ok := table[key].(string); ok {
				keys[value] = append(keys[value], key)
			}
		}
		t.entries[name] = keys
	}
	return t.entries[name][text]
}
