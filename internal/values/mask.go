package values

import (
	"encoding/json"
	"maps"
	"strconv"
	"strings"
)

// maxPrinted is how many characters of a value a message shows.
const maxPrinted = 80

// Masked returns the printable form of a value for any reader: strings quoted, maps and lists as compact JSON, long ones shortened,
// and without what Concealed replaces.
func Masked(p Path, value any) string { return Printable(p, value, Origin{}) }

// Printable is Masked for a value whose origin is known. A value from a Secret is masked whatever its key, and what the
// operator derives or overrides is printed whatever its key, since that can only be the name of a Secret, not its
// content.
func Printable(p Path, value any, o Origin) string {
	if o.Kind != Derived && o.Kind != Override {
		value = o.Concealed(p, value)
	}
	if o.Sensitive || value == Mask {
		return Mask
	}
	return shorten(encode(normal(value)))
}

// Concealed returns a value of this origin without what the reader of a message must not see.
func (o Origin) Concealed(p Path, value any) any {
	if o.ForOwner {
		return Redactor{}.Value(nil, p, value)
	}
	return Concealed(p, value)
}

// ForOwner returns the same values for a reader who has the files that they come from. Messages about them mask credentials and values
// from Secrets, and not what merely stands near one.
func (e Effective) ForOwner() Effective {
	e.forOwner = true
	return e
}

// Secrets returns a Redactor for messages about these values. It knows every scalar of every layer that came from a Secret, also where a
// higher layer replaced it, and the credentials of the layers that people write. The given names are no secrets.
func (e Effective) Secrets(names ...string) Redactor {
	var c Credentials
	c.AddNames(names...)
	c.AddValues(e)
	c.AddSecretLayers(e)
	// Only the rendered objects tell whether a doubtful value is a name, so the caller who has them masks it.
	maps.DeleteFunc(c.found, func(text string, found evidence) bool { return found <= doubtful || len(text) < minSecret })
	r := NewRedactor(&c)
	if !e.forOwner {
		r.sets = append(r.sets, e.nearCredentials(names))
	}
	return r
}

func encode(value any) string {
	if text, ok := value.(string); ok {
		return strconv.Quote(text)
	}
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(value); err != nil {
		return Mask
	}
	return strings.TrimSuffix(b.String(), "\n")
}

func shorten(text string) string {
	runes := []rune(text)
	if len(runes) <= maxPrinted {
		return text
	}
	return string(runes[:maxPrinted]) + "… (" + strconv.Itoa(len(runes)) + " characters)"
}
