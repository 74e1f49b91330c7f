package values

import (
	"encoding/base64"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Credentials collects the credentials of objects and chart values, so that a Redactor masks them
// wherever they are copied to. It also collects the names and words that stand in the open, which a
// Redactor leaves alone. The zero value is empty.
type Credentials struct {
	found map[string]evidence
	// names are those of objects and of what they refer to, and words are keys, images and settings.
	names, words map[string]bool
	// identifiers are the keys, and the values that name or refer to anything, such as a variable or a volume.
	identifiers map[string]bool
	// read are the strings that were searched already: clusters share most of them.
	read map[readText]bool
	// written returns the identifiers that stand in a file as they are. It is nil if no files are known.
	written func() map[string]bool
}

type readText struct {
	text string
	at   place
}

func (c *Credentials) init() {
	if c.found == nil {
		*c = Credentials{
			found:       map[string]evidence{},
			names:       map[string]bool{},
			words:       map[string]bool{},
			identifiers: map[string]bool{},
			read:        map[readText]bool{},
			written:     c.written,
		}
	}
}

// Clone returns a copy that can be added to.
func (c *Credentials) Clone() *Credentials {
	return &Credentials{
		maps.Clone(c.found),
		maps.Clone(c.names),
		maps.Clone(c.words),
		maps.Clone(c.identifiers),
		maps.Clone(c.read),
		c.written,
	}
}

// Include adds what another one has collected.
func (c *Credentials) Include(other *Credentials) {
	c.init()
	for text, e := range other.found {
		c.add(text, e)
	}
	maps.Copy(c.names, other.names)
	maps.Copy(c.words, other.words)
	maps.Copy(c.identifiers, other.identifiers)
}

// Add collects from an object or from chart values.
func (c *Credentials) Add(value any) {
	c.init()
	place{}.visit(value, c.addScalar, c.addKey)
}

func (c *Credentials) addKey(key string) {
	c.words[key] = true
	if isOneName(key) {
		c.identifiers[key] = true
	}
}

// isOneName is false for a text that can hold a credential beside other things, as an address or a line of a file does.
func isOneName(text string) bool { return !strings.ContainsAny(text, ":=@ \n") }

// isEncodedLine reports whether a key is a line of base64. An env file makes a key of each further
// line of a wrapped value.
func isEncodedLine(key string) bool {
	return looksRandom(key) && strings.ContainsAny(key, "0123456789") && !strings.ContainsAny(key, "_-")
}

// AddFromSecret adds a text that was read from a Secret.
func (c *Credentials) AddFromSecret(text string) {
	c.init()
	c.add(text, fromSecret)
}

// AddNames adds texts that are no secrets.
func (c *Credentials) AddNames(names ...string) {
	c.init()
	for _, name := range names {
		c.names[name] = true
	}
}

// AddValues collects from the layers that people write, also where a higher one replaces a value.
func (c *Credentials) AddValues(e Effective) {
	c.AddNames(e.derivedSecretNames()...)
	for _, layer := range e.writtenLayers() {
		place{}.visit(layer.root.plain(), func(p place, scalar any) {
			if layer.sensitive {
				p.setting = false // What a Secret holds is not in the open.
			}
			c.addScalar(p, scalar)
		}, c.addKey)
	}
}

// AddSecretLayers adds every scalar of the layers that come from Secrets, credential or not.
func (c *Credentials) AddSecretLayers(e Effective) {
	for _, layer := range e.writtenLayers() {
		if !layer.sensitive {
			continue
		}
		for _, scalar := range All[any](layer.root.plain(), nil) {
			c.AddFromSecret(textOf(scalar))
		}
	}
}

// CredentialInputs returns all that AddValues and AddSecretLayers read of the values.
func (e Effective) CredentialInputs() []any {
	layers := e.writtenLayers()
	out := make([]any, 0, 2*len(layers))
	for _, name := range e.derivedSecretNames() {
		out = append(out, name)
	}
	for _, layer := range layers {
		out = append(out, layer.sensitive, layer.root.plain())
	}
	return out
}

// derivedSecretNames returns the Secrets that the fields of a resource name. Such a field holds a
// name, wherever the values repeat it.
func (e Effective) derivedSecretNames() []string {
	var names []string
	for _, layer := range e.layers {
		if layer.root == nil || layer.kind != Derived {
			continue
		}
		for _, table := range All[map[string]any](layer.root.plain(), nil) {
			if name := textOf(table["secret"]); name != "" {
				names = append(names, name)
			}
		}
	}
	return names
}

func (e Effective) writtenLayers() []Layer {
	return slices.DeleteFunc(slices.Clone(e.layers), func(l Layer) bool {
		return l.root == nil || (l.kind != FreeForm && l.kind != Reference)
	})
}

func (c *Credentials) add(text string, e evidence) {
	if text != "" && e != harmless {
		c.found[text] = max(c.found[text], e)
	}
}

func (c *Credentials) addScalar(p place, scalar any) {
	text := textOf(scalar)
	if key := (readText{text, p}); len(text) > maxPrinted {
		if c.read[key] {
			return
		}
		c.read[key] = true
	}

	text = p.decoded(text)
	if p.secretData && strings.Trim(text, "=") == "" && isEncodedLine(p.key) {
		c.add(p.key, certain)
	}

	whole := p.about(text)
	c.add(text, whole)
	for _, s := range p.inText(text) {
		// A password that is also the scheme, user or host would blank that word everywhere.
		if !plainWord.MatchString(s.secret) || !strings.Contains(text[max(0, s.start-maxPrinted):s.start], s.secret) {
			c.add(s.secret, s.evidence)
		}
	}

	if !p.secretData && whole == harmless && p.namesAnything() && isOneName(text) {
		c.identifiers[text] = true
	}

	switch {
	case p.secretData, whole != harmless, !p.setting:
	case p.namesObject(), enumOrQuantity.MatchString(text):
		c.names[text] = true
	case plainWord.MatchString(text),
		p.key == "secretKey",
		p.last == "image",
		p.key == "repoURL",
		p.key == "url" && p.parent == "spec",
		strings.HasSuffix(p.key, "ClassName"):
		c.words[text] = true
	}
}

var enumOrQuantity = regexp.MustCompile(`^(?:(?:[A-Z][a-z]+){1,4}[A-Z]{0,3}|TCP|UDP|HTTPS?|ALL|\d{1,5}(?:m|[KMGT]i?))$`)

// namesObject reports whether a value is the name of an object, or of a key of a Secret.
func (p place) namesObject() bool {
	switch p.key {
	case "name", "namespace", "key":
		return p.reference || slices.Contains([]string{"metadata", "secret", "secrets"}, p.parent)
	case "secretName":
		return true
	}
	return false
}

// namesAnything reports whether a value is a name or a reference. The value of a variable is
// neither, whatever the variable is called.
func (p place) namesAnything() bool {
	if !p.setting || p.key == "value" {
		return false
	}
	return p.reference || p.namesObject() ||
		slices.Contains([]string{"name", "namespace", "audience", "service", "role"}, strings.TrimSuffix(p.last, "s"))
}

// decoded returns the data of a Secret as it is used.
func (p place) decoded(text string) string {
	if p.encoded || p.binary {
		if decoded, err := base64.StdEncoding.DecodeString(text); err == nil {
			return string(decoded)
		}
	}
	return text
}
